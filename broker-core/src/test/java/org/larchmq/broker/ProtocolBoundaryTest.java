package org.larchmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The core applies named policies, and does not ask whether a client or a subscription is one of MQTT. */
class ProtocolBoundaryTest {
    /** Comments and texts for users may name the protocol. A literal that is just its name is there to be compared. */
    private static final Pattern PROSE =
            Pattern.compile("(?s)(\"mqtt\")|/\\*.*?\\*/|//[^\n]*|'\\\\?.'|\"(?:[^\"\\\\]|\\\\.)*+\"");

    private static final Pattern MQTT = Pattern.compile("(?i)mqtt");

    @Test
    void onlyTheBoundaryNamesMqttInCode() throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String code = PROSE.matcher(Files.readString(file)).replaceAll("$1");
                if (MQTT.matcher(code).find())
                    found.add(file.getFileName().toString().replace(".java", ""));
            }
        }
        assertThat(found)
                .as("add a ClientPolicy or a SubscriptionPolicy instead of naming the protocol")
                .containsExactlyInAnyOrder(
                        // these map the protocol and its reserved names to policies
                        "ClientPolicy",
                        "ReservedSubscriptionNames",
                        "SubscriptionTerms",
                        "MqttTerms",
                        // these give the protocol access to its own state
                        "Administrator",
                        "BrokerDoor",
                        "Door",
                        "MqttSubscriptions",
                        "MqttSubscriptionView",
                        // released names of settings and of JSON fields
                        "BacklogLimits",
                        "HeapDefault",
                        "DestinationSettings",
                        "Views");
    }
}
