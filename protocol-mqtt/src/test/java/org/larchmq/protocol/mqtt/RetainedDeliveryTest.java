package org.larchmq.protocol.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.broker.ShardedCluster.await;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.protocol.mqtt.MqttTestPacket.Type;
import org.larchmq.protocol.mqtt.session.RetainedWrites;
import org.larchmq.protocol.mqtt.session.Services;

class RetainedDeliveryTest extends MqttFixture {
    private MqttTestPacket first;

    private void retain(String topic, String text) {
        publisher().publish(message(topic, text, 2).retained());
    }

    @Test
    void anInterruptedReplayContinuesAfterARestart() {
        for (String text : List.of("a", "b", "c", "d")) retain(name + "/" + text, text);
        MqttTestClient client = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(1)));
        client.subscribe(name + "/#", 2);
        client.take();
        MqttTestPacket unacknowledged = client.receive();
        publisher().publish(name + "/d", "live", 2);
        restart();
        client = resume();
        assertThat(client.take())
                .returns("b", MqttTestPacket::text)
                .returns(unacknowledged.id(), MqttTestPacket::id)
                .returns(true, MqttTestPacket::retain);
        assertThat(takeAll(client)).containsExactly("c", "d", "live");
        assertThat(takeAll(resume())).isEmpty();
    }

    @Test
    void aConcurrentPublicationIsNeitherMissedNorFollowedByTheOldValue() {
        resume().subscribe(name, 0); // makes each publication wait for a commit
        MqttTestClient client = connect(v5(""));
        for (int i = 0; i < 30; i++) {
            int id = publisher().writePublish(message(name, "v" + i, 1).retained());
            client.subscribe(name, 1);
            publisher().expectSuccess(Type.PUBACK, id);
            assertThat(takeAll(client)).endsWith("v" + i);
            client.unsubscribe(name);
        }
    }

    /** The replay stays before the topic {@code counter} until the client acknowledges {@link #first}. */
    private MqttTestClient stalledReplay(int options) {
        for (String text : List.of("a", "b", "counter", "d")) retain(name + "/" + text, text);
        MqttTestClient client = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(1)));
        client.subscribe(name + "/#", options);
        first = client.receive();
        return client;
    }

    private void count() {
        for (String text : List.of("1", "2", "3")) retain(name + "/counter", text);
    }

    /** An R stands for the retain flag. */
    private static void expect(MqttTestClient client, String texts) {
        for (String text : texts.split(" ")) {
            MqttTestPacket next = client.take();
            assertThat(next.text() + (next.retain() ? "R" : "")).isEqualTo(text);
        }
    }

    private void expectNoMore(MqttTestClient client) {
        InterruptedDeliveryTest.awaitDrain(client, name);
        assertThat(takeAll(client)).isEmpty();
        assertThat(takeAll(resume())).isEmpty();
    }

    @Test
    void subscribingAgainDuringTheReplaySendsAChangedValueAfterItsLiveMessages() {
        MqttTestClient client = stalledReplay(1);
        count();
        client.subscribe(name + "/#", 1);
        client.ack(first);
        expect(client, "bR 1 2 3 aR bR 3R dR");
        expectNoMore(client);
    }

    /** The smaller window of the second connection keeps redeliveries waiting until after the SUBSCRIBE. */
    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "2, true"})
    void subscribingAgainDoesNotLetLiveMessagesOvertakeRedeliveries(int qos, boolean restarts) {
        List<MqttTestPacket> unanswered = interruptReplay(qos);
        if (restarts) restart();
        MqttTestClient client = resumeAndSubscribe(qos);
        for (MqttTestPacket original : unanswered)
            assertThat(client.take())
                    .returns(original.text(), MqttTestPacket::text)
                    .returns(original.id(), MqttTestPacket::id)
                    .returns(true, MqttTestPacket::duplicate);
        expect(client, "live aR bR cR dR");
        expectNoMore(client);
    }

    @Test
    void aReplacedRedeliveryDoesNotHoldUpTheNextReplay() {
        interruptReplay(1);
        retain(name + "/b", "new");
        MqttTestClient client = resumeAndSubscribe(1);
        expect(client, "aR cR dR live new aR newR cR dR");
        expectNoMore(client);
    }

    /** Leaves three of four values unanswered, and a live message behind them. */
    private List<MqttTestPacket> interruptReplay(int qos) {
        for (String text : List.of("a", "b", "c", "d")) retain(name + "/" + text, text);
        MqttTestClient client = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(3)));
        client.subscribe(name + "/#", qos);
        List<MqttTestPacket> unanswered = List.of(client.receive(), client.receive(), client.receive());
        client.disconnect();
        publisher().publish(name + "/c", "live", qos);
        long published = System.currentTimeMillis();
        await("the clock has advanced", () -> System.currentTimeMillis() > published);
        return unanswered;
    }

    private MqttTestClient resumeAndSubscribe(int qos) {
        MqttTestClient client = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(1)));
        client.subscribe(name + "/#", qos);
        return client;
    }

    @Test
    void aValueFromTheMillisecondOfTheSubscribeIsSentAgain() {
        MqttTestClient client = subscriber(name);
        for (int i = 0; i < 50; i++) {
            for (String text : List.of("1", "2", "3"))
                client.writePublish(message(name, text, 0).retained());
            client.subscribe(name, 0);
            expect(client, "1 2 3 3R");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aValueThatChangesDuringTheReplayDoesNotGoBackwards(boolean restarts) {
        MqttTestClient client = stalledReplay(1);
        count();
        if (restarts) {
            restart();
            client = resume();
            first = client.receive();
        }
        client.ack(first);
        expect(client, "bR dR 1 2 3");
        expectNoMore(client);
    }

    @Test
    void aChangedValueIsSentIfItsLiveMessageWasDropped() {
        MqttTestClient client = stalledReplay(1);
        countAndOverflow("other");
        client.ack(first);
        expect(client, "bR dR live 3R");
        expectNoMore(client);
    }

    @Test
    void aDroppedValuePrecedesALaterMessageOfItsTopic() {
        MqttTestClient client = stalledReplay(1);
        countAndOverflow("counter");
        client.ack(first);
        expect(client, "bR dR 3R live");
        expectNoMore(client);
    }

    @Test
    void aDroppedValueIsStillOwedAfterARestart() {
        MqttTestClient client = stalledReplay(2);
        countAndOverflow("other");
        client.ack(first);
        expect(client, "bR dR");
        assertThat(client.receive().text()).isEqualTo("live");
        restart();
        client = resume();
        expect(client, "live 3R");
        expectNoMore(client);
    }

    private void countAndOverflow(String level) {
        change(changes -> changes.set("topic://" + name + ".#", "mqtt.maxQueued", "1"));
        count();
        long published = System.currentTimeMillis();
        await("the clock has advanced", () -> System.currentTimeMillis() > published);
        publisher().publish(name + "/" + level, "live", 2);
        await(
                "the values are dropped",
                () -> broker.administrator()
                                .submit(admin -> admin.listings()
                                        .subscriptions((isTopic, topic) -> topic.startsWith(name), "", 1))
                                .join()
                                .items()
                                .get(0)
                                .dropped()
                        == 3);
    }

    @Test
    void aChangedValueWaitsForPausedLiveMessages() {
        MqttTestClient client = stalledReplay(1);
        change(changes -> changes.set("topic://" + name + ".#", "paused", "true"));
        count();
        client.ack(first);
        expect(client, "bR dR");
        InterruptedDeliveryTest.awaitDrain(client, name);
        change(changes -> changes.set("topic://" + name + ".#", "paused", "false"));
        expect(client, "1 2 3");
        expectNoMore(client);
    }

    @Test
    void aClientWithNoLocalGetsNeitherItsOwnValueNorTheReplacedOne() {
        MqttTestClient client = stalledReplay(1 | MqttTestClient.NO_LOCAL);
        client.publish(message(name + "/counter", "own", 1).retained());
        client.ack(first);
        expect(client, "bR dR");
        expectNoMore(client);
    }

    /** As if another shard had stored the message before the subscription existed, and confirmed it late. */
    @Test
    void aSubscriptionWaitsForAValueThatIsNotConfirmedYet() {
        retain(name, "old");
        Services services = broker.services();
        var late = org.larchmq.protocol.mqtt.message.Publication.of(name, "new".getBytes(UTF_8), 1, true);
        RetainedWrites.Write write = CompletableFuture.supplyAsync(
                        () -> services.retainedWrites()
                                .begin(
                                        late,
                                        services.leadership()
                                                .openSession("late", refused -> {})
                                                .session()),
                        services.leadership()::execute)
                .join();
        MqttTestClient client = subscriber(name);
        publisher().publish(name, "live", 1);
        services.leadership().execute(() -> {
            write.commit();
            write.close();
        });
        assertThat(takeAll(client)).containsExactly("new", "live");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void subscribingAgainSendsTheValueBetweenTheBacklogAndNewMessages(boolean hasNewMessage) {
        MqttTestClient client = resume();
        client.subscribe(name, 1);
        client.disconnect();
        for (String text : List.of("a", "b", "c", "d")) retain(name, text);
        long published = System.currentTimeMillis();
        await("the clock has advanced", () -> System.currentTimeMillis() > published);
        client = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(1)));
        client.subscribe(name, 1);
        if (hasNewMessage) publisher().publish(name, "new", 1);
        for (String text : List.of("a", "b", "c", "d", "d"))
            assertThat(client.take().text()).isEqualTo(text);
        assertThat(takeAll(client)).hasSize(hasNewMessage ? 1 : 0);
    }

    @Test
    void aValueGetsTheTimeToLiveOfItsTopic() {
        change(changes -> changes.set("topic://" + name, "expiry.timeToLive", "1h"));
        retain(name, "a");
        assertThat(subscriber(name).take().number(MqttTestProperty.MESSAGE_EXPIRY))
                .isBetween(1L, 3600L);
    }

    @Test
    void theLastValueWinsAlthoughItIsConfirmedFirst() {
        resume().subscribe(name, 0);
        int id = publisher().writePublish(message(name, "first", 1).retained());
        publisher().writePublish(message(name, "last", 0).retained());
        publisher().expectSuccess(Type.PUBACK, id);
        publisher().ping();
        assertThat(takeAll(subscriber(name))).endsWith("last");
    }

    @Test
    void theSubscriberChoosesWhenItGetsRetainedMessages() {
        retain(name, "a");
        MqttTestClient client = resume();
        client.subscribe(name, MqttTestClient.RETAINED_IF_NEW);
        assertThat(takeAll(client)).containsExactly("a");
        client.subscribe(name, MqttTestClient.RETAINED_IF_NEW);
        client.subscribe(name, MqttTestClient.NO_RETAINED);
        assertThat(takeAll(client)).isEmpty();
        client.subscribe(name, 0);
        assertThat(takeAll(client)).containsExactly("a");
        assertThat(takeAll(subscriber("$share/g/" + name))).isEmpty();
    }

    @Test
    void manyMessagesAreReplayedListedAndDeletedInSteps() {
        for (int i = 1000; i < 1300; i++)
            publisher().writePublish(message(name + "/" + i, "m", 1).retained());
        for (int i = 0; i < 300; i++) publisher().expect(Type.PUBACK);
        retain(name + "/1002", "");
        assertThat(takeAll(subscriber(name + "/#"))).hasSize(299);
        assertThat(broker.operations().retained(name + "/+", name + "/1000", 2).join())
                .extracting(MqttOperations.RetainedInfo::topic)
                .containsExactly(name + "/1001", name + "/1003");
        assertThat(broker.operations().deleteRetained(name + "/+").join()).isEqualTo(299);
        assertThat(takeAll(subscriber(name + "/#"))).isEmpty();
    }
}
