package org.larchmq.broker.administration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.SettingEntry.SettingChanged;
import org.larchmq.broker.query.QueryFixture;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.session.Views.TransactionView;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.message.BranchId;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;

/** Changes that an administrator makes in place of a client are as durable and as limited as a client's. */
class ErrandTest extends QueryFixture {
    private static final BranchId BRANCH = new BranchId(5, new byte[] {1}, new byte[] {2});

    private final int orders = client.queue("orders");

    private CompletableFuture<Answer> sendTo(String queue, byte[] message) {
        return changes.send(false, queue, new MessageRef(ByteBuffer.wrap(message), 0, message.length));
    }

    private ShardState afterPowerLoss() {
        disk.loseAllUnsyncedWrites();
        return SimulatedBroker.on(disk.afterPowerLoss(), clock).shard.state();
    }

    private void prepareBranch() {
        client.startBranch(BRANCH, false, 1, 0, reply -> {});
        client.endBranch(BRANCH, false, List.of(orders), List.of(message()), reply -> {});
        broker.answer(then -> client.prepareBranch(BRANCH, then));
    }

    @Test
    void noChangeIsAnsweredBeforeItsFlush() {
        send("later", delayedBy(60_000));
        send("old", message());
        prepareBranch();
        List<CompletableFuture<?>> results = List.of(
                changes.create(false, "new"),
                changes.create(false, "new"), // finds a queue that a crash could still take
                changes.delete(false, "old", false),
                changes.pause(false, "orders", true, true),
                changes.decide(BRANCH.toString(), true),
                changes.reschedule(new ScheduleRequest.Cancel(List.of(new MessageId(7, 1)))),
                sendTo("orders", message()));
        long end = broker.shard.log().endOffset();
        List<CompletableFuture<Long>> flushedWhenAnswered = results.stream()
                .map(result -> result.thenApply(answer -> broker.shard.log().flushedOffset()))
                .toList();
        assertThat(flushedWhenAnswered).allMatch(flushed -> await(flushed) >= end);
        ShardState restarted = afterPowerLoss();
        assertThat(restarted.destinations()).extracting(Destination::name).containsOnly("orders", "later", "new");
        assertThat(restarted.destination(orders).unsettledMessages()).isEqualTo(2);
        assertThat(restarted.schedule().size()).isZero();
    }

    @Test
    void sendingKeepsToLimitsAndLeavesNoConnectionBehind() {
        await(changes.set("queue://orders", "limit.messages", "1"));
        await(sendTo("orders", message(false, 4)));
        assertRefused(sendTo("orders", message()), ErrorCode.LIMIT_REACHED);
        assertThat(await(listings.connections("", "", 9)).items())
                .extracting("client")
                .containsExactly("shop");
    }

    @Test
    void sendingToAMisspeltQueueDoesNotCreateIt() {
        assertRefused(sendTo("odrers", message()), ErrorCode.INVALID_DESTINATION);
        assertThat(broker.shard.state().destinations()).hasSize(1);
    }

    @Test
    void aFullDiskRefusesADecisionThatCanBeRepeatedLater() {
        prepareBranch();
        broker.fillTheLog(disk, Integer.MAX_VALUE);
        assertRefused(changes.decide(BRANCH.toString(), true), ErrorCode.DISK_FULL);
        assertThat(administrator.transaction(BRANCH.toString()).state()).isEqualTo("prepared");
        disk.capacity(1L << 40);
        broker.advance(10_000);
        await(changes.decide(BRANCH.toString(), true));
        assertThat(afterPowerLoss().destination(orders).unsettledMessages()).isEqualTo(1);
    }

    @Test
    void onlyADecidedBranchCanBeForgotten() {
        prepareBranch();
        String id = BRANCH.toString();
        assertThatThrownBy(() -> await(changes.forget(id))).hasCauseInstanceOf(ProtocolException.class);
        await(changes.decide(id, false));
        assertThat(administrator.transaction(id).state()).isEqualTo("heuristically-rolled-back");
        await(changes.forget(id));
        assertThat(afterPowerLoss().branches().all()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -1, Long.MAX_VALUE})
    void anyListedHalfCanBeDecidedByItsId(long sequence) {
        byte[] message = SimulatedClient.message(-1, sequence, new byte[1], true, 4, 0);
        broker.answer(then -> client.prepareHalf("shop", orders, List.of(message), then));
        TransactionView listed = administrator.transactions(0, 1).items().get(0);
        assertThat(administrator.transaction(listed.id())).isEqualTo(listed);
        await(changes.decide(listed.id(), true));
        assertThat(afterPowerLoss().destination(orders).unsettledMessages()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "::", "ID:", "ID:7-1", "5:0:02", "5:zz:02", "5:01", "5:01:02", "99999999999:01:02"})
    void aMistypedIdFailsTheRequestAndNotTheBroker(String id) {
        List<CompletableFuture<Answer>> results = List.of(changes.decide(id, true), changes.forget(id));
        send("orders", message());
        assertThat(results).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void aValueTooLongForItsEntryChangesNothing() {
        var result = changes.set("queue://orders", "redelivery.delays", "1s," + " ".repeat(70_000) + "2s");
        assertThatThrownBy(() -> await(result)).hasCauseInstanceOf(IllegalArgumentException.class);
        send("orders", message());
        assertThat(afterPowerLoss().settings().values()).isEmpty();
    }

    @Test
    void onlyOperatorsPauseFromTheReserveButAnybodyResumes() {
        Journal journal = broker.journal();
        for (int i = 0; i < 9_000; i++) journal.append(new SettingChanged("queue://q" + i, "paused", "true"));
        assertRefused(changes.pause(false, "orders", true, false), ErrorCode.LIMIT_REACHED);
        await(changes.pause(false, "orders", true, true));
        await(changes.pause(false, "orders", true, false));
        await(changes.pause(false, "orders", false, false));
        assertThat(listings.destination(false, "orders").paused()).isFalse();
    }
}
