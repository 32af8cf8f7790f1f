package org.larchmq.broker.position;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.broker.session.PositionRequest.CommitMode.ADVANCE;
import static org.larchmq.broker.session.PositionRequest.CommitMode.RESET;
import static org.larchmq.broker.session.PositionRequest.CommitMode.SET;
import static org.larchmq.broker.session.PositionRequest.NONE;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.PositionEntry;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionAnswer.Batch;
import org.larchmq.broker.session.PositionAnswer.Status;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.topology.BacklogDeletion;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedDisk;

class PositionsTest extends PositionedOrders {
    private List<Answer> await(PositionRequest.Read read) {
        List<Answer> answers = new ArrayList<>();
        producer.session.positions(producer.request(reply -> answers.add(reply.answer())), read);
        broker.run();
        assertThat(answers).isEmpty();
        return answers;
    }

    private static void assertRedirected(Batch batch, Status status, long next) {
        assertThat(batch).isEqualTo(new Batch(status, List.of(), next, batch.min(), batch.max()));
    }

    @Test
    void aGroupThatReadsItsBacklogWithAnotherFilterIsLogged() {
        open("billing");
        send(in(1).tag("red"), in(1).tag("blue"));
        try (var log = new CapturedLog(BacklogDeletion.class)) {
            for (String filter : List.of("", "JMS_LARCH_TAG = 'red'", "JMS_LARCH_TAG='red'"))
                ask(reading("billing", 1, 0, filter, 0), Batch.class);

            assertThat(log.lines()).singleElement().asString().contains("LMQ283", "'red'", "2 messages");
        }
    }

    @Test
    void queueKeepsTheOrderOfSendingWhateverThePriorityOrPersistence() {
        open("");
        send(in(1), in(2), in(1).priority(9), in(1).persistent(false), in(1).priority(0), message());
        losePower();

        assertThat(contents("", 1)).isEqualTo(Map.of(0L, 1, 1L, 3, 2L, 4, 3L, 5));
        assertThat(contents("", 0)).isEqualTo(Map.of(0L, 6));
    }

    @Test
    void unorderedTopicSpreadsItsMessagesAndKeepsQueuesReadableWhenTheyAreLowered() {
        set("ordering", "none");
        open("");
        send(8, message());
        set("rocketmq.queues", 1);
        send(2, message());

        assertThat(contents("", 0).values()).containsExactly(1, 9, 10);
        assertThat(contents("", 7).values()).containsExactly(8);
    }

    @Test
    void groupHasAnOffsetOnlyWhereItHasCommittedOrInALaterQueue() {
        set("rocketmq.queues", 2);
        open(GROUP);
        send(3, in(0));
        commit(0, 2, ADVANCE);
        commit(0, 1, ADVANCE);
        set("rocketmq.queues", 3);

        assertThat(IntStream.range(0, 3).mapToObj(queue -> range(GROUP, queue).groupOffset()))
                .containsExactly(2L, NONE, 0L);
        assertThat(commit(0, 4, SET).text()).contains("commit one from 0 to 3");
        assertThat(subscription().unsettled()).isEqualTo(1);
    }

    @Test
    void aDroppedMessageCountsOnceAlthoughALaggingConsumerCommitsBeforeIt() {
        set("limit.messages", 3);
        set("limit.whenFull", "drop-oldest");
        open(GROUP);
        send(10, in(0));
        pass(2_000);
        assertThat(subscription().dropped()).isEqualTo(7);

        commit(0, 2, SET);
        send(in(0));
        pass(2_000);
        assertThat(subscription().unsettled()).isEqualTo(3);
        assertThat(subscription().dropped()).isEqualTo(8);
    }

    @Test
    void readWaitsForAMatchingMessageThatIsCommitted() {
        open("");
        List<Answer> answers = await(reading("", 0, 0, RED, 10_000));
        send(in(0).tag("blue"), in(1).tag("red"));
        broker.holdFlushes();
        send(in(0).tag("red").bodyBytes(70_000));
        pass(1_000);
        assertThat(answers).isEmpty();

        broker.releaseFlushes();
        broker.run();
        assertThat(numbersOf((Batch) answers.get(0))).containsExactly(3);
    }

