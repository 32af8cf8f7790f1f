package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.json.Json;

class AccessOperationsTest {
    private AdministeredBroker broker;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        broker = new AdministeredBroker(data).start();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void addingOnlyANewUserLeavesAnExistingOneAlone() throws IOException {
        broker.call("user set", "user", "ann", "roles", List.of("admin"), "onlyNew", true);

        var again = broker.http(
                "POST",
                "/api/v1/user/set",
                "Bearer " + broker.owner,
                "{\"user\":\"ann\",\"roles\":[],\"onlyNew\":true}");

        assertThat(again.statusCode()).as(again.body()).isEqualTo(409);
        assertThat(broker.items("user list").get(0)).containsEntry("roles", List.of("admin"));
    }

    @Test
    void addingARoleThatExistsSaysSo() throws IOException {
        assertThat(broker.call("role add", "role", "shop")).containsEntry("summary", "Added role 'shop'");
        assertThat(broker.call("role add", "role", "shop")).containsEntry("summary", "Role 'shop' already exists");
    }

    @Test
    void newEventsDoNotShiftTheNextPageOfTheAudit() throws IOException {
        for (String role : List.of("a", "b", "c", "d")) broker.call("role add", "role", role);
        Object next = broker.call("audit", "search", "role.add", "limit", 2).get("next");
        broker.call("role add", "role", "e");

        Map<String, Object> page = broker.call("audit", "search", "role.add", "limit", 2, "after", next);

        assertThat(Json.objects(page.get("items")))
                .extracting(event -> event.get("target"))
                .containsExactly("b", "a");
    }
}
