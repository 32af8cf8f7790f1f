package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.larchmq.broker.journal.DeduplicationEntry;
import org.larchmq.broker.journal.DestinationFingerprint;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.journal.HalfEntry.Decision;
import org.larchmq.broker.journal.HalfEntry.HalfChecked;
import org.larchmq.broker.journal.HalfEntry.HalfDecided;
import org.larchmq.broker.journal.HalfEntry.HalfPlace;
import org.larchmq.broker.journal.HalfEntry.HalfStored;
import org.larchmq.broker.journal.HalfOrder;
import org.larchmq.broker.journal.HalfTerms;
import org.larchmq.broker.journal.TimerChange;
import org.larchmq.message.MessageRef;
import org.larchmq.store.catalog.CatalogKey;

/**
 * Half messages that nobody has decided, and how the last ones were decided. A message that is here has no place in a queue,
 * and is moved like others when the log behind it is to go: a hundred bytes of memory each, outside the Java heap but for
 * eight of them. Shard thread only.
 *
 * <pre>
 * | entry        | a half that waits               | one that is decided      | one that is not known          |
 * | HALF_STORED  | its message is in another place | -                        | waits (copied or new)          |
 * | HALF_CHECKED | is asked about later            | -                        | -                              |
 * | HALF_DECIDED | its messages go where it says   | - (never written)        | the decision is remembered     |
 * | HALF_DEFERRED| is committed, and waits its turn| -                        | -                              |
 * </pre>
 */
public final class HalfMessages implements StatePart {
    private static final int MOST_OWNERS = 1000;

    private final Topology topology;
    private final Publisher publisher;
    private final LargeMessages large;
    private final OrderedHalves ordered = new OrderedHalves();
    private final HalfRows rows = new HalfRows();
    private final IdHash hash = new IdHash();
    private final SlotIndex byId = new SlotIndex();
    private final RememberedIds decided;
    private final Map<Integer, Integer> byDestination = new HashMap<>();
    private final Map<Integer, Integer> delayedByDestination = new HashMap<>();
    private int delayed;
    private final Map<Owner, Long> owners = new HashMap<>();
    private final NumberHeap byCheck = new NumberHeap() { // slots of first messages
                @Override
                boolean isBefore(int a, int b) {
                    return rows.checkAtMillis(a) < rows.checkAtMillis(b);
                }
            };

    private record Owner(String group, String user) {}

    HalfMessages(Topology topology, Publisher publisher, Outcomes outcomes, LargeMessages large) {
        this.topology = topology;
        this.large = large;
        this.publisher = publisher;
        this.decided = outcomes.decided;
    }

    /**
     * One half that waits for its decision. Its messages have the numbers from {@code sequence} on.
     *
     * @param owner  hash of group and user: see {@link org.larchmq.broker.journal.HalfTerms#owner}
     * @param sender number of the session that sent it; 0 when that is not open any more since the start
     */
    public record Half(
            long producerId,
            long sequence,
            int count,
            int checks,
            long preparedAtMillis,
            long checkAtMillis,
            long owner,
            int sender) {}

    /** Where a message of a half is. */
    public record StoredHalf(
            long producerId, long sequence, long physicalOffset, int entryBytes, int checks, long checkAtMillis) {}

    // ---- looking

    /** What stands for a group and a user: {@link HalfTerms#owner}, which takes long, remembered for those who ask often. */
    public long owner(String group, String user) {
        Owner name = new Owner(group, user);
        Long known = owners.get(name);
        if (known != null) return known;
        if (owners.size() >= MOST_OWNERS) owners.clear();
        long owner = HalfTerms.owner(group, user);
        owners.put(name, owner);
        return owner;
    }

    /** Those that are published in the order of their prepares. */
    public OrderedHalves ordered() {
        return ordered;
    }

    /** Halves that wait. */
    public int size() {
        return byCheck.size();
    }

    /** Messages of all halves that wait. */
    public int messageCount() {
        return rows.size();
    }

    /** The half with the id of its first message; null when it does not wait. */
    public Half find(long producerId, long sequence) {
        int slot = slotOf(producerId, sequence);
        if (slot == SlotIndex.NONE) return null;
        HalfMessage first = rows.get(slot);
        return first.index() == 0 ? half(first) : null;
    }

    /** @param first the first message that is there */
    private static Half half(HalfMessage first) {
        return new Half(
                first.producerId(),
                first.sequence() - first.index(),
                first.count(),
                first.checks(),
                first.preparedAtMillis(),
                first.checkAtMillis(),
                first.owner(),
                first.sender());
    }

    private int slotOf(long producerId, long sequence) {
        int slot = byId.first(hash.of(producerId, sequence));
        while (slot != SlotIndex.NONE && !rows.isIt(slot, producerId, sequence)) slot = byId.after(slot);
        return slot;
    }

