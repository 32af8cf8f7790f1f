package org.larchmq.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.server.console.Browser.eventually;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.Check;
import org.openqa.selenium.Keys;

/** The rendered manual in a browser that can resolve no host name. SiteGeneratorTest checks the links within the manual. */
class ManualConsoleIT extends ConsoleFixture {
    /** Has the directory {@code manual}, like a distribution. */
    private static final Path HOME =
            Path.of("../manual/target").toAbsolutePath().normalize();

    @Test
    void searchAndNavigationWorkFromTheFileSystem() throws IOException {
        String root = HOME.resolve("manual").toUri().toString();
        browser.open(root + "index.html").sees("LarchMQ manual");
        assertSearchFindsTheRightPages(root);
        browser.inspect("manual-search");
        browser.press(Keys.ENTER);
        eventually(() -> assertThat(browser.address()).startsWith(root + "develop/redelivery.html"));
        eventually(() -> assertThat(browser.all("pre .hljs-string")).isNotEmpty());
        browser.inspect("manual-guide");

        browser.resize(400, 800);
        browser.clickIn("//header", "Menu").screenshot("manual-menu").clickIn("//nav", "Getting started");
        eventually(() -> assertThat(browser.address()).isEqualTo(root + "getting-started.html"));

        browser.open(root + "reference/configuration.html#ref-store.flush").resize(400, 800);
        String rowFits = "return document.querySelector('tr:has(:target)').offsetWidth <= innerWidth";
        eventually(() -> assertThat(browser.script(rowFits)).isEqualTo(true));
    }

    @Test
    void searchUnderstandsCommandsTypingErrorsAndTheTermsOfOtherBrokers() {
        String root = HOME.resolve("manual").toUri().toString();
        browser.open(root + "index.html").sees("LarchMQ manual");
        assertThat(firstResult("bin/larchmq destination purge orders --data data"))
                .isEqualTo(root + "reference/operations.html#ref-destination-purge");
        assertThat(firstResult("larchmq backup")).isEqualTo(root + "reference/cli.html#ref-larchmq-backup");
        assertThat(firstResult("lmq 101")).endsWith("log-messages.html#ref-LMQ101");
        assertThat(firstResult("TTL")).isEqualTo(root + "glossary.html#ref-TTL");
        assertThat(firstResult("STOMP")).isEqualTo(root + "develop/protocols/stomp.html");
        assertThat(firstResult("Connection refused")).startsWith(root + "operate/troubleshooting.html");
        assertThat(firstResult("docker connection refused")).startsWith(root + "operate/troubleshooting.html");
        assertThat(firstResult("max message size")).startsWith(root + "operate/troubleshooting.html");
        assertThat(firstResult("delete queue")).startsWith(root + "operate/administration.html");
        assertThat(firstResult("SpringBootTest")).startsWith(root + "develop/testing.html");
        assertThat(firstResult("JmsListener topic")).startsWith(root + "develop/spring.html");
        assertThat(firstResult("rate limit")).startsWith(root + "develop/rate.html");
        assertThat(firstResult("authorisation")).isEqualTo(root + "operate/authorization.html");
        assertThat(firstResult("dead leter")).startsWith(root + "develop/redelivery.html");
        browser.sees("with similar words");

        assertThat(firstResult("ordering")).isEqualTo(root + "develop/ordering.html");
        assertThat(browser.script("return document.querySelectorAll('.results a')[1].href"))
                .isEqualTo(root + "reference/configuration.html#ref-ordering");
    }

    @Test
    void aSmallWindowHasThePagesSectionsInAMenuThatClosesAfterAChoice() {
        String page = HOME.resolve("manual/develop/redelivery.html").toUri().toString();
        browser.open(page).resize(400, 800);
        browser.clickIn("//header", "Menu").clickIn("//div[@class='sections']", "Redrive");
        eventually(() -> assertThat(browser.address()).isEqualTo(page + "#redrive"));
        assertThat(browser.all(".menu.open")).isEmpty();
    }

    @Test
    void onlyTheCommandsOfATranscriptAreCopied() {
        browser.open(HOME.resolve("manual/operate/quotas.html").toUri().toString())
                .sees("Per destination");
        assertThat(browser.script("navigator.clipboard.writeText = async text => window.copied = text;"
                        + " document.querySelector('.copy').click(); return window.copied"))
                .isEqualTo("larchmq destination set queue://orders limit.messages 2 --data data\n"
                        + "larchmq send orders first second third --data data");
    }

    @Test
    void theBrokerServesTheManualAndTheConsoleLinksIntoIt() throws Exception {
        System.setProperty("larchmq.home", HOME.toString());
        keep(() -> System.clearProperty("larchmq.home"));
        startAs(ConsoleRole.VIEWER);

        List<String> links = new ArrayList<>(manualLinksOn("settings", "store.flush"));
        links.addAll(manualLinksOn("destination?name=clicks&tab=Settings", "redelivery.delays"));
        // The pages show only some checks and errors, and link the others in the same way.
        String checkLink = manualLinksOn("overview", "Health checks").get(0);
        for (Check.Name name : Check.Name.values()) links.add(checkLink.replaceFirst("#.*", "#ref-" + Json.word(name)));
        String errorLink = manualLinksOn("destination?name=absent", "not-found").get(0);
        for (AdminError error : AdminError.values()) links.add(errorLink.replace("not-found", Json.word(error)));
        assertThat(links)
                .filteredOn(link -> !resolves(link))
                .as("links of manual.js without a table row")
                .isEmpty();

        browser.open(broker.url() + "/" + errorLink).resize(1600, 900);
        assertThat(browser.all(":target")).containsExactly("not-found");
        browser.screenshot("manual-reference");
        assertSearchFindsTheRightPages(broker.url() + "/manual/");
    }

    private static void assertSearchFindsTheRightPages(String root) {
        assertThat(firstResult("store.flush")).isEqualTo(root + "reference/configuration.html#ref-store.flush");
        assertThat(firstResult("LMQ101")).isEqualTo(root + "reference/log-messages.html#ref-LMQ101");
        assertThat(firstResult("LARCH-3")).isEqualTo(root + "reference/errors.html#ref-LARCH-3-AUTHENTICATION");
        assertThat(firstResult("WARN LMQ513 Lost 192.0.2.99"))
                .isEqualTo(root + "reference/log-messages.html#ref-LMQ513");
        assertThat(firstResult("xyzzy (LARCH-3-AUTHENTICATION)")).endsWith("errors.html#ref-LARCH-3-AUTHENTICATION");
        assertThat(firstResult("ssl")).isEqualTo(root + "operate/tls.html");
        browser.type("q", "<b>(xyzzy*").sees("Nothing matches <b>(xyzzy*");
        assertThat(firstResult("dead letter")).startsWith(root + "develop/redelivery.html");
    }

    private static String firstResult(String query) {
        browser.type("q", query).sees("Results for " + query);
        return (String) browser.script("return document.querySelector('.results a').href");
    }

    private static List<String> manualLinksOn(String page, String text) {
        List<?> links = (List<?>)
                browser.go(page)
                        .sees(text)
                        .script(
                                "return [...document.querySelectorAll('main a.manual')].map(link => link.getAttribute('href'))");
        assertThat(links).as(page).isNotEmpty();
        return links.stream().map(String::valueOf).toList();
    }

    private boolean resolves(String link) {
        String[] parts = link.split("#");
        return broker.get("/" + parts[0]).body().contains("id=\"" + parts[1] + "\"");
    }
}
