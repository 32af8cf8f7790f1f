package org.larchmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.security.PrivateFile;

class RedirectPageTest {
    @TempDir
    private Path directory;

    @Test
    void theTicketIsInAFileOfItsOwnerAndInNoArgument() throws Exception {
        Path file = directory.resolve("new/console.html");
        assertThat(new RedirectPage(file).command("open", "http://localhost:5681/#/login?ticket=abc"))
                .containsExactly("open", file.toString());
        assertThat(file).content().contains("content=\"0;url=http://localhost:5681/#/login?ticket=abc\"");
        assertThat(PrivateFile.isOpenToOthers(file)).isFalse();
    }

    @Test
    void aBrokerCannotPutMarkupIntoThePage() throws Exception {
        Path file = directory.resolve("console.html");
        new RedirectPage(file).command("open", "http://localhost/#\"><script>");
        assertThat(file).content().doesNotContain("<script", "#\"");
    }
}
