package org.larchmq.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.broker.ShardedCluster.await;
import static org.larchmq.protocol.mqtt.MqttTestClient.v311;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import io.netty.buffer.Unpooled;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.MqttTerms;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.mqtt.MqttTestPacket.Type;
import org.larchmq.protocol.mqtt.message.TopicFilter;
import org.larchmq.protocol.mqtt.packet.EarlyRefusal;
import org.larchmq.protocol.mqtt.session.SessionFilter;

class SessionTest extends MqttFixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void publicationsOutliveTheirSocket(boolean disconnects) {
        MqttTestClient receiver = subscriber(name + "/#");
        MqttTestClient sender = connect(v311(name).will(message(name + "/will", "will", 1)));
        sender.writePublish(message(name + "/a", "a", 0));
        sender.writePublish(message(name + "/b", "b", 0).retained());
        if (disconnects) sender.writeDisconnect(0);
        sender.close();
        await("the session has ended", () -> sessions().isEmpty());
        assertThat(takeAll(receiver)).isEqualTo(disconnects ? List.of("a", "b") : List.of("a", "b", "will"));
        assertThat(subscriber(name + "/b").take().retain()).isTrue();
    }

    @Test
    void aMosquittoBridgeMayReportItsStateButNothingElseUnderSys() {
        String state = "$SYS/broker/connection/edge/state";
        MqttTestClient bridge = connect(v311(name).will(message(state, "0", 1).retained()));
        bridge.publish(message(state, "1", 1).retained());
        bridge.writePublish(message("$SYS/broker/uptime", "1", 1));
        assertThat(bridge.awaitClosed()).isEmpty();
    }

    @Test
    void mqtt31ResumesASessionWithoutSayingSoAndMayRepeatAnyPacket() {
        MqttTestClient first = connect(v311(name).persistent());
        first.subscribe(name, 1);
        first.disconnect();
        publisher().publish(name, "waiting", 1);

        MqttTestClient old = open();
        int absentLoginAndUnusedWillQos = 0xC8;
        old.writeConnect(
                MqttTestClient.Version.V311,
                new MqttTestBytes()
                        .text("MQIsdp")
                        .u8(3)
                        .u8(absentLoginAndUnusedWillQos)
                        .u16(0)
                        .text(name)
                        .packet(0x10));
        assertThat(old.expect(MqttTestPacket.Type.CONNACK).sessionPresent()).isFalse();
        assertThat(old.take().text()).isEqualTo("waiting");
        old.writeRaw(new MqttTestBytes().u16(7).text(name).u8(1).packet(0x8A));
        old.expectSuccess(MqttTestPacket.Type.SUBACK, 7);
    }

    @Test
    void aUserNameWithoutAPasswordIsAnonymous() {
        connect(v311(name).user("admin", null));
        assertThat(sessions()).map(MqttOperations.SessionInfo::user).containsExactly("");
    }

    @Test
    void aMosquittoBridgeGetsRetainFlagsButNoEcho() {
        byte[] packet = v311(name).bytes();
        packet[8] = (byte) 0x84; // the protocol level
        MqttTestClient bridge = open();
        bridge.writeConnect(MqttTestClient.Version.V311, packet);
        assertThat(bridge.expect(Type.CONNACK).reason()).isZero();
        bridge.subscribe(name, 1);
        bridge.publish(name, "up", 1);
        publisher().publish(message(name, "down", 1).retained());
        assertThat(bridge.take()).returns("down", MqttTestPacket::text).returns(true, MqttTestPacket::retain);
        bridge.subscribe("$share/g/" + name + "/work", 1);
        bridge.publish(name + "/work", "shared", 1);
        assertThat(bridge.take().text()).isEqualTo("shared");
    }

    @Test
    void aClusterThatAwaitsItsUpgradeIsUnavailable() {
        byte[] connAck =
                EarlyRefusal.encode(ErrorCode.UNSUPPORTED, "upgrade", Unpooled.wrappedBuffer(v5(name).bytes()));
        assertThat(connAck[3]).isEqualTo((byte) 0x88);
    }

    @Test
    void packetsMayFollowConnectAtOnce() {
        MqttTestClient client = open();
        client.writeConnect(v5("").persistent());
        client.writeSubscribe(List.of(name), 1);
        client.writePublish(message(name, "a", 0));
        assertThat(client.read().text(MqttTestProperty.ASSIGNED_CLIENT_ID)).isNotEmpty();
        assertThat(client.read().type()).isEqualTo(Type.SUBACK);
        assertThat(client.read().text()).isEqualTo("a");
    }

    @Test
    void ofSimultaneousConnectionsOneRemains() {
        resume().subscribe(name, 1);
        List<MqttTestClient> rivals =
                IntStream.range(0, 8).mapToObj(i -> open()).toList();
        for (int i = 0; i < rivals.size(); i++) {
            rivals.get(i).writeConnect(v5(name).persistent().cleanStart(i % 2 == 0));
            rivals.get(i).writeSubscribe(List.of(name + "/" + i), 1);
        }
        rivals.forEach(rival -> assertThat(rival.expect(Type.CONNACK).reason()).isIn(0, 0x89));
        connect(v5(name)).ping();
        rivals.forEach(MqttTestClient::awaitClosed);
        assertThat(subscriptions()).isZero();
    }

    @Test
    void aJmsClientKeepsItsIdAndTheSessionSurvivesTheRefusal() {
        MqttTestClient client = resume();
        client.subscribe(name, 1);
        client.disconnect();
        try (JMSContext jms =
                new LarchConnectionFactory("tcp://127.0.0.1:" + broker.broker().port()).createContext()) {
            jms.setClientID(name);
            jms.createProducer().send(jms.createTopic(name), "kept");
            assertThatThrownBy(this::resume).hasMessageContaining("in use");
            assertThatThrownBy(() -> connect(v5(name))).hasMessageContaining("in use");
        }
        assertThat(takeAll(resume())).containsExactly("kept");
    }

    @Test
    @Tag("slow")
    void aSilentClientIsDisconnectedAndItsSessionExpiresWithItsDelayedWill() {
        MqttTestClient watcher = subscriber("will/" + name);
        MqttTestClient client = connect(v5(name).keepAlive(1)
                .with(MqttTestProperty.SESSION_EXPIRY.of(1))
                .will(message("will/" + name, "gone", 1, MqttTestProperty.WILL_DELAY.of(3600))));
        client.writeSubscribe(List.of(name), 1);
        assertThat(client.awaitClosed()).last().returns(0x8D, MqttTestPacket::reason);
        assertThat(watcher.take().text()).isEqualTo("gone");
        await("the session has expired", () -> sessions().isEmpty());
        assertThat(subscriptions()).isZero();
    }

    @Test
    void aDeletedSubscriptionIsReportedUntilTheClientHasAnswered() {
        MqttTestClient client = resume();
        client.subscribe(name, 1);
        client.subscribe(name + "/lost", 1);
        client.disconnect();
        publisher().publish(name, "kept", 1);
        change(changes -> changes.unsubscribe(name, MqttTerms.name(name + "/lost"), false));
        assertThat(resume().connAck().sessionPresent()).isFalse();
        client = resume();
        assertThat(client.connAck().sessionPresent()).isFalse();
        assertThat(takeAll(client)).containsExactly("kept");
        assertThat(resume().connAck().sessionPresent()).isTrue();
        assertThat(sessions().get(0).filters()).containsExactly(name);
    }

    @Test
    void aMemberIsToldOfADeletionEvenIfAnotherHasSubscribedAgain() {
        String shared = "$share/group/" + name;
        MqttTestClient absent = resume();
        absent.subscribe(shared, 1);
        absent.disconnect();
        subscriber(shared).disconnect();
        absent = resume();
        assertThat(absent.connAck().sessionPresent()).isTrue();
        absent.disconnect();
        change(changes -> changes.unsubscribe("", MqttTerms.name(shared), false));
        connect(v5(name + "other").persistent()).subscribe(shared, 1);
        restart();
        assertThat(resume().connAck().sessionPresent()).isFalse();
        assertThat(connect(v5(name + "other").persistent()).connAck().sessionPresent())
                .isTrue();
    }

    /** Writes the record that a crash leaves between listing a filter and creating its subscription. */
    @Test
    void anInterruptedSubscribeIsCompletedWithItsRetainedMessage() {
        publisher().publish(message(name, "retained", 1).retained());
        resume().disconnect();
        broker.changeSession(name, session -> {
            var filter = new SessionFilter(TopicFilter.parse(name), new SessionFilter.Options(1, false, false, 0));
            filter.requestRetained(System.currentTimeMillis());
            session.add(filter);
        });
        restart();
        assertThat(subscriptions()).isZero();
        MqttTestClient client = resume();
        assertThat(client.connAck().sessionPresent()).isTrue();
        assertThat(takeAll(client)).containsExactly("retained");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSubscriptionOfAnInterruptedSubscribeBelongsToItsSession(boolean cleanStart) {
        MqttTestClient client = resume();
        client.subscribe(name, 1);
        client.disconnect();
        publisher().publish(name, "kept", 1);
        broker.changeSession(name, session -> session.filter(name).state(SessionFilter.State.CREATING));
        client = connect(v5(name).persistent().cleanStart(cleanStart));
        if (cleanStart) assertThat(subscriptions()).isZero();
        else assertThat(takeAll(client)).containsExactly("kept");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewSessionLeavesTheSubscriptionOfALostOneAlone(boolean cleanStart) {
        var source = new ConsumerRequest.Source(DestinationKind.TOPIC, name, "", true);
        change(changes -> changes.subscribe(name, source, MqttTerms.of(name, true), false));
        publisher().publish(name, "old", 1);

        MqttTestClient client = connect(v5(name).persistent().cleanStart(cleanStart));
        client.subscribe(name, 1);
        client.disconnect();
        publisher().publish(name, "new", 1);
        if (cleanStart) restart();
        assertThat(takeAll(resume())).containsExactly("new");

        connect(v5(name));
        assertThat(subscriptions()).isOne();
        assertThat(broker.administrator()
                        .submit(admin -> admin.changes().countMessages(name, MqttTerms.name(name)))
                        .join())
                .hasValue(3);
    }

    @Test
    void otherOptionsKeepTheBacklog() {
        MqttTestClient client = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(1)));
        client.subscribe(name, 1);
        for (String text : List.of("a", "b", "c")) publisher().publish(name, text, 2);
        client.subscribe(name, 2 | MqttTestClient.NO_LOCAL, MqttTestProperty.SUBSCRIPTION_ID.of(5));
        client.publish(name, "own", 1);
        assertThat(List.of(client.take().text(), client.take().text())).containsExactly("a", "b");
        assertThat(client.take().number(MqttTestProperty.SUBSCRIPTION_ID)).isEqualTo(5);
        assertThat(takeAll(client)).isEmpty();
    }

    @Test
    void theLastSessionToEndDeletesASharedSubscription() {
        String shared = "$share/group/" + name;
        MqttTestClient absent = resume();
        assertThat(absent.subscribe(shared, 2)).isOne();
        absent.disconnect();
        MqttTestClient passing = subscriber(shared);
        passing.subscribe(shared + "/alone", 1);
        publisher().publish(name, "taken", 1);
        publisher().publish(name, "left", 1);
        passing.take();
        passing.ping();
        restart();
        await("the clean session has left", () -> subscriptions() == 1);
        MqttTestClient back = resume();
        assertThat(takeAll(back)).containsExactly("left");
        assertThat(broker.operations().deleteSession(name).join()).isTrue();
        assertThat(back.expect(Type.DISCONNECT).reason()).isEqualTo(0x98);
        assertThat(subscriptions()).isZero();
    }

    @Test
    void theWillOfAReplacedConnectionPrecedesItsSuccessor() {
        MqttTestClient watcher = subscriber(name);
        MqttTestClient old = connect(v5(name).will(message(name, "offline", 1).retained()));
        connect(v5(name)).publish(message(name, "online", 1).retained());
        assertThat(old.expect(Type.DISCONNECT).reason()).isEqualTo(0x8E);
        assertThat(takeAll(watcher)).containsExactly("offline", "online");
        assertThat(takeAll(subscriber(name))).containsExactly("online");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDelayedWillIsPublishedOnlyIfTheSessionEnds(boolean cleanStart) {
        MqttTestClient watcher = subscriber(name);
        connect(v5(name).with(MqttTestProperty.SESSION_EXPIRY.of(1))
                        .will(message(name, "will", 1, MqttTestProperty.WILL_DELAY.of(3600))))
                .disconnect(4, MqttTestProperty.SESSION_EXPIRY.of(7200));
        connect(v5(name).cleanStart(cleanStart));
        assertThat(takeAll(watcher)).hasSize(cleanStart ? 1 : 0);
    }

    @Test
    void aClientThatReturnsAfterARestartCancelsItsWill() {
        connect(v311(name).will(message(name, "will", 1).retained()));
        restart();
        connect(v311(name));
        assertThat(takeAll(subscriber(name))).isEmpty();
    }

    @Test
    void aFullHeapRefusesLargeWillsButPublishesThoseThatFillIt(@TempDir Path directory) {
        var heap = new HeapLimit(1L << 30, HeapLimit.DEFAULT_PERCENT);
        var settings = MqttTestBroker.settings(directory);
        var will = message("gone/" + name, "x".repeat(2_000), 1).retained();
        try (var full = new MqttTestBroker(settings.with(settings.limits().with(heap)), MqttSettings.DEFAULT);
                var watcher = MqttTestClient.connect(full.port(), v5("watcher"))) {
            watcher.subscribe("gone/#", 1);
            var device = MqttTestClient.connect(full.port(), v5(name).will(will));
            heap.update(heap.heapBytes());
            assertThatThrownBy(
                            () -> MqttTestClient.connect(full.port(), v5("late").will(will)))
                    .hasMessageContaining("limits.maxHeapPercent");
            device.close();
            assertThat(watcher.take().text()).hasSize(2_000);
        }
    }

    @Test
    void aRestartKeepsTheWillsAndTheCountOfSessions(@TempDir Path directory) {
        try (var small = new MqttTestBroker(
                        MqttTestBroker.settings(directory),
                        MqttSettings.DEFAULT.withMaxSessions(1).withWillGraceMillis(0));
                var absent = MqttTestClient.connect(
                        small.port(),
                        v311(name).persistent().will(message(name, "will", 1).retained()))) {
            small.restart();
            absent.awaitClosed();
            assertThatThrownBy(() ->
                            MqttTestClient.connect(small.port(), v5("second").persistent()))
                    .hasMessageContaining("mqtt.maxSessions");
            small.operations().deleteSession(name).join();
            try (var second = MqttTestClient.connect(small.port(), v5("second").persistent())) {
                second.subscribe(name, 1);
                assertThat(second.take().text()).isEqualTo("will");
            }
        }
    }

    @Test
    void aHubsPipelinedSubscriptionsShareTheWritesOfItsRecord() {
        MqttTestClient hub = resume();
        String prefix = name + "/" + "x".repeat(100);
        hub.expectSuccess(
                MqttTestPacket.Type.SUBACK,
                hub.writeSubscribe(
                        IntStream.range(100, 210).mapToObj(i -> prefix + i).toList(), 1));
        long before = broker.logPosition();
        var packets = new MqttTestBytes();
        for (int id = 1; id <= 50; id++)
            packets.raw(new MqttTestBytes()
                    .u16(id)
                    .u8(0)
                    .text(name + "/" + id)
                    .u8(id % 3)
                    .packet(0x82));
        hub.writeRaw(packets.bytes());
        for (int id = 1; id <= 50; id++)
            assertThat(hub.expectSuccess(MqttTestPacket.Type.SUBACK, id).reason())
                    .isEqualTo(id % 3);
        assertThat(broker.logPosition() - before)
                .as("bytes in the log, with a record of 15 kB")
                .isLessThan(200_000);
    }

    @Test
    void aHubThatAwaitsEachAnswerDoesNotRewriteItsRecord() {
        MqttTestClient hub = resume();
        String prefix = name + "/" + "x".repeat(500);
        hub.expectSuccess(
                MqttTestPacket.Type.SUBACK,
                hub.writeSubscribe(
                        IntStream.range(100, 200).mapToObj(i -> prefix + i).toList(), 1));
        long before = broker.logPosition();
        for (int i = 0; i < 20; i++) hub.subscribe(name + "/" + i, 1);
        for (int i = 100; i < 110; i++) hub.subscribe(prefix + i, 1);
        for (int i = 100; i < 110; i++) hub.unsubscribe(prefix + i);
        assertThat(broker.logPosition() - before)
                .as("bytes in the log, with a record of 54 kB")
                .isLessThan(400_000);
        var filters = sessions().get(0).filters();
        restart();
        assertThat(sessions().get(0).filters()).hasSize(110).isEqualTo(filters);
    }
}
