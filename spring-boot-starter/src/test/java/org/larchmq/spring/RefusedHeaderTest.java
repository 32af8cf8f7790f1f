package org.larchmq.spring;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Message;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jms.support.SimpleJmsHeaderMapper;
import org.springframework.messaging.MessageHeaders;

@ExtendWith(OutputCaptureExtension.class)
class RefusedHeaderTest {
    @Test
    void aHeaderThatSpringLeavesOutIsLoggedOnce(CapturedOutput output) throws Exception {
        try (var broker = EmbeddedLarchMQ.inMemory();
                var jms = broker.connectionFactory().createContext()) {
            Message message = jms.createMessage();
            for (int i = 0; i < 2; i++)
                new SimpleJmsHeaderMapper().fromHeaders(new MessageHeaders(Map.of("x-left-out", "secret")), message);
            assertThat(message.propertyExists("x-left-out")).isFalse();
            assertThat(output)
                    .containsOnlyOnce("LMQ668")
                    .contains("'x-left-out'")
                    .doesNotContain("secret");
        }
    }
}
