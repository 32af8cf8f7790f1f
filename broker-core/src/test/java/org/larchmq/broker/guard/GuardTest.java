package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.NamePattern;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.catalog.DataDirectory;

class GuardTest extends GuardFixture {
    @Test
    void aRefusalNeitherCreatesADestinationNorTellsWhetherItExists() {
        SimulatedClient alice = broker.connectAs("alice");
        alice.queue("there");
        allowOnly("create", "missing");
        assertThat(consume(alice, 1, DestinationKind.QUEUE, "missing")).isEqualTo(ErrorCode.AUTHORIZATION);
        assertThat(broker.shard.state().find(false, "missing")).isNull();
        for (DestinationKind kind : DestinationKind.values()) {
            assertThat(open(alice, kind, "there").text().replace("there", "other"))
                    .isEqualTo(open(alice, kind, "other").text());
        }
    }

    @Test
    void callingAQueueTemporaryOrTheReverseGainsNothing() {
        SimulatedClient owner = broker.connect();
        owner.queue("secret");
        String temporary = open(owner, DestinationKind.TEMPORARY_QUEUE, "").name();
        SimulatedClient alice = broker.connectAs("alice");
        allowOnly("all", NamePattern.TEMPORARY);
        assertThat(consume(alice, 1, DestinationKind.TEMPORARY_QUEUE, "secret"))
                .isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(consume(alice, 1, DestinationKind.QUEUE, temporary)).isEqualTo(ErrorCode.INVALID_DESTINATION);
        allowOnly("all", "queue://#");
        assertThat(open(alice, DestinationKind.QUEUE, temporary).code()).isEqualTo(ErrorCode.AUTHORIZATION);
    }

    @Test
    void aSubscriptionOfAForbiddenTopicCannotBeReplacedByUsingItsName() {
        int flags = SimulatedClient.DURABLE | SimulatedClient.SHARED;
        SimulatedClient owner = broker.connect();
        broker.answer(then -> owner.subscribe(1, "secret", "name", flags, "", 1, then));
        owner.disconnect();
        allowOnly("all", "own");
        assertThat(broker.answer(then -> broker.connectAs("alice").subscribe(1, "own", "name", flags, "", 1, then))
                        .code())
                .isEqualTo(ErrorCode.AUTHORIZATION);
    }

    @Test
    void deletingOrReplacingADurableSubscriptionIsAuditedAndUsingItIsNot() {
        int flags = SimulatedClient.DURABLE | SimulatedClient.SHARED;
        SimulatedClient alice = broker.connectAs("alice");
        for (String topic : List.of("prices", "prices", "news")) {
            broker.answer(then -> alice.subscribe(1, topic, "eu", flags, "", 1, then));
            broker.answer(then -> alice.closeConsumer(1, 0, then));
        }
        broker.answer(then -> alice.unsubscribe("eu", then));
        broker.answer(then -> alice.unsubscribe("eu", then)); // is refused
        List<String> deletions = access.recorded.stream()
                .filter(event -> event.action().equals("unsubscribe"))
                .map(event -> event.caller().user() + " " + event.target() + " " + event.detail())
                .toList();
        assertThat(deletions).containsExactly("alice topic://prices eu", "alice topic://news eu");
    }

    @Test
    void aConsumerThatIgnoresItsEndGetsNothingMoreAfterATenthOfASecond() {
        SimulatedClient alice = broker.connectAs("alice");
        int queue = alice.queue("q");
        consume(alice, 1, DestinationKind.QUEUE, "q");
        send(alice, queue);
        allowOnly("send", "q");
        broker.advance(100);
        alice.credit(1, 10);
        alice.ask(1);
        send(alice, queue);
        alice.drain(1, false);
        broker.run();
        assertThat(alice.deliveries).hasSize(1);
    }

    @Test
    void aClientThatKeepsAskingForWhatIsForbiddenIsPaused() {
        SimulatedClient alice = broker.connectAs("alice");
        allowOnly("send", "q");
        for (int i = 0; i < 10; i++) consume(alice, 1, DestinationKind.QUEUE, "q");
        assertThat(alice.isHeld).isTrue();
        broker.advance(500);
        assertThat(alice.isHeld).isFalse();
    }

    @Test
    void whoMaySendNowhereGetsNoBodyIntoTheLog() {
        SimulatedClient alice = broker.connectAs("alice");
        int queue = alice.queue("q");
        broker.run();
        allowOnly("consume", "#");
        long end = broker.shard.log().endOffset();
        assertThat(broker.receipt(then -> alice.sendLarge(0, queue, message(300_000), then)))
                .isEqualTo(ErrorCode.AUTHORIZATION);
        assertThat(broker.shard.log().endOffset()).isEqualTo(end);
    }

    @Test
    void connectionsAreLimitedUntilOneEnds() {
        SimulatedClient first = aliceWith(UserLimit.CONNECTIONS, 1);
        assertThatThrownBy(() -> broker.connectAs("alice")).hasMessageContaining("connections=1");
        first.disconnect();
        broker.connectAs("alice");
    }

    @Test
    void consumersAreCountedOverAllConnections() {
        SimulatedClient first = aliceWith(UserLimit.CONSUMERS, 1);
        SimulatedClient second = broker.connectAs("alice");
        consume(first, 1, DestinationKind.QUEUE, "q");
        send(first, first.queue("q"));
        assertThat(consume(second, 1, DestinationKind.QUEUE, "q")).isEqualTo(ErrorCode.LIMIT_REACHED);
        broker.answer(then -> first.closeConsumer(1, 1, then));
        first.disconnect();
        assertThat(consume(second, 1, DestinationKind.QUEUE, "q")).isEqualTo(ErrorCode.OK);
        assertThat(consume(second, 2, DestinationKind.QUEUE, "q")).isEqualTo(ErrorCode.LIMIT_REACHED);
    }

