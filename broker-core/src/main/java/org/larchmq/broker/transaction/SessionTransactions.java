package org.larchmq.broker.transaction;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.consume.SessionConsumers;
import org.larchmq.broker.consume.SessionSettlements;
import org.larchmq.broker.consume.SessionTimeouts;
import org.larchmq.broker.delivery.Consumer;
import org.larchmq.broker.delivery.Settling;
import org.larchmq.broker.guard.OpenObject;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.broker.journal.TransactionEntry.TransactionNamed;
import org.larchmq.broker.journal.TransactionEntry.TransactionRolledBack;
import org.larchmq.broker.journal.TransactionEntry.TransactionsFenced;
import org.larchmq.broker.position.PositionReceipts;
import org.larchmq.broker.redelivery.BranchHoldings;
import org.larchmq.broker.send.Admission;
import org.larchmq.broker.send.RoutedMessages;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.CrossShardRequest;
import org.larchmq.broker.session.Deliveries;
import org.larchmq.broker.session.Messages;
import org.larchmq.broker.session.SessionOutput;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Remembered;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.topology.SessionDestinations;
import org.larchmq.message.CrossShardId;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.RefusedTransactions;
import org.larchmq.store.io.StoreException;

/**
 * The transactions of one session. What a transaction sends is staged in the log, or comes with its commit; the entry of
 * the commit makes all of it visible and settles what was acknowledged. Shard thread only.
 */
public final class SessionTransactions {
    private final Transactions room;
    private final Client client;
    private final SessionOutput output;
    private final SessionDestinations destinations;
    private final SessionConsumers consumers;
    private final SessionSettlements settlements;
    private final ShardState state;
    private final Journal journal;
    private final CommitCycle cycle;
    private final Map<Long, OpenTransaction> open = new HashMap<>();
    private final StagedShares.Share share = new StagedShares.Share();
    final BranchShares.Share branchShare = new BranchShares.Share();
    final LateWork lateWork = new LateWork(this::forget);

    /** The open branches that this session takes part in; kept by {@link OpenBranches}. */
    final List<OpenBranch> branches = new ArrayList<>(0);

    public SessionTransactions(
            Transactions room,
            Client client,
            SessionDestinations destinations,
            SessionConsumers consumers,
            SessionSettlements settlements) {
        this.room = room;
        this.client = client;
        this.output = client.output();
        this.destinations = destinations;
        this.consumers = consumers;
        this.settlements = settlements;
        this.state = room.shard.state();
        this.journal = room.shard.journal();
        this.cycle = room.shard.cycle();
    }

    Client client() {
        return client;
    }

    boolean hasPermissions() {
        return destinations.guard().allowsAnything();
    }

    /** Those that have staged something, and branches that the session works for. */
    public Collection<OpenTransaction> open() {
        return Collections.unmodifiableCollection(open.values());
    }

    /** What the session's transactions have staged that are not decided. */
    public StagedShares.Share share() {
        return share;
    }

    // ---- staging

    /** Stores a message now; it is visible when its transaction commits. */
    public void stage(long sendSequence, long transactionId, int number, MessageRef message) {
        Admission admission = room.admission;
        if (admission.admit(destinations, client, sendSequence, number, message) == null) return;
        RoutedMessages copies = admission.takeRouted();
        if (!admission.hasRoom(client)) {
            client.refuseSend(sendSequence, ErrorCode.DISK_FULL, room.admission.whyNoRoom());
            return;
        }
        OpenTransaction transaction = open.computeIfAbsent(transactionId, id -> OpenTransaction.local());
        if (transaction.isDiscarded()) { // nothing would roll it back again; the client is told when its work ends
            output.confirmed(sendSequence);
            cycle.schedule();
            return;
        }
        if (transaction.givenUpBecause() != null) {
            client.refuseSend(sendSequence, ErrorCode.DISK_FULL, transaction.givenUpBecause());
            return;
        }
        int count = copies == null ? 1 : copies.count();
        long bytes = copies == null ? message.size() : copies.bytes();
        if (message.isLarge()) bytes += LargeBody.bodyBytes(message.buffer(), message.at());
        transaction.add(count, bytes, room.shard.clock().nanoTime());
        transaction.countSend(number);
        room.staged();
        String over = room.overLimit(transaction.bytes(), transaction.messages());
        if (over != null) {
            client.refuseSend(sendSequence, ErrorCode.MESSAGE_TOO_LARGE, over);
            return;
        }
        over = room.shares().over(client.user(), share, count, bytes);
        if (over != null) {
            if (!transaction.isStarted() && !transaction.isBranch())
                open.remove(transactionId); // nothing of it is kept
            client.refuseSend(sendSequence, ErrorCode.LIMIT_REACHED, over);
            return;
        }
        long logId = transaction.logId(room.numbers);
        room.shares().staged(client.user(), share, logId, count, bytes);
        if (copies == null) room.writer.stage(client, logId, number, message);
        else copies.forEach((destination, copy) -> room.writer.stage(client, logId, destination, copy));
        output.confirmed(sendSequence);
        cycle.schedule();
    }

