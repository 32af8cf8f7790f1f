package org.larchmq.bench.rig;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSException;
import org.junit.jupiter.api.Test;

class SenderFailuresTest {
    @Test
    void theFirstFailureThatNoKillExcusesEndsTheSender() {
        SenderFailures failures = new SenderFailures(1);
        failures.add(new JMSException("connection lost"));
        assertThatThrownBy(() -> failures.add(new JMSException("disk full")))
                .isInstanceOf(RigException.class)
                .hasMessageContaining("disk full");
    }
}