    @Test
    void waitEndsAtItsTimeoutOrWithItsTopic() {
        open("");
        List<Answer> brief = await(reading("", 0, 0, "", 1_000));
        List<Answer> longer = await(reading("", 0, 0, "", 60_000));
        pass(1_200);
        assertRedirected((Batch) brief.get(0), Status.READ, 0);

        admin("destination delete topic orders");
        pass(1_000);
        assertThat(longer).singleElement().isInstanceOf(Answer.Refused.class);
    }

    @Test
    void readWaitsWhileTheTopicIsPausedOrTheConnectionIsFull() {
        open("");
        send(in(0));
        set("paused", true);
        List<Answer> answers = await(reading("", 0, 0, "", 10_000));
        producer.isWritable = false;
        set("paused", false);
        pass(1_000);
        assertThat(answers).isEmpty();

        producer.isWritable = true;
        producer.session.writable();
        broker.run();
        assertThat(numbersOf((Batch) answers.get(0))).containsExactly(1);
    }

    @Test
    void resetAndSeekOverruleARunningConsumerEvenAfterACrash() {
        open(GROUP);
        send(10_000, in(0));
        var seek =
                new SeekRequest(MessageSource.subscription("orders", GROUP), new SeekRequest.Beginning(), false, false);
        for (Runnable rewind :
                List.<Runnable>of(() -> commit(0, 0, RESET), () -> broker.administer(admin -> admin.seek(seek)))) {
            assertThat(commit(0, 9_000, ADVANCE).answer()).isEqualTo(new PositionAnswer.At(0, 9_000));
            rewind.run();
            losePower();

            assertThat(commit(0, 9_500, ADVANCE).text()).contains("was reset to offset 0");
            assertRedirected(read(GROUP, 0, 9_500), Status.RESET, 0);
            assertThat(contents(GROUP, 0)).hasSize(10_000);
        }
    }

    @Test
    void skippingTheBacklogRedirectsAConsumerThatHasPulledAllOfIt() {
        open(GROUP);
        send(3, in(0));
        List<Answer> answers = await(reading(GROUP, 0, 3, "", 10_000));
        commit(0, 3, RESET);
        pass(1_000);

        assertRedirected((Batch) answers.get(0), Status.RESET, 3);
        assertThat(read(GROUP, 0, 3).status()).isEqualTo(Status.READ);
    }

    @Test
    void trimmedMessagesRemainOnlyForTheGroupThatHasNotConsumedThem() {
        set("retention.time", "10s");
        open(GROUP);
        send(2, in(0));
        long between = clock.currentTimeMillis() + 1;
        pass(1_000);
        send(in(0));
        pass(20_000);
        send(in(0));

        assertRedirected(read("", 0, 0), Status.TRIMMED, 3);
        assertThat(numbersOf(read(GROUP, 0, 0))).containsExactly(1, 2, 3, 4);
        assertThat(offsetAt(GROUP, between)).isEqualTo(2);
        assertThat(offsetAt("", between)).isEqualTo(3);
        assertThat(staleGroup()).isEqualTo(GROUP);
        commit(0, 3, ADVANCE);
        assertThat(staleGroup()).isEmpty();
    }

    private String staleGroup() {
        return broker.administer(Administrator::figures).backlog().staleGroup();
    }

    private long offsetAt(String group, long millis) {
        return ask(new PositionRequest.FindTime("orders", group, 0, millis), PositionAnswer.At.class)
                .offset();
    }

