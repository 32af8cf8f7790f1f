package org.larchmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;

/** Permissions have # for the rest of a name, and settings have >. The other one is refused with the remedy. */
class WildcardsTest {
    @TempDir
    private Path data;

    @Test
    void aSettingRefusesTheWildcardsOfPermissions() throws Exception {
        try (var broker = new AdministeredBroker(data).start()) {
            Map.of(
                            "orders.#",
                            "'queue://orders.>'",
                            "topic://#",
                            "'topic://>'",
                            "orders#",
                            "'queue://orders.>'",
                            "inbox.${user}",
                            "'queue://inbox.*'")
                    .forEach((pattern, meant) -> assertThat(
                                    broker.larchmq("destination", "set", pattern, "paused", "true")
                                            .err())
                            .contains(meant));
            broker.call("destination set", "destination", "room#7", "setting", "paused", "value", "true");
        }
    }

    @Test
    void aRuleInTheFileRefusesThemToo() throws Exception {
        Path file = Files.writeString(
                data.resolve("larchmq.yaml"), "destinations.rules:\n  \"queue://orders.#\":\n    paused: true\n");
        assertThat(AdministeredBroker.run("config", "--config", file.toString()).err())
                .contains("larchmq.yaml:", "'queue://orders.>'");
    }

    @Test
    void permissionsAndMetricsRefuseTheWildcardOfSettings() throws Exception {
        try (var broker = new AdministeredBroker(data).start()) {
            for (String pattern : List.of("orders.>", "orders>")) {
                assertThat(broker.larchmq("permission", "grant", "everybody", "send", pattern)
                                .err())
                        .contains("write '#'");
                assertThat(broker.http(
                                        "GET",
                                        "/metrics?destination=" + pattern.replace(">", "%3E"),
                                        "Bearer " + broker.owner,
                                        "")
                                .body())
                        .contains("write '#'");
            }
        }
    }
}