    /** Finds a message of a half. Another half may have its number, if this one was cut off. */
    private int slotOf(long producerId, long firstSequence, int index) {
        int slot = slotOf(producerId, firstSequence + index);
        return slot != SlotIndex.NONE && rows.get(slot).index() == index ? slot : SlotIndex.NONE;
    }

    /** Whether all messages of a half are there: a crash may have cut it off, or a repair may have discarded some. */
    public boolean isWhole(Half half) {
        for (int i = 0; i < half.count; i++) {
            if (slotOf(half.producerId, half.sequence, i) == SlotIndex.NONE) return false;
        }
        return true;
    }

    /** The halves that are not whole, including those that {@link #find} misses because they lack their first message. */
    public List<Half> incomplete() {
        List<Half> found = new ArrayList<>();
        forEach(message -> {
            if (message.count() == 1 || !isFirstPresent(message)) return;
            Half half = half(message);
            if (!isWhole(half)) found.add(half);
        });
        return found;
    }

    private boolean isFirstPresent(HalfMessage message) {
        long firstSequence = message.sequence() - message.index();
        for (int i = message.index() - 1; i >= 0; i--) {
            if (slotOf(message.producerId(), firstSequence, i) != SlotIndex.NONE) return false;
        }
        return true;
    }

    /** Whether one of so many numbers, from an id on, belongs to a message of another half. */
    public boolean areTaken(long producerId, long sequence, int count) {
        for (int i = 0; i < count; i++) {
            int slot = slotOf(producerId, sequence + i);
            if (slot == SlotIndex.NONE) continue;
            HalfMessage message = rows.get(slot);
            if (message.index() != i || message.count() != count) return true;
        }
        return false;
    }

    /** The decision of a half that is committed, and waits for earlier ones; null for an undecided one. */
    public Decision deferredCommit(Half half) {
        HalfOrder.Commit commit = ordered.commitOf(OrderedHalves.Id.of(half));
        return commit == null
                ? null
                : new Decision(half.owner(), HalfEntry.HalfOutcome.COMMITTED, commit.by(), commit.atMillis());
    }

    /** Adds to the stored terms of a pending message what has happened to its half since. */
    public HalfTerms currentTerms(StoredHalf message, HalfTerms stored) {
        HalfMessage now = rows.get(slotOf(message.producerId, message.sequence));
        HalfTerms checked = stored.checked(now.checks(), now.checkAtMillis());
        if (stored.order() == null) return checked;
        var half = new OrderedHalves.Id(message.producerId, message.sequence - stored.index());
        return checked.with(stored.order().with(ordered.commitOf(half)));
    }

    /** How a half was decided; null when it was not, or so long ago that nobody remembers. */
    public Decision decision(long producerId, long sequence) {
        ByteBuffer found = decided.find(producerId, sequence);
        if (found == null) return null;
        long owner = found.getLong();
        long how = found.getLong();
        return Decision.of(owner, (int) (how >>> 8), (int) (how & 0xFF), found.getLong());
    }

    /** The next half that somebody is to be asked about by now; null when there is none. */
    public Half due(long nowMillis) {
        if (byCheck.size() == 0 || rows.checkAtMillis(byCheck.first()) > nowMillis) return null;
        return half(rows.get(byCheck.first()));
    }

    /** At most so many halves from a position on. Their order holds until a half is stored, checked or decided. */
    public List<Half> some(int from, int most) {
        List<Half> some = new ArrayList<>();
        for (int at = from; at < byCheck.size() && some.size() < most; at++) some.add(half(rows.get(byCheck.at(at))));
        return some;
    }

    /** When the next half is due, ms since 1970; {@link Long#MAX_VALUE} for never. */
    public long nextDueMillis() {
        return byCheck.size() == 0 ? Long.MAX_VALUE : rows.checkAtMillis(byCheck.first());
    }

    /** The messages of a half that are there, in their order. */
    public List<StoredHalf> messagesOf(Half half) {
        List<StoredHalf> found = new ArrayList<>(half.count);
        for (int i = 0; i < half.count; i++) {
            int slot = slotOf(half.producerId, half.sequence, i);
            if (slot != SlotIndex.NONE) found.add(stored(rows.get(slot)));
        }
        return found;
    }

    /** Whether a message of a whole half has a deduplication id. */
    public boolean hasIds(Half half) {
        for (int i = 0; i < half.count; i++)
            if (rows.get(slotOf(half.producerId, half.sequence + i)).hasId()) return true;
        return false;
    }

    /** Visits the messages of the half that begins with an id. */
    public void forEach(long producerId, long sequence, UndecidedVisitor visitor) {
        for (int index = 0; ; index++) {
            int slot = slotOf(producerId, sequence, index);
            if (slot == SlotIndex.NONE) return;
            HalfMessage message = rows.get(slot);
            visitor.message(
                    message.destinationId(),
                    message.physicalOffset(),
                    message.entryBytes(),
                    message.deliverAtMillis() != 0);
        }
    }

