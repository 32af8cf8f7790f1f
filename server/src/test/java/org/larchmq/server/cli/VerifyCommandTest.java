package org.larchmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Shop;

class VerifyCommandTest {
    @TempDir
    private Path data;

    @Test
    void aDamagedQueuePageIsNamedAsAGapInTheCheck() throws Exception {
        storeTwoSegments();
        Files.delete(data.resolve("commitlog/00000000000000000000.log"));
        assertThat(run("verify")).contains("the segment file is missing").doesNotContain("not checked");

        Files.write(data.resolve("queues/000000.pages"), new byte[0]);
        assertThat(run("verify")).contains("not checked: ", "oldest files", "no corruption in what was checked");
        assertThat(run("repair")).contains("not checked: ", "oldest files");
    }

    @Test
    void aDamagedCheckpointIsNamedAsAGapInTheCheck() throws Exception {
        Files.createDirectories(data.resolve("commitlog"));
        Files.writeString(Files.createDirectories(data.resolve("catalog")).resolve("anchor"), "damaged");
        assertThat(run("verify")).contains("not checked: ", "checkpoint", "no corruption in what was checked");
    }

    private String run(String command) {
        return AdministeredBroker.run(command, "--data", data.toString()).out();
    }

    /** So many messages that their queue has pages on the disk. */
    private void storeTwoSegments() throws Exception {
        byte[] body = new byte[20_000];
        new Random(1).nextBytes(body);
        try (var broker = new AdministeredBroker(data).start();
                var shop = new Shop(broker.port())) {
            for (int i = 1; i <= 500; i++) {
                shop.context.createProducer().send(shop.context.createQueue("orders"), body);
                if (i % 100 == 0) shop.context.commit();
            }
        }
    }
}
