package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Shop;
import org.larchmq.server.json.Json;

class PendingOperationsTest {
    private AdministeredBroker broker;
    private Shop shop;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        broker = new AdministeredBroker(data).start();
        shop = new Shop(broker.port());
    }

    @AfterEach
    void stop() {
        shop.close();
        broker.close();
    }

    private static List<Object> ids(Map<String, Object> page) {
        return Json.objects(page.get("items")).stream()
                .map(item -> item.get("id"))
                .toList();
    }

    @Test
    void transactionsComeInPages() throws Exception {
        for (int number = 1; number <= 3; number++) shop.prepare("payments", number);
        Map<String, Object> first = broker.call("transactions list", "limit", 2);
        assertThat(ids(first)).containsExactly("1:01:01", "1:02:01");
        assertThat(first.get("next")).isNotEqualTo("");
        Map<String, Object> second = broker.call("transactions list", "limit", 2, "after", first.get("next"));
        assertThat(ids(second)).containsExactly("1:03:01");
        assertThat(second).containsEntry("next", "").containsEntry("total", 3L);
    }
}
