package org.larchmq.protocol.routing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.Deliveries;

/**
 * Merges the partitions of a queue or subscription into one sequence of deliveries.
 *
 * <p>Each partition gets an equal share of the credit, rounded up, because any of them may have the next message. What arrives
 * beyond the client's credit is the <em>surplus</em>. It is delivered first when there is credit again, and requeued if there is
 * none for a while, so that a busy worker does not keep messages from idle ones.
 */
@NullMarked
final class RoutedConsumer implements Attachments.Listener {
    private static final long SURPLUS_MILLIS = 100;
    private static final long PROGRESS_MILLIS = 200;

    /** Where an unsettled delivery is from. */
    record Origin(Partition partition, long sequence) {}

    private record Surplus(Partition partition, ShardDelivery delivery) {}

    private final RouterHost host;
    private final int id;
    private final boolean isTracked;
    private final Attachments attachments;
    private final Runnable attachmentsChanged;
    private final Predicate<ShardLink> isUnsynced;
    private final Map<Long, Origin> unsettled = new HashMap<>();
    private final ArrayDeque<Surplus> surplus = new ArrayDeque<>(0);
    private long creditMessages;
    private long creditBytes;
    private long lastSequence;
    private boolean isDraining;

    /** Nothing is passed on until the current drain has requeued the surplus. */
    private boolean isRewinding;

    private boolean isGrantScheduled;
    private boolean isSurplusWatched;
    private boolean isProgressScheduled;

    /** The client's drain, while the surplus is being requeued. */
    private @Nullable Runnable deferredDrain;

    /** A shard that may have lost acknowledgements of this consumer; null if there is none. */
    private @Nullable String unconfirmedShard;

    RoutedConsumer(
            ShardLinks links,
            ConsumerRequest request,
            Predicate<ShardLink> isUnsynced,
            Runnable attachmentsChanged,
            Consumer<Answer> opened) {
        this.host = links.host();
        this.id = request.consumerId();
        this.isTracked = request.handling() != ConsumerRequest.Handling.UNTRACKED;
        this.attachmentsChanged = attachmentsChanged;
        this.isUnsynced = isUnsynced;
        this.creditMessages = request.credit().messages();
        this.creditBytes = request.credit().bytes();
        this.attachments = new Attachments(links, request, this, opened);
    }

    Attachments attachments() {
        return attachments;
    }

    /** By the client's delivery sequence. The caller removes what it settles. */
    Map<Long, Origin> unsettled() {
        return unsettled;
    }

    /** Tells all shards of a settlement, or one whose messages wait in the client's prefetch would time the consumer out. */
    void reportProgress() {
        if (isProgressScheduled || attachments.partitions().size() < 2) return;
        isProgressScheduled = true;
        host.schedule(
                () -> {
                    isProgressScheduled = false;
                    if (unsettled.isEmpty()) return;
                    for (Partition partition : attachments.partitions())
                        partition.link.call(broker -> broker.seen(partition.id, 0));
                },
                PROGRESS_MILLIS);
    }

    // ---- credit

    void credit(int messages, int bytes) {
        creditMessages += messages;
        creditBytes += bytes;
        while (creditMessages > 0 && !isRewinding && !surplus.isEmpty()) {
            Surplus next = surplus.remove();
            host.countBuffered(-next.delivery.message().size());
            passOn(next.partition, next.delivery);
        }
        grant();
    }

    private void grant() {
        int count = attachments.partitions().size();
        if (isDraining || count == 0 || creditMessages <= 0 || creditBytes <= 0 || !attachments.isOpen()) return;
        for (Partition partition : attachments.partitions())
            partition.grantUpTo((creditMessages + count - 1) / count, (creditBytes + count - 1) / count);
    }

    void applicationWaits() {
        for (Partition partition : attachments.partitions())
            partition.link.call(broker -> broker.applicationWaits(partition.id));
    }

    void drain(boolean takesCreditBack, Consumer<Answer> done) {
        if (isDraining) {
            deferredDrain = () -> drain(takesCreditBack, done);
            return;
        }
        grant();
        drainPartitions(takesCreditBack, answer -> {
            if (takesCreditBack) {
                creditMessages = 0;
                creditBytes = 0;
            }
            done.accept(answer);
        });
    }

    private void drainPartitions(boolean takesCreditBack, Consumer<Answer> done) {
        isDraining = true;
        boolean asksAll = attachments.isComplete();
        Answers.gather(attachments.partitions(), (each, then) -> each.drain(takesCreditBack, then), answers -> {
            boolean isAtEnd = asksAll
                    && surplus.isEmpty()
                    && answers.stream().allMatch(Answer.Fact.END_OF_QUEUE::equals)
                    && attachments.isComplete();
            isDraining = false;
            isRewinding = false;
            // only now, or a delivery in flight would overtake the requeued ones
            if (takesCreditBack && isTracked) attachments.partitions().forEach(this::requeueSurplus);
            done.accept(isAtEnd ? Answer.Fact.END_OF_QUEUE : Answer.DONE);
            grant();
            Runnable next = deferredDrain;
            deferredDrain = null;
            if (next != null) next.run();
        });
    }