    // ---- ends

    /**
     * Commits, all or nothing.
     *
     * @param namedBy the producer that may ask for the {@link #outcome}; null for none
     */
    public void commit(int requestId, long transactionId, Long namedBy, Deliveries acknowledged, Messages sent) {
        Settling settling = settlements.collect(acknowledged);
        OpenTransaction staged = open.get(transactionId);
        OpenTransaction transaction = staged == null ? OpenTransaction.local() : staged;
        Answer.Refused refused = whyLate(acknowledged);
        if (refused == null) refused = firstWrong(transaction.messages(), sent);
        Messages messages = room.admission.takeRouted(sent);
        if (refused == null) refused = whyNot(transactionId, transaction, namedBy, settling, messages);
        if (refused != null) {
            // clients before protocol version 7 do not ask for this
            if (RefusedTransactions.isTemporary(refused.code())) excuse(acknowledged);
            rollBack(transactionId);
            output.answered(requestId, refused);
            return;
        }
        open.remove(transactionId);
        boolean hasSent = messages.count() > 0 || staged != null;
        // a commit of nothing needs no permission, and must not take a place among the remembered producers
        Long rememberedFor = hasSent || !settling.isEmpty() ? namedBy : null;
        long logId = transaction.logId(room.numbers);
        List<FirstOffset> rows = client.wantsPositions() ? state.placesOf(logId) : List.of();
        output.deduplicated(requestId, write(transactionId, logId, rememberedFor, settling, messages));
        if (!rows.isEmpty()) sendPosition(requestId, transaction, rows);
        if (hasSent) cycle.doneForSenderWhenCommitted(output, requestId);
        else cycle.doneWhenCommitted(output, requestId);
        consumers.forgetEmptyHanded();
        cycle.schedule();
    }

    /**
     * The client derives all positions from the first, so it gets none unless every message has taken a row of its destination. A
     * duplicate, a scheduled or a redirected message has not.
     */
    private void sendPosition(int requestId, OpenTransaction committed, List<FirstOffset> rows) {
        List<FirstOffset> own = rows.stream()
                .filter(row -> row.destinationId() == committed.firstDestinationId())
                .toList();
        long taken = own.stream()
                .mapToLong(row -> state.nextQueueOffset(row.destinationId(), row.priority()) - row.queueOffset())
                .sum();
        if (taken > 0 && taken == committed.stagedSends())
            PositionReceipts.sendWhenCommitted(room.shard, destinations.queueIds(), client, -requestId, own.get(0));
    }

    /** Prepares a transaction as the parts of a cross-shard one. Returns false if the request was refused. */
    boolean prepareAs(
            int requestId, CrossShardRequest.LocalWork work, Long namedBy, CrossShardId id, CrossShardParts parts) {
        Settling settling = settlements.collect(work.acknowledged());
        OpenTransaction transaction = open.getOrDefault(work.transactionId(), OpenTransaction.local());
        Messages sent =
                destinations.routes().resolve(destinations.guard().stamps().apply(work.messages()));
        Answer.Refused refused = whyLate(work.acknowledged());
        if (refused == null) refused = firstWrong(transaction.messages(), sent);
        Messages messages = room.admission.takeRouted(sent);
        if (refused == null) refused = whyNot(work.transactionId(), transaction, namedBy, settling, messages);
        if (refused == null) refused = parts.overQuota(this, messages);
        if (refused != null) {
            rollBack(work.transactionId());
            output.answered(requestId, refused);
            return false;
        }
        if (messages.count() > 0) {
            open.put(work.transactionId(), transaction); // so that it ends with the session if the log fills up now
            long logId = transaction.logId(room.numbers);
            transaction.add(
                    messages.count(), messages.bytes(), room.shard.clock().nanoTime());
            room.shares().staged(client.user(), share, logId, messages.count(), messages.bytes());
            messages.forEach((number, message) -> room.writer.stage(client, logId, number, message));
        }
        open.remove(work.transactionId());
        parts.prepare(this, id, transaction, parts.hold(settling));
        return true;
    }