    private static StoredHalf stored(HalfMessage message) {
        return new StoredHalf(
                message.producerId(),
                message.sequence(),
                message.physicalOffset(),
                message.entryBytes(),
                message.checks(),
                message.checkAtMillis());
    }

    /** Says which queue a message goes to, when not to where it was sent. */
    public interface Elsewhere {
        int destinationOf(int destinationId);
    }

    /** Where the messages of a half go when it is decided now. */
    public List<HalfPlace> placesOf(Half half, Elsewhere elsewhere) {
        return placesOf(half, elsewhere, Set.of());
    }

    /** @param duplicates the physicalOffsets of messages that go nowhere */
    public List<HalfPlace> placesOf(Half half, Elsewhere elsewhere, Set<Long> duplicates) {
        OffsetPlan plan = publisher.planOffsets();
        List<HalfPlace> places = new ArrayList<>(half.count);
        for (int i = 0; i < half.count; i++) {
            int slot = slotOf(half.producerId, half.sequence, i);
            if (slot == SlotIndex.NONE) { // discarded by a repair; the places are matched to the messages by index
                places.add(new HalfPlace(DeduplicationEntry.NOWHERE, 0, 0, 0, 0, 0));
                continue;
            }
            HalfMessage message = rows.get(slot);
            int to = duplicates.contains(message.physicalOffset())
                    ? DeduplicationEntry.NOWHERE
                    : elsewhere.destinationOf(message.destinationId());
            boolean isDelayed = to == message.destinationId() && message.deliverAtMillis() != 0;
            long place = isDelayed ? HalfEntry.NEW : plan.next(to, message.priority());
            places.add(new HalfPlace(
                    to, message.priority(), place, message.physicalOffset(), message.entryBytes(), message.tagHash()));
        }
        for (int i = 0; i < half.count; i++) if (places.get(i).isInQueue()) addPatterns(places.get(i), plan, places);
        return places;
    }

    /** Adds a message's offsets in the matching wildcard patterns. */
    private static void addPatterns(HalfPlace inTopic, OffsetPlan plan, List<HalfPlace> places) {
        int priority = inTopic.priority();
        for (Destination pattern : plan.patternsOf(inTopic.destinationId())) {
            long offset = plan.next(pattern.id(), priority);
            places.add(new HalfPlace(
                    pattern.id(), priority, offset, inTopic.physicalOffset(), inTopic.entryBytes(), inTopic.tagHash()));
        }
    }

    /** Messages of halves that wait for one destination. */
    public int messagesFor(int destinationId) {
        return byDestination.getOrDefault(destinationId, 0);
    }

    /** Messages of halves that go into the schedule when they are committed. */
    public int delayedMessages() {
        return delayed;
    }

    /** The part of {@link #delayedMessages} that is for one destination. */
    public int delayedMessagesFor(int destinationId) {
        return delayedByDestination.getOrDefault(destinationId, 0);
    }

    /** Whether a half has a message for a destination. */
    public boolean haveMessagesFor(int destinationId) {
        return byDestination.containsKey(destinationId);
    }

    /**
     * Some messages before a place in the log, at most so many.
     *
     * @return an empty list when more have to be looked at in the next step, null when there are none
     */
    public List<StoredHalf> before(long physicalOffset, int most) {
        List<HalfMessage> found = rows.before(physicalOffset, most);
        return found == null ? null : found.stream().map(HalfMessages::stored).toList();
    }

    /** Whether a message still waits where it was. */
    public boolean contains(StoredHalf message) {
        int slot = slotOf(message.producerId, message.sequence);
        return slot != SlotIndex.NONE && rows.physicalOffset(slot) == message.physicalOffset;
    }

    /** Shows all messages; not for millions of them at once. */
    void forEach(Consumer<HalfMessage> each) {
        for (int block = 0; block < rows.blocks(); block++) rows.forEach(block, slot -> each.accept(rows.get(slot)));
    }

    /** Shows some messages to a count. Returns what to go on with, or -1. */
    int count(int from, SpaceCount count) {
        int next = from;
        int left = HalfRows.ROWS;
        while (left > 0 && next < rows.blocks()) left -= 1 + rows.count(next++, count);
        return next < rows.blocks() ? next : -1;
    }

    // ---- soft: what no entry says

    /** A session has sent a half, and may be about to decide it. */
    public void sentBy(Half half, int session) {
        rows.sentBy(slotOf(half.producerId, half.sequence), session);
    }

    /** Nobody can be asked about a half now. */
    public void lookAgain(Half half, long atMillis) {
        checkAt(slotOf(half.producerId, half.sequence), atMillis, half.checks);
    }