    // ---- deliveries

    @Override
    public void deliver(Partition from, ShardDelivery delivery) {
        if (creditMessages <= 0 || isRewinding) {
            surplus.add(new Surplus(from, delivery.copy()));
            host.countBuffered(delivery.message().size());
            watchSurplus();
            return;
        }
        passOn(from, delivery);
        if (attachments.partitions().size() == 1 || isGrantScheduled) return;
        isGrantScheduled = true;
        host.later(() -> {
            isGrantScheduled = false;
            grant();
        });
    }

    private void passOn(Partition from, ShardDelivery delivery) {
        creditMessages--;
        creditBytes -= delivery.creditBytes();
        unsettled.put(++lastSequence, new Origin(from, delivery.sequence()));
        delivery.passOn(host, id, lastSequence);
    }

    private void watchSurplus() {
        if (isSurplusWatched || !isTracked) return;
        isSurplusWatched = true;
        long sequenceBefore = lastSequence;
        host.schedule(
                () -> {
                    isSurplusWatched = false;
                    if (surplus.isEmpty()) return;
                    if (isDraining || lastSequence != sequenceBefore) watchSurplus();
                    else drainPartitions(true, answer -> {});
                },
                SURPLUS_MILLIS);
    }

    /** A client without credit expects what it requeues to come first, so the surplus must go back as well. */
    void beforeRequeue() {
        if (creditMessages > 0 || !isTracked) return;
        if (surplus.isEmpty() && attachments.partitions().stream().noneMatch(Partition::hasCredit)) return;
        isRewinding = true;
        if (!isDraining) drainPartitions(true, answer -> {});
    }

    private void requeueSurplus(Partition partition) {
        List<Long> sequences = dropSurplus(partition);
        if (sequences.isEmpty()) return;
        Deliveries unseen = new Deliveries().of(partition.id, 0).add(sequences.get(0), sequences.size());
        partition.link.call(broker -> broker.giveBack(0, unseen, BrokerSession.GivenBack.UNSEEN));
    }

    /** Returns the shard's sequences of the dropped deliveries, which are its last ones. */
    private List<Long> dropSurplus(Partition partition) {
        List<Long> sequences = new ArrayList<>();
        surplus.removeIf(each -> {
            if (each.partition != partition) return false;
            each.delivery.discard();
            host.countBuffered(-each.delivery.message().size());
            return sequences.add(each.delivery.sequence());
        });
        return sequences;
    }

    // ---- attachments

    @Override
    public void attached() {
        grant();
        attachmentsChanged.run();
    }

    @Override
    public void detach(Partition partition) {
        close(partition, Long.MAX_VALUE, answer -> grant());
    }

    @Override
    public void ended(Answer.Refused why) {
        host.consumerEnded(id, why.code(), why.why());
    }

    @Override
    public boolean isResumable() {
        return attachments.isResumable();
    }

    @Override
    public void lost(Partition partition) {
        if (partition.hasDelivered() && isUnsynced.test(partition.link)) unconfirmedShard = partition.link.shard();
        attachments.lost(partition);
    }

    /** Always closes the consumer, but answers with a refusal if an acknowledgement may be lost. */
    void close(long lastSeen, Consumer<Answer> done) {
        String shard = unconfirmedShard;
        Answers.all(
                attachments.close(),
                (partition, then) -> close(partition, lastSeen, then),
                answer -> done.accept(shard == null ? answer : RoutingSession.acknowledgementsInDoubt(shard)));
    }

    private void close(Partition partition, long lastSeen, Consumer<Answer> done) {
        List<Long> unseen = dropSurplus(partition);
        unsettled
                .entrySet()
                .removeIf(each -> each.getKey() > lastSeen
                        && each.getValue().partition == partition
                        && unseen.add(each.getValue().sequence));
        // a shard that is still being dialled has nothing to confirm
        boolean isAwaited = partition.link.isOpen();
        partition.close(unseen.isEmpty() ? Long.MAX_VALUE : Collections.min(unseen), isAwaited ? done : answer -> {});
        if (!isAwaited) done.accept(Answer.DONE);
    }

    /** The client has never seen the surplus, so it goes back without a redelivery flag. */
    void sessionEnded() {
        attachments.partitions().forEach(this::requeueSurplus);
    }
}
