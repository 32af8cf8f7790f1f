package org.larchmq.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.XAJMSContext;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.protocol.mqtt.retained.RetainedLimits;

class ProducerRetainerTest extends MqttFixture {
    private record Branch(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier) implements Xid {}

    @BeforeAll
    static void limitRetainedMessages() {
        broker.restartWith(
                MqttSettings.DEFAULT.withMaxPacketBytes(1 << 20).withRetained(new RetainedLimits(2, 8 << 20)));
    }

    @AfterEach
    void deleteRetainedMessages() {
        broker.operations().deleteRetained("#").join();
    }

    @ParameterizedTest
    @CsvSource({"10, ''", "500000, ''", "500000, ?compression=lz4"})
    void aValueOutlastsARestartUntilAnEmptyMessageDeletesIt(int size, String options) {
        String text = "x".repeat(size);
        try (JMSContext jms = new LarchConnectionFactory(url() + options).createContext()) {
            retain(jms, name, text);
        }
        restart();
        assertThat(retained()).containsExactly(text);
        try (JMSContext jms = jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            retain(jms, name, "");
        }
        assertThat(retained()).isEmpty();
    }

    @Test
    void theLiveAndTheRetainedCopyAreConvertedAlike() {
        MqttTestClient bridge = connect(v5(name));
        bridge.subscribe(name, 1 | MqttTestClient.RETAIN_AS_PUBLISHED);
        try (JMSContext jms = jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            producer(jms).setProperty("unit", "s").send(jms.createTopic(name), Map.<String, Object>of("interval", 60));
        }
        MqttTestPacket live = bridge.take();
        MqttTestPacket later = subscriber(name).take();
        assertThat(live.retain()).isTrue();
        assertThat(later.text()).isEqualTo(live.text()).isEqualTo("{\"interval\":60}");
        assertThat(later.properties()).isEqualTo(live.properties());
    }

    @Test
    void theValueThatIsCommittedLastWins() {
        try (JMSContext jms = jms(JMSContext.SESSION_TRANSACTED)) {
            retain(jms, name, "x".repeat(300_000));
            jms.rollback();
            retain(jms, name, "committed");
            assertThat(retained()).isEmpty();
            publisher().publish(message(name, "between", 1).retained());
            jms.commit();
        }
        assertThat(retained()).containsExactly("committed");
        publisher().publish(message(name, "", 1).retained());
        restart();
        assertThat(retained()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBranchSetsItsValueAtTheCommitEvenAfterARestart(boolean isOnePhase) throws XAException {
        var id = new Branch(1, new byte[] {1}, new byte[] {(byte) (isOnePhase ? 1 : 2)});
        try (XAJMSContext jms = new LarchXAConnectionFactory(url()).createXAContext()) {
            jms.getXAResource().start(id, XAResource.TMNOFLAGS);
            retain(jms, name, "value");
            jms.getXAResource().end(id, XAResource.TMSUCCESS);
            if (isOnePhase) jms.getXAResource().commit(id, true);
            else jms.getXAResource().prepare(id);
        }
        if (!isOnePhase) {
            restart();
            assertThat(retained()).isEmpty();
            try (XAJMSContext jms = new LarchXAConnectionFactory(url()).createXAContext()) {
                jms.getXAResource().commit(id, false);
            }
        }
        assertThat(retained()).containsExactly("value");
    }

    @ParameterizedTest
    @ValueSource(ints = {JMSContext.AUTO_ACKNOWLEDGE, JMSContext.SESSION_TRANSACTED})
    void aDuplicateDoesNotReplaceANewerValue(int mode) {
        try (JMSContext jms = jms(mode)) {
            for (String text : List.of("old", "new", "old"))
                producer(jms).setProperty("JMS_LARCH_DEDUP_ID", text).send(jms.createTopic(name), text);
            if (jms.getTransacted()) jms.commit();
        }
        assertThat(retained()).containsExactly("new");
    }

    @Test
    void whatCannotBeRetainedIsNotSent() {
        MqttTestClient live = subscriber(name + "/#");
        try (JMSContext jms = jms(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < 3; i++) retain(jms, name + "." + i, "too many");
            assertThatThrownBy(jms::commit).hasMessageContaining("mqtt.maxRetained");
        }
        try (JMSContext jms = jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            assertThatThrownBy(() -> retain(jms, name, "x".repeat(2 << 20))).hasMessageContaining("mqtt.maxPacket");
            assertThatThrownBy(() -> producer(jms).setDeliveryDelay(1000).send(jms.createTopic(name), "late"))
                    .hasMessageContaining("cannot be scheduled");
            retain(jms, name, "fits");
        }
        assertThat(takeAll(live)).containsExactly("fits");
        assertThat(retained()).containsExactly("fits");
    }

    private List<String> retained() {
        return takeAll(subscriber(name + "/#"));
    }

    private static String url() {
        return "tcp://127.0.0.1:" + broker.broker().port();
    }

    private static JMSContext jms(int mode) {
        return new LarchConnectionFactory(url()).createContext(mode);
    }

    private static JMSProducer producer(JMSContext jms) {
        return jms.createProducer().setProperty("JMS_LARCH_RETAIN", true);
    }

    private static void retain(JMSContext jms, String topic, String text) {
        producer(jms).send(jms.createTopic(topic), text);
    }
}