    @Test
    void timeFindsItsOffsetAfterRelocation() {
        open("");
        send(1_500, in(0));
        pass(1_000);
        long middle = clock.currentTimeMillis();
        send(in(1), in(0).priority(1), in(0));
        relocateAll();

        assertThat(Stream.of(0L, middle, middle + 1).map(millis -> offsetAt("", millis)))
                .containsExactly(0L, 1_500L, 1_502L);
        assertThat(range("", 0).lastMillis()).isEqualTo(middle);
    }

    @Test
    void positionsOfMessagesThatAreGoneKeepNoLogAndAreNotReused() {
        set("retention.time", "1s");
        open("");
        send(1_500, in(0));
        pass(4_000);
        assertThat(broker.shard.state().positions().keptBytesBefore(Long.MAX_VALUE))
                .isZero();
        relocateAll();
        crashAndLoseCatalog();
        send(in(0));

        assertThat(contents("", 0)).isEqualTo(Map.of(1_500L, 1_501));
    }

    @Test
    void upgradedGroupGetsItsBacklogAndRetriesAtOffsetsThatNoClientHolds() {
        broker.limitFeatureLevel(FeatureLevel.V2);
        Worker before = acknowledgingMember(RED, 3);
        send(4, message().tag("red"));
        before.acknowledge(1, 3);
        before.retryAfter(2, 60_000);
        before.disconnect();
        assertThat(ask(new PositionRequest.Open("orders", GROUP)).text()).contains("cluster upgrade");

        broker.limitFeatureLevel(FeatureLevel.V3);
        List<Answer> opened = new ArrayList<>();
        producer.session.positions(
                producer.request(reply -> opened.add(reply.answer())), new PositionRequest.Open("orders", GROUP));
        pass(100);
        send(message().tag("blue"));

        assertThat(opened).singleElement().isInstanceOf(PositionAnswer.Queues.class);
        assertThat(commit(0, 3, ADVANCE).code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
        assertRedirected(read(GROUP, 0, 3), Status.UNKNOWN_OFFSET, 1L << 36);
        Batch batch = read(GROUP, 0, 1L << 36);
        assertThat(numbersOf(batch)).containsExactly(2, 4, 5);
        assertThat(batch.messages().get(0).attempts()).isEqualTo(1);
    }

    @Test
    void commitLeavesHeldMessagesToAnAcknowledgingMemberAndCannotRewindUnderIt() {
        open(GROUP);
        Worker worker = acknowledgingMember("", 1);
        send(3, message());
        commit(0, 2, ADVANCE);
        assertThat(range(GROUP, 0).groupOffset()).isZero();

        worker.acknowledge(1);
        worker.credit(PLENTY);
        assertGot(worker, 1, 3);
        assertThat(commit(0, 0, RESET).code()).isEqualTo(ErrorCode.SUBSCRIPTION_IN_USE);
        assertThat(read(GROUP, 0, 3).status()).isEqualTo(Status.READ);
    }

    @Test
    void expiredMessageGoesToTheExpiryQueueAndItsRedriveReachesOnlyItsGroup() {
        set("expiry.queue", "expired");
        open(GROUP);
        send(in(0).expiresAfter(100), in(0));
        pass(3_000);
        assertThat(numbersOf(read(GROUP, 0, 0))).containsExactly(2);
        open("other@orders");

        admin("change redrive 100\tbegin\texpired\t\t");

        assertThat(contents(GROUP, 0)).isEqualTo(Map.of(1L, 2, 2L, 1));
        assertThat(contents("other@orders", 0)).isEqualTo(Map.of(1L, 2));
    }

    @Test
    void expiredFirstMessageDoesNotMakeANewGroupStartAtTheEnd() {
        set("retention.time", "1min");
        open("other@orders");
        send(in(0).expiresAfter(100), in(0));
        pass(10_000);
        crashAndLoseCatalog();
        assertThat(range("", 0).min()).isOne();
        assertThat(range("", 0).isComplete()).isTrue();
        acknowledgingMember("", 0);
        assertThat(contents(GROUP, 0)).isEqualTo(Map.of(1L, 2));

        pass(120_000);
        restart();
        assertThat(range("", 0).isComplete()).isFalse();
    }

    @Test
    void offsetFromBeforeARestoreSkipsNoNewMessage() {
        open(GROUP);
        send(2, in(0));
        SimulatedDisk backup = disk.afterPowerLoss();
        losePower();
        send(2, in(0));
        restore(backup);
        assertThat(range("", 0).max()).isEqualTo(2);
        assertRedirected(read("", 0, 4), Status.READ, 4);
        relocateAll();
        crashAndLoseCatalog();
        send(in(0), in(0), in(0), in(1));

        assertThat(range(GROUP, 0).lag()).isEqualTo(5);
        assertThat(range("", 0).count(1, range("", 0).max() - 1)).isEqualTo(3);
        assertThat(commit(0, 4, ADVANCE).text()).isEmpty();
        assertThat(numbersOf(read(GROUP, 0, 4))).containsExactly(5, 6, 7);
        assertThat(numbersOf(read("", 0, 4))).containsExactly(5, 6, 7);
        assertThat(range("", 1).min()).isEqualTo(range(GROUP, 0).groupOffset());
        assertThat(range("", 1).isComplete()).isTrue();

        commit(0, 1, RESET);
        assertThat(numbersOf(read(GROUP, 0, 1))).containsExactly(2, 5, 6, 7);
        long end = range("", 0).max();
        pass(1_000);
        restart();
        send(in(0));
        assertThat(range("", 0).max()).as("a restart leaves no gap").isEqualTo(end + 1);
    }

    @Test
    void topicFirstUsedAfterTheBackupReusesNoOffset() {
        restore(disk.afterPowerLoss());
        relocateAll();
        crashAndLoseCatalog();
        restart();
        open(GROUP);
        send(3, in(0));

        assertThat(commit(0, 2, ADVANCE).text()).isEmpty();
        assertThat(numbersOf(read(GROUP, 0, 2))).containsExactly(1, 2, 3);
        assertThat(range(GROUP, 0).lag()).isEqualTo(3);
    }

    @Test
    void largeBodyIsReadWhole() {
        open("");
        byte[] body = new byte[400_000];
        new Random(1).nextBytes(body);
        producer.sendLarge(0, orders().id(), SimulatedClient.message(7, 1, body, true, 4, 0), code -> {});
        broker.run();

        assertThat(read("", 0, 0).messages().get(0).largeBody()).isEqualTo(ByteBuffer.wrap(body));
    }

    @Test
    void readStopsBeforeACorruptMessage() {
        open(GROUP);
        send(3, in(0));
        restartWithDamageAt(1);

        assertThat(numbersOf(read(GROUP, 0, 0))).containsExactly(1);
        assertThat(ask(reading(GROUP, 0, 1, "", 0)).text()).contains("corrupt", "offset to 2");
    }

    @Test
    void messagesWhoseAssignmentARepairDiscardedStillReachTheirGroup() {
        open(GROUP);
        post(in(0));
        post(in(0));
        var second = List.of(new PositionEntry.QueueStart(0, 1));
        broker.journal()
                .append(new PositionEntry.QueuesAssigned(orders().id(), 1, 4, 1, second, ByteBuffer.allocate(1)));
        send(in(0));

        broker.settleGivenUp(new TreeMap<>());
        broker.run();

        assertThat(contents(GROUP, 0)).isEqualTo(Map.of(1L, 2, 2L, 3, 3L, 1));
    }

    @Test
    void commitOnAFullDiskIsRefusedAndSucceedsLater() {
        open(GROUP);
        send(2, in(0));
        fillTheLog();
        assertThat(commit(0, 1, ADVANCE).code()).isEqualTo(ErrorCode.DISK_FULL);
        assertThat(contents(GROUP, 0)).hasSize(2);

        makeRoom();
        assertThat(commit(0, 1, ADVANCE).answer()).isEqualTo(new PositionAnswer.At(0, 1));
    }
}