    private Answer.Refused whyLate(Deliveries acknowledged) {
        String late = timeouts().whyLate(acknowledged);
        return late == null
                ? null
                : new Answer.Refused(ErrorCode.CONSUMER_TIMEOUT, "the transaction is rolled back: " + late);
    }

    SessionTimeouts timeouts() {
        return consumers.timeouts();
    }

    /** Null when the transaction can be committed. */
    private Answer.Refused whyNot(
            long transactionId, OpenTransaction transaction, Long namedBy, Settling settling, Messages messages) {

        if (namedBy != null && !state.duplicates().mayCommit(namedBy, transactionId)) {
            return new Answer.Refused(
                    ErrorCode.TRANSACTION_UNKNOWN,
                    "the transaction is already completed: its client has queried its outcome");
        }
        if (transaction.isBranch()) {
            return new Answer.Refused(
                    ErrorCode.ILLEGAL_STATE,
                    "this work belongs to an XA branch, which only its transaction manager can complete");
        }
        if (transaction.givenUpBecause() != null) {
            return new Answer.Refused(ErrorCode.DISK_FULL, transaction.givenUpBecause());
        }
        String over = room.overLimit(transaction.bytes() + messages.bytes(), transaction.messages() + messages.count());
        if (over != null) return new Answer.Refused(ErrorCode.MESSAGE_TOO_LARGE, over);
        if (messages.count() > 0 && !room.admission.hasRoom()) {
            return new Answer.Refused(ErrorCode.DISK_FULL, room.admission.whyNoRoom());
        }
        int count = transaction.messages() + messages.count();
        if (fitsOneEntry(transaction.logId(room.numbers), count, settling, messages)) return null;
        return new Answer.Refused(
                ErrorCode.MESSAGE_TOO_LARGE, "the transaction is rolled back: " + Transactions.TOO_LARGE);
    }

    /**
     * Whether a message of those that came with the end of a piece of work cannot be taken, and why; null for none.
     *
     * @param staged how many came before them
     */
    Answer.Refused firstWrong(int staged, Messages messages) {
        if (messages.count() == 0) return null;
        return room.admission.admitAll(
                destinations, messages, (refused, index) -> refused.atIndex(staged + index), destination -> null);
    }

    /** Whether the entry of a commit can hold what the transaction did. */
    private boolean fitsOneEntry(long logId, int count, Settling settling, Messages messages) {
        if (journal.fitsOneEntry(count, settling.logged())) return true;
        Set<Long> places = new HashSet<>();
        messages.forEach((number, message) -> places.add(laneOf(number, message)));
        int lanes = places.size() + state.openTransactions().destinationsOf(logId);
        return journal.fitsOneEntry(2 * lanes, settling.logged()); // a first offset and an end each
    }

    private static long laneOf(int destination, MessageRef message) {
        return (long) destination << 4 | message.priority();
    }

    /** Returns the number of messages that were dropped as duplicates. */
    private int write(long transactionId, long logId, Long namedBy, Settling settling, Messages messages) {
        int duplicates;
        try {
            if (namedBy != null) {
                room.writer.appendFor(client, namedBy, new TransactionNamed(logId, namedBy, transactionId));
            }
            messages.forEach((number, message) -> room.writer.stage(client, logId, number, message));
            duplicates = room.writer.dropDuplicates(logId);
            settling.commit(logId);
        } catch (StoreException e) {
            // without a commit entry the staged messages mean nothing
            if (e.error().isPassing()) room.owed.add(() -> journal.append(new TransactionRolledBack(logId)));
            throw e;
        }
        room.writer.committed();
        long[] lastLane = {-1}; // one reservation covers all that the commit has put there
        messages.forEach((number, message) -> {
            long lane = laneOf(number, message);
            if (lane == lastLane[0] || message.deliveryTimeMillis() != 0) return;
            lastLane[0] = lane;
            Destination destination = state.destination(number);
            if (destination != null) room.writer.reserveDelivery(destination, message.priority());
        });
        return duplicates;
    }

