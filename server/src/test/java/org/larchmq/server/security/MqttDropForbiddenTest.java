package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.protocol.mqtt.MqttTestClient.v311;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.protocol.mqtt.MqttTestClient;
import org.larchmq.protocol.mqtt.MqttTestClient.Publication;
import org.larchmq.server.AdministeredBroker;

@Tag("slow")
class MqttDropForbiddenTest {
    @Test
    void forbiddenMessagesAreDroppedCountedAndAuditedAndLaterOnesPass(@TempDir Path directory) throws Exception {
        try (var broker = new AdministeredBroker(directory, "mqtt.port=0", "mqtt.dropForbidden=true").start()) {
            broker.call("permission revoke", "role", "loopback", "permissions", "all", "pattern", "#");
            broker.call("permission grant", "role", "loopback", "permissions", "consume", "pattern", "#");
            broker.call("permission grant", "role", "loopback", "permissions", "send", "pattern", "site.#");
            broker.call("destination create", "destination", "topic://site.a");
            int port = broker.protocolPort("mqtt.port");
            try (var centre = MqttTestClient.connect(port, v5("centre"));
                    var bridge = MqttTestClient.connect(
                            port, v311("bridge").persistent().will(Publication.of("other", "will", 1)))) {
                centre.subscribe("#", 1);
                for (String topic : List.of("other", "$reserved", "site/missing")) {
                    for (int qos = 0; qos <= 2; qos++)
                        bridge.publish(Publication.of(topic, "forbidden", qos).retained());
                }
                bridge.publish("site/a", "permitted", 1);

                assertThat(centre.take().text()).isEqualTo("permitted");
                assertThatThrownBy(() -> centre.publish("other", "MQTT 5 has a reason code", 1))
                        .hasMessageContaining("permission");
                assertThat(broker.items("mqtt retained list")).isEmpty();
                SecuredBroker.await(() -> broker.http("GET", "/metrics", "Bearer " + broker.owner, "")
                        .body()
                        .contains("larchmq_mqtt_publications_dropped_total 10"));
                SecuredBroker.await(() -> broker.items("audit").toString().contains("mqtt.dropForbidden"));

                broker.call("role add", "role", "devices");
                broker.call(
                        "permission grant",
                        "role",
                        "devices",
                        "permissions",
                        "send,create",
                        "pattern",
                        "${user}.${clientid}");
                broker.addUser("pump", "devices");
                var login = v311("p7").user("pump", broker.password).will(Publication.of("pump/p7", "own will", 1));
                try (var device = MqttTestClient.connect(port, login)) {
                    device.publish("pump/p7", "own topic", 1);
                }
                assertThat(List.of(centre.take().text(), centre.take().text()))
                        .containsExactly("own topic", "own will");

                broker.call("destination set", "destination", "topic://site.a", "setting", "readOnly", "value", "true");
                bridge.writePublish(Publication.of("site/a", "worth repeating", 1));
                assertThat(bridge.awaitClosed()).isEmpty();
            }
        }
    }
}
