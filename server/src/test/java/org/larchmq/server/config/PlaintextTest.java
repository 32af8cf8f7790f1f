package org.larchmq.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlaintextTest {
    private static Configuration load(String... settings) {
        return Configuration.load(
                Optional.empty(),
                Map.of(),
                Stream.of(settings).map(Configuration.Given::parse).toList());
    }

    @Test
    void allowingPlaintextRequiresAuthentication() {
        Configuration configuration = load("network.allowPlaintext=true", "admin.host=0.0.0.0");

        assertThat(configuration.anonymousAllowed()).isFalse();
        assertThat(configuration.admin().tls()).isFalse();
    }

    @Test
    void anonymousAccessCannotBeCombinedWithIt() {
        assertThatThrownBy(() -> load("network.allowPlaintext=true", "security.anonymous=true"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("network.allowPlaintext", "security.anonymous", "Remedy");
    }
}