    /** Tells what became of a transaction. One that is not committed never will be. */
    public void outcome(int requestId, long producerId, long transactionId, long sentSince, Executor replies) {
        Remembered memory = state.duplicates().remembersTransaction(producerId, transactionId, sentSince);
        if (memory == Remembered.NOT_STORED) {
            room.writer.appendFor(client, producerId, new TransactionsFenced(producerId, transactionId));
        }
        Answer answer = switch (memory) {
            case STORED -> Answer.Fact.COMMITTED;
            case NOT_STORED -> Answer.Fact.NOT_COMMITTED;
            case FORGOTTEN -> Answer.Fact.FORGOTTEN;
        };
        cycle.whenCommitted(output, () -> replies.execute(() -> output.answered(requestId, answer)));
        cycle.schedule();
    }

    /** Forgets staged messages. */
    public void rollback(int requestId, long transactionId) {
        rollBack(transactionId);
        output.answered(requestId, Answer.DONE);
    }

    private void rollBack(long transactionId) {
        OpenTransaction transaction = open.get(transactionId);
        if (transaction == null || transaction.isBranch()) return; // a branch is ended by its own requests
        open.remove(transactionId);
        if (transaction.givenUpBecause() != null) return;
        room.forgetStaged(transaction);
        cycle.schedule();
    }

    /** Whether the log is kept for a transaction of this session; a branch is looked after by {@link Branches}. */
    public boolean keepsLog(OpenTransaction transaction) {
        return !transaction.isBranch() && !transaction.isEmpty() && transaction.givenUpBecause() == null;
    }

    /** Forgets what a transaction of this session has staged, though its client goes on with it: that is refused then. */
    public void giveUp(OpenTransaction transaction, String because) {
        room.forgetStaged(transaction);
        transaction.giveUp(because);
        cycle.schedule();
    }

    /** The session is over. Its branches have ended before. */
    public void ended() {
        for (OpenTransaction transaction : open.values()) {
            if (!transaction.isBranch() && transaction.givenUpBecause() == null) room.forgetStaged(transaction);
        }
        open.clear();
    }

    // ---- branches

    /** Collects what the session's consumers hold of some deliveries. */
    Settling collect(Deliveries acknowledged) {
        return settlements.collect(acknowledged);
    }

    void excuse(Deliveries received) {
        settlements.excuse(received);
    }

    /** Moves some deliveries from the session's consumers to a branch, and returns where those messages are from. */
    List<BranchSource> handOver(
            Deliveries acknowledged, Settling collected, BranchHoldings holdings, BooleanSupplier isUndecided) {
        Map<Consumer, Integer> heldBefore = new HashMap<>(2);
        for (int group = 0; group < acknowledged.groups(); group++) {
            Consumer consumer = consumers.find(acknowledged.consumerId(group));
            if (consumer != null) heldBefore.put(consumer, consumer.heldMessages());
        }
        settlements.passToBranch(acknowledged, isUndecided);
        holdings.takeOver(collected);
        List<BranchSource> sources = new ArrayList<>(1);
        heldBefore.forEach((consumer, held) -> {
            Destination from = consumer.feed().subscription().destination();
            if (consumer.heldMessages() < held) sources.add(new BranchSource(from, destinations.guard()));
        });
        return sources;
    }

    /** Reserves memory for another piece of work for a branch. Returns the refusal; null for none. */
    Answer.Refused tryReserveWork() {
        return destinations.guard().tryReserve(OpenObject.BRANCH_WORK, open.size() + 1);
    }

    boolean isOpen(long transactionId) {
        return open.containsKey(transactionId);
    }

    /** What is staged under this number from now on belongs to a branch. */
    void workFor(long transactionId, OpenTransaction branch) {
        open.put(transactionId, branch);
    }

    void forget(OpenTransaction branch) {
        open.values().removeIf(transaction -> transaction == branch);
    }
}
