package org.larchmq.server.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.server.docs.Checkout.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManualLinksTest {
    private static final Pattern PAGE_PATH = Pattern.compile("\\bdocs/[\\w/-]+\\.(md|yaml)");

    @Test
    void everyLinkAndAnchorResolves() {
        assertThat(Checkout.pages()).contains(ROOT.resolve("README.md"));
        assertThat(Checkout.pages().stream()
                        .flatMap(page -> Page.read(page).brokenLinks().map(link -> Checkout.name(page) + ": " + link)))
                .isEmpty();
    }

    @Test
    void everyCodeBlockIsClosed() {
        assertThat(Checkout.pages())
                .filteredOn(page -> Checkout.read(page).split("```", -1).length - 1
                        != 2 * Page.read(page).blocks().size())
                .isEmpty();
    }

    @Test
    void missingFilesAndAnchorsAreDetected(@TempDir Path directory) throws IOException {
        Path page = Files.writeString(directory.resolve("a.md"), """
                # The `store.flush` setting
                [ok](a.md#the-storeflush-setting), [bad](#comment), ![bad](b.png), `[code](c.md)`
                ```sh
                # comment
                ```
                """);
        assertThat(Page.read(page).brokenLinks()).containsExactly("#comment", "b.png");
    }

    @Test
    void everyUserPageIsWithinTwoClicksOfTheReadme() {
        List<Path> reached = follow(follow(List.of(ROOT.resolve("README.md"))));
        assertThat(pagesIn("docs").filter(page -> !page.startsWith(ROOT.resolve("docs/internals"))))
                .filteredOn(page -> !reached.contains(page))
                .as("pages to add to docs/README.md")
                .isEmpty();
    }

    @Test
    void everyInternalsPageIsWithinTwoClicksOfTheIndex() {
        List<Path> reached = follow(follow(List.of(ROOT.resolve("docs/README.md"))));
        assertThat(pagesIn("docs/internals"))
                .filteredOn(page -> !reached.contains(page))
                .as("pages to add to an index")
                .isEmpty();
    }

    @Test
    void everyPageNamedInTheSourcesExists() {
        assertThat(Checkout.mainSources().stream()
                        .flatMap(file -> PAGE_PATH.matcher(Checkout.read(file)).results())
                        .map(MatchResult::group))
                .isNotEmpty()
                .filteredOn(page -> !Files.exists(ROOT.resolve(page)))
                .isEmpty();
    }

    private static Stream<Path> pagesIn(String directory) {
        return Checkout.pages().stream().filter(page -> page.startsWith(ROOT.resolve(directory)));
    }

    /** These pages and the pages that they link to. */
    private static List<Path> follow(List<Path> pages) {
        Stream<Path> linked = pages.stream()
                .flatMap(page -> Page.read(page).links().stream())
                .map(Page.Link::target)
                .filter(target -> target.toString().endsWith(".md") && Files.exists(target));
        return Stream.concat(pages.stream(), linked).distinct().toList();
    }
}