    private void checkAt(int slot, long atMillis, int checks) {
        byCheck.remove(slot);
        rows.checkAt(slot, atMillis, checks);
        byCheck.add(slot);
    }

    // ---- changes

    void apply(long physicalOffset, int entryBytes, HalfEntry entry) {
        if (entry instanceof HalfStored stored) store(physicalOffset, entryBytes, stored);
        else if (entry instanceof HalfDecided decision) decide(physicalOffset, decision);
        else if (entry instanceof HalfEntry.HalfDeferred deferred)
            ordered.commit(new OrderedHalves.Id(deferred.producerId(), deferred.sequence()), deferred.commit());
        else if (entry instanceof HalfChecked checked) {
            int slot = slotOf(checked.producerId(), checked.sequence());
            if (slot != SlotIndex.NONE) checkAt(slot, checked.checkAtMillis(), checked.checks());
        } else throw ShardState.noRule(entry);
    }

    private void store(long physicalOffset, int entryBytes, HalfStored stored) {
        MessageRef content = stored.message();
        if (content.isLarge()) large.stored(physicalOffset, content.buffer(), content.at());
        topology.standInIfLost(stored.destinationId(), null);
        ordered.add(stored);
        int slot = slotOf(stored.message().producerId(), stored.message().sequence());
        if (slot != SlotIndex.NONE && stored.formerOffset() != HalfEntry.NEW) {
            rows.moved(slot, physicalOffset, entryBytes);
            return;
        }
        remove(slot); // a half that was cut off is sent again, perhaps with other messages
        long owner = owner(stored.half().group(), stored.half().user());
        add(rows.add(HalfMessage.of(stored, owner, physicalOffset, entryBytes)));
    }

    private void add(int slot) {
        HalfMessage message = rows.get(slot);
        byId.add(slot, hash.of(message.producerId(), message.sequence()));
        if (message.index() == 0) byCheck.add(slot);
        tally(message, 1);
    }

    private void tally(HalfMessage message, int more) {
        byDestination.merge(message.destinationId(), more, HalfMessages::sumOrNone);
        if (message.deliverAtMillis() == 0) return;
        delayed += more;
        delayedByDestination.merge(message.destinationId(), more, HalfMessages::sumOrNone);
    }

    private static Integer sumOrNone(int before, int more) {
        return before + more == 0 ? null : before + more;
    }

    private void decide(long physicalOffset, HalfDecided half) {
        Decision decision = half.decision();
        int count = half.places().size();
        ordered.remove(new OrderedHalves.Id(half.producerId(), half.sequence()));
        Map<Integer, TimerChange> timers = new HashMap<>();
        for (HalfEntry.HalfTimer timer : half.timers()) timers.put(timer.index(), timer.change());
        int slot = slotOf(half.producerId(), half.sequence());
        if (slot != SlotIndex.NONE) count = Math.max(count, rows.get(slot).count());
        // its first message is in a deleted segment, and a rollback does not say how many follow
        if (count == 0 && messageCount() > size()) count = HalfTerms.MOST_MESSAGES;
        for (int i = 0; i < count; i++) {
            // not there when the log is read from a segment behind the message: then it is settled, or copied further
            // on
            HalfMessage message = remove(slotOf(half.producerId(), half.sequence(), i));
            if (i >= half.places().size()) continue;
            HalfPlace place = half.places().get(i);
            if (place.isInQueue()) publisher.publish(NewMessage.of(place), place.queueOffset(), null);
            else if (message != null) publisher.publish(message.delayed(timers.get(i)), Queues.NEXT, null);
            else if (timers.containsKey(i))
                publisher.removeTimers(place.destinationId(), timers.get(i).key());
        }
        for (DestinationFingerprint id : half.ids()) publisher.remember(id.destinationId(), id.fingerprint());
        long how = (long) decision.outcome().ordinal() << 8 | decision.by().ordinal();
        decided.add(physicalOffset, half.producerId(), half.sequence(), decision.owner(), how, decision.atMillis());
    }

    /** Null when it is not there. */
    private HalfMessage remove(int slot) {
        if (slot == SlotIndex.NONE) return null;
        HalfMessage message = rows.get(slot);
        byId.remove(slot);
        if (message.index() == 0) byCheck.remove(slot);
        tally(message, -1);
        rows.remove(slot);
        return message;
    }

    // ---- records

    @Override
    public Set<String> sections() {
        return Set.of(HalfRows.SECTION);
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        rows.checkpoint(into);
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        records.forEach((key, record) -> rows.restore((int) key.id(), record, this::add));
    }

    @Override
    public long oldestNeeded(long forOthers) {
        return Math.min(forOthers, rows.oldestPhysicalOffset());
    }
}
