package org.larchmq.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.broker.ShardedCluster.await;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.protocol.mqtt.MqttTestPacket.Type;
import org.larchmq.protocol.mqtt.session.Flight;
import org.larchmq.protocol.mqtt.session.Flights;
import org.larchmq.protocol.mqtt.session.Session;

/** A session resumes while the message of an incomplete exchange is withheld, or gone. */
class InterruptedDeliveryTest extends MqttFixture {
    @ParameterizedTest
    @CsvSource({"'', 1, false", "'', 2, false", "/#, 2, false", "'', 2, true"})
    void aPausedMessageKeepsItsPacketId(String suffix, int qos, boolean restarts) {
        MqttTestPacket original = interrupt(name + suffix, qos);
        setPaused(true);
        MqttTestClient client = resume();
        awaitDrain(client, name);
        assertThat(client.received()).isEmpty();
        if (restarts) {
            restart();
            client = resume();
        }
        setPaused(false);
        assertThat(client.receive())
                .returns(original.id(), MqttTestPacket::id)
                .returns(true, MqttTestPacket::duplicate);
        client.ack(original);
        assertThat(takeAll(client)).isEmpty();
    }

    @Test
    void anExchangeThatEndsDuringAPauseIsNotRepeated() {
        MqttTestPacket original = interrupt(name, 2);
        setPaused(true);
        MqttTestClient client = resume();
        client.ack(original);
        awaitDrain(client, name);
        setPaused(false);
        assertThat(takeAll(client)).isEmpty();
    }

    /** The client has never confirmed the message, so the broker's own PUBREL must not count as a receipt. */
    @Test
    void anAbandonedExchangeDoesNotSwallowItsMessage() {
        publisher().publish(message(name, "a", 2).retained());
        MqttTestClient client = resume();
        client.subscribe(name, 2);
        int abandoned = client.receive().id();
        client.unsubscribe(name);
        // as in a record of release 0.4, which gave up unanswered deliveries
        broker.changeSession(name, session -> session.filter(name).unanswered().clear());
        client = resume();
        client.expectSuccess(Type.PUBREL, abandoned);
        client.subscribe(name, 2 | MqttTestClient.NO_RETAINED);
        setPaused(true);
        publisher().publish(name, "b", 2);
        restart();
        client = resume();
        client.expectSuccess(Type.PUBREL, abandoned);
        client.subscribe(name, 2);
        setPaused(false);
        assertThat(takeAll(client)).containsExactly("a", "b");
    }

    @Test
    void anExchangeWithoutItsMessageEndsOnceNothingIsWithheld() {
        publisher().publish(message(name, "a", 2).retained());
        MqttTestClient client = resume();
        client.subscribe(name, 2);
        int gone = client.receive().id();
        client.disconnect();
        setPaused(true);
        publisher().publish(message(name, "", 2).retained());
        client = resume();
        awaitDrain(client, name);
        setPaused(false);
        assertThat(client.receive().text()).isEmpty();
        client.expectSuccess(Type.PUBREL, gone);
    }

    @Test
    void aReceivedMessageIsNotRepeatedWhenTheSessionIsReportedAsAbsent() {
        receiveDuringAPause();
        broker.changeSession(name, Session::markGap);
        MqttTestClient client = resume();
        assertThat(client.connAck().sessionPresent()).isFalse();
        setPaused(false);
        assertThat(takeAll(client)).isEmpty();
    }

    @Test
    @Tag("slow")
    void aFullSessionHoldsBackNewExchangesAndForgetsNone() {
        receiveDuringAPause();
        fillSession();
        MqttTestClient client = resume();
        for (int qos : List.of(2, 1)) {
            client.subscribe(name + qos, qos);
            publisher().publish(name + qos, "QoS " + qos, qos);
        }
        assertThat(client.take().text()).isEqualTo("QoS 1");

        setPaused(false);
        assertThat(client.take().text()).isEqualTo("QoS 2");
        assertThat(takeAll(client)).isEmpty();
    }

    @Test
    @Tag("slow")
    void aBacklogThatIsHeldBackCanBeReadAtQos1() {
        receiveDuringAPause();
        fillSession();
        publisher().publish(name, "b", 2);
        setPaused(false);
        resume().subscribe(name, 1);

        assertThat(takeAll(resume())).containsExactly("b");
        await("no packet id is in use", () -> sessions().get(0).inFlight() == 0);
    }

    private void fillSession() {
        broker.changeSession(name, session -> {
            Flights flights = session.flights();
            for (int i = 0; i < 8192; i++) flights.markCompleted(flights.add(new Flight.Key(name, name, 0, i), 2));
        });
    }

    /** Leaves a message in its subscription although the client has completed the exchange. */
    private void receiveDuringAPause() {
        MqttTestPacket original = interrupt(name, 2);
        setPaused(true);
        MqttTestClient client = resume();
        client.ack(original);
        client.disconnect();
    }

    private MqttTestPacket interrupt(String filter, int qos) {
        MqttTestClient client = resume();
        client.subscribe(filter, qos);
        publisher().publish(name, "a", qos);
        MqttTestPacket original = client.receive();
        client.disconnect();
        return original;
    }

    private void setPaused(boolean isPaused) {
        change(changes -> changes.set("topic://" + name + ".#", "paused", String.valueOf(isPaused)));
    }

    /** The shard answers these publications after the drain with which the session has resumed. */
    static void awaitDrain(MqttTestClient client, String topic) {
        for (int i = 0; i < 2; i++) client.publish(topic + "-other", "", 2);
    }
}