    @Test
    void createdDestinationsCountOverARestartUntilTheyAreDeleted() {
        aliceWith(UserLimit.DESTINATIONS, 2).queue("one");
        restart();
        SimulatedClient alice = broker.connectAs("alice");
        open(alice, DestinationKind.TEMPORARY_QUEUE, "");
        assertThat(open(alice, DestinationKind.QUEUE, "two").code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        broker.answer(then -> alice.delete(alice.queue("one"), then));
        assertThat(open(alice, DestinationKind.QUEUE, "two").code()).isEqualTo(ErrorCode.OK);
    }

    @ParameterizedTest
    @EnumSource(names = {"MESSAGES_PER_SECOND", "BYTES_PER_SECOND"})
    void aFastSenderIsSlowedToItsRateAndNeverRefused(UserLimit rate) {
        SimulatedClient alice = aliceWith(rate, rate == UserLimit.BYTES_PER_SECOND ? 100L * message(1).length : 100);
        int queue = alice.queue("q");
        int sent = 0;
        for (int millis = 0; millis < 3_000; millis++) {
            for (; !alice.isHeld; sent++) assertThat(send(alice, queue)).isEqualTo(ErrorCode.OK);
            broker.advance(1);
        }
        assertThat(sent).as("three seconds and the burst of one").isBetween(399, 401);
    }

    @Test
    void aSenderIsSlowedToOneMessageASecondAndNeverRefused() {
        SimulatedClient alice = aliceWith(UserLimit.MESSAGES_PER_SECOND, 1);
        int queue = alice.queue("q");
        int sent = 0;
        for (int millis = 0; millis < 20_000; millis += 100) {
            for (; !alice.isHeld; sent++) assertThat(send(alice, queue)).isEqualTo(ErrorCode.OK);
            broker.advance(100);
        }
        assertThat(sent).as("twenty seconds and the burst of one").isBetween(20, 22);
    }

    @Test
    void aLargeTransactionIsTakenAndPaidForAfterwardsOnAnyConnection() {
        SimulatedClient alice = aliceWith(UserLimit.MESSAGES_PER_SECOND, 1);
        List<byte[]> messages = Stream.generate(() -> message(1)).limit(20).toList();
        assertThat(broker.answer(then -> alice.commit(1, Collections.nCopies(20, alice.queue("q")), messages, then))
                        .code())
                .isEqualTo(ErrorCode.OK);
        alice.disconnect();
        SimulatedClient again = broker.connectAs("alice");
        assertThat(send(again, again.queue("q"))).isEqualTo(ErrorCode.LIMIT_REACHED);
        broker.advance(20_000);
        assertThat(send(again, again.queue("q"))).isEqualTo(ErrorCode.OK);
    }

    @Test
    void rulesInTheLogOutliveTheirSegmentAndTheCatalog() {
        AccessRules rules = AccessRules.FRESH
                .block("pump 7")
                .withRole("a b")
                .bind("a b", "ca:cn=devices")
                .bind("a b", "ldap:cn=a b,dc=example")
                .grant("a b", Grant.of("send,browse", "x y.#"))
                .withUser(
                        "böb",
                        user -> user.withVerifier("v")
                                .withRoles(List.of("a b", "admin"))
                                .withLimits(Map.of(UserLimit.CONSUMERS, 3L)));
        broker.shard.store(rules.withUser("gone", user -> user), () -> {});
        broker.shard.store(rules, () -> {});
        SimulatedClient client = broker.connect();
        int topic = client.handle(DestinationKind.TOPIC, "nobody");
        for (int i = 0; i < 20; i++) {
            broker.receipt(then -> client.sendLarge(0, topic, message(300_000), then));
            broker.advance(400);
        }
        assertThat(broker.shard.log().startOffset()).isPositive();
        restart();
        assertThat(RuleRecords.read(broker.shard.state().settings().access())).contains(rules);
        broker.stop();
        new Catalog(disk, DataDirectory.CATALOG).discard();
        assertThat(RuleRecords.read(start().shard.state().settings().access())).contains(rules);
    }

    @Test
    void checkingAMessageAllocatesNothing() {
        allowOnly("all", "inbox.${user}");
        SimulatedClient alice = broker.connectAs("alice");
        var destinations = alice.session.destinations();
        var queue = destinations.find(alice.queue("inbox.alice"));
        byte[] bytes = message(1);
        MessageRef message = new MessageRef(ByteBuffer.wrap(bytes), 0, bytes.length);
        assertThat(destinations.admit(queue, message)).isNull();
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 100_000; i++) destinations.admit(queue, message);
        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / 100_000)
                .as("bytes per message")
                .isZero();
    }

    @Test
    void movingADelayedMessageCountsAgainstTheRate() {
        SimulatedClient sender = broker.connectAs("alice");
        int queue = sender.queue("q");
        long due = clock.currentTimeMillis() + 3_600_000;
        byte[] delayed = SimulatedClient.message(7, 1, new byte[50_000], true, 4, 0, null, due);
        broker.receipt(then -> sender.send(queue, delayed, then));
        SimulatedClient alice = aliceWith(UserLimit.BYTES_PER_SECOND, 1_000);
        broker.answer(then -> alice.admin("schedule move ID:7-1 " + (due + 1), then));
        broker.advance(1_000);
        assertThat(broker.answer(then -> alice.admin("schedule move ID:7-1 " + (due + 2), then))
                        .code())
                .isEqualTo(ErrorCode.LIMIT_REACHED);
    }
}
