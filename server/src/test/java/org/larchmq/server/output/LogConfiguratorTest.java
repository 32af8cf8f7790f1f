package org.larchmq.server.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class LogConfiguratorTest {
    @Test
    void aValueThatHasNoEffectIsReported() {
        assertThat(LogConfigurator.problems(Map.of("LARCHMQ_LOG_LEVEL", "verbose", "LARCHMQ_LOG_FORMAT", "jsonl")))
                .satisfiesExactly(
                        level -> assertThat(level).contains("'verbose'", "INFO applies"),
                        format -> assertThat(format).contains("'jsonl'", "use json"));
        assertThat(LogConfigurator.problems(Map.of("LARCHMQ_LOG_LEVEL", "debug", "LARCHMQ_LOG_FORMAT", "JSON")))
                .isEmpty();
        assertThat(LogConfigurator.problems(Map.of())).isEmpty();
    }
}
