package org.larchmq.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.broker.ShardedCluster.await;
import static org.larchmq.protocol.mqtt.MqttTestClient.v311;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.protocol.mqtt.MqttTestPacket.Type;

class QosTest extends MqttFixture {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void pipelinedPublicationsArriveAndAreAnsweredInOrder(int qos) {
        MqttTestClient receiver = resume();
        receiver.subscribe(name + "/#", 2);
        MqttTestClient sender = connect(v311(name + "sender").persistent());
        for (int i = 1; i <= 40; i++) sender.writePublish(message(name + "/" + i % 3, "m" + i, qos), i, false);
        for (int i = 1; i <= 40; i++) {
            if (qos > 0) sender.expectSuccess(qos == 1 ? Type.PUBACK : Type.PUBREC, i);
            assertThat(receiver.take()).returns("m" + i, MqttTestPacket::text).returns(qos, MqttTestPacket::qos);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRedeliveryKeepsItsPacketId(int qos) {
        MqttTestClient first = resume();
        first.subscribe(name, qos);
        publisher().publish(name, "a", qos);
        MqttTestPacket original = first.receive();
        assertThat(original.duplicate()).isFalse();
        assertThat(resume().take()).returns(original.id(), MqttTestPacket::id).returns(true, MqttTestPacket::duplicate);
        assertThat(connect(v5(name)).connAck().sessionPresent()).isFalse();
    }

    @Test
    void aRetransmissionIsRecognizedAfterItsTopicIsGone() {
        MqttTestClient receiver = connect(v5(name + "r").persistent());
        receiver.subscribe(name + "/#", 2);
        receiver.disconnect();
        MqttTestClient sender = resume();
        sender.writePublish(message(name, "a", 2), 7, false);
        sender.expectSuccess(Type.PUBREC, 7);
        sender.disconnect();
        change(changes -> changes.delete(true, name, false));
        restart();
        sender = resume();
        sender.writePublish(message(name, "a", 2), 7, true);
        sender.expectSuccess(Type.PUBREC, 7);
        assertThat(takeAll(connect(v5(name + "r").persistent()))).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPacketIdNamesANewMessageAfterItsReleaseOrWithOtherContent(boolean isPersistent) {
        MqttTestClient receiver = subscriber(name);
        MqttTestClient sender = isPersistent ? resume() : connect(v5(name));
        sender.writePublish(message(name, "a", 2), 1, false);
        sender.writePublish(message(name, "a", 2), 1, true);
        sender.write(Type.PUBREL, 1);
        sender.writePublish(message(name, "a", 2), 1, false);
        sender.writePublish(message(name, "b", 2), 1, false);
        for (Type type : List.of(Type.PUBREC, Type.PUBREC, Type.PUBCOMP, Type.PUBREC, Type.PUBREC))
            sender.expectSuccess(type, 1);
        assertThat(takeAll(receiver)).containsExactly("a", "a", "b");
    }

    @Test
    void aFullTopicRefusesWithoutStallingTheConnectionOrKeepingThePacketId() {
        MqttTestClient client = resume();
        client.subscribe(name, 1);
        change(changes -> changes.set("topic://" + name, "mqtt.maxQueued", "none"));
        change(changes -> changes.set("topic://" + name, "limit.messages", "1"));
        client.publish(name, "a", 1);
        client.writePublish(message(name, "b", 2), 9, false);
        assertThat(client.expect(Type.PUBREC).reason()).isEqualTo(0x97);
        client.ping();
        assertThat(client.take().text()).isEqualTo("a");
        change(changes -> changes.unset("topic://" + name, "limit.messages"));
        client.writePublish(message(name, "b", 2), 9, false);
        client.expectSuccess(Type.PUBREC, 9);
        assertThat(takeAll(client)).containsExactly("b");
    }

    @Test
    void aRefusalThatHasNoAnswerEndsTheConnection() {
        MqttTestClient client = resume();
        client.publish("$" + name, "a", 0);
        assertThat(client.expect(Type.DISCONNECT).reason()).isEqualTo(0x90);
        MqttTestClient old = connect(v311(name));
        old.writePublish(message(name, "accepted", 1));
        old.writePublish(message("$" + name, "refused", 1));
        assertThat(old.awaitClosed()).extracting(MqttTestPacket::id).containsExactly(1);
    }

    @Test
    void releasesAreRepeatedInTheOrderOfTheirReceipts() {
        MqttTestClient client = resume();
        client.subscribe(name, 2);
        client.subscribe(name + "/#", 2);
        publisher().publish(name, "a", 2);
        publisher().publish(name, "b", 2);
        List<Integer> ids =
                IntStream.range(0, 4).mapToObj(i -> client.receive().id()).toList();
        List<Integer> received = List.of(ids.get(2), ids.get(0), ids.get(1));
        received.forEach(id -> client.write(Type.PUBREC, id));
        received.forEach(id -> client.expectSuccess(Type.PUBREL, id));
        restart();
        MqttTestClient again = resume();
        received.forEach(id -> again.expectSuccess(Type.PUBREL, id));
        received.forEach(id -> again.write(Type.PUBCOMP, id));
        assertThat(again.take().id()).isEqualTo(ids.get(3));
        await("no packet id is in use", () -> sessions().get(0).inFlight() == 0);
    }

    @Test
    void exchangesOutliveTheirSubscription() {
        MqttTestClient client = resume();
        client.subscribe(name, 2);
        publisher().publish(name, "a", 2);
        publisher().publish(name, "b", 2);
        MqttTestPacket first = client.receive();
        MqttTestPacket second = client.receive();
        client.unsubscribe(name);
        client.ack(first);
        client.disconnect();
        MqttTestPacket repeated = resume().receive();
        assertThat(repeated.id()).isEqualTo(second.id());
        assertThat(repeated.text()).isEqualTo("b");
    }

    @Test
    void subscriptionsShareTheReceiveMaximum() {
        MqttTestClient client = connect(v5(name).with(MqttTestProperty.RECEIVE_MAXIMUM.of(1)));
        client.subscribe(name + "/busy", 1);
        client.subscribe(name + "/quiet", 1);
        for (int i = 0; i < 20; i++) publisher().publish(name + "/busy", "busy", 1);
        publisher().publish(name + "/quiet", "quiet", 1);
        MqttTestPacket first = client.receive();
        client.ping();
        assertThat(client.received()).isEmpty();
        client.ack(first);
        assertThat(IntStream.range(0, 5).mapToObj(i -> client.take().text())).contains("quiet");
    }

    @Test
    void aClientThatExceedsTheReceiveMaximumIsDisconnected() {
        MqttTestClient client = connect(v5(name));
        for (long i = client.connAck().number(MqttTestProperty.RECEIVE_MAXIMUM); i >= 0; i--)
            client.writePublish(message(name, "", 2));
        assertThat(client.awaitClosed()).last().returns(0x93, MqttTestPacket::reason);
    }

    @Test
    void anOversizedMessageIsSkippedAndCounted() {
        MqttTestClient client = connect(v5(name).with(MqttTestProperty.MAXIMUM_PACKET_SIZE.of(200)));
        client.subscribe(name, 1);
        publisher().publish(name, "x".repeat(200), 1);
        assertThat(takeAll(client)).isEmpty();
        assertThat(broker.operations().figures().join().oversizedDeliveries()).isOne();
    }

    @Test
    void largeMessagesWaitForTheWindow() {
        MqttTestClient client = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(2)));
        client.subscribe(name, 2);
        List<String> texts = List.of("a".repeat(900_000), "b".repeat(900_000), "c".repeat(900_000), "d");
        texts.forEach(text -> publisher().publish(name, text, 2));
        assertThat(takeAll(client).equals(texts)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/#"})
    void qos0DoesNotOvertakeAMessageThatAwaitsItsCommit(String wildcard) {
        MqttTestClient panel = resume();
        panel.subscribe(name + wildcard, 1);
        for (int i = 0; i < 20; i++) {
            byte[] first = new MqttTestBytes().text(name).u16(1).u8(0).u8('1').packet(0x32);
            byte[] second = new MqttTestBytes().text(name).u8(0).u8('2').packet(0x30);
            publisher().writeRaw(new MqttTestBytes().raw(first).raw(second).bytes());
            assertThat(panel.take().text() + panel.take().text()).isEqualTo("12");
        }
    }

    @Test
    void aGracefulRestartKeepsTheOrderAcrossQosLevels() {
        try (var jms =
                new LarchConnectionFactory("tcp://127.0.0.1:" + broker.broker().port()).createContext()) {
            jms.createSharedDurableConsumer(jms.createTopic(name), "group").close();
        }
        publisher().publish(name, "waits in memory for the group", 0);
        publisher().ping();
        MqttTestClient absent = resume();
        absent.subscribe(name, 2);
        absent.disconnect();
        var wildcard = v5(name + "wildcard").persistent();
        absent = connect(wildcard);
        absent.subscribe(name + "other/#", 1);
        absent.disconnect();
        for (String topic : List.of(name, name + "other/door")) {
            for (int i = 0; i < 6; i++) publisher().publish(topic, "" + i, i % 3);
        }
        restart();
        for (MqttTestClient client : List.of(resume(), connect(wildcard))) {
            assertThat(IntStream.range(0, 6).mapToObj(i -> client.take().text()))
                    .containsExactly("0", "1", "2", "3", "4", "5");
        }
    }

    @Test
    void aGracefulRestartKeepsThatOrderInASharedSubscription() {
        MqttTestClient member = resume();
        member.subscribe("$share/group/" + name, 1);
        member.disconnect();
        for (int i = 0; i < 6; i++) publisher().publish(name, "" + i, i % 2);
        restart();
        MqttTestClient returned = resume();
        assertThat(IntStream.range(0, 6).mapToObj(i -> returned.take().text()))
                .containsExactly("0", "1", "2", "3", "4", "5");
    }
}
