package org.larchmq.broker.deadletter;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.larchmq.broker.commit.NoRoom;
import org.larchmq.broker.journal.Detour;
import org.larchmq.broker.journal.FanOut;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.ForwardEntry.MessageForwarded;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.MemoryQueue;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.trace.Tracer;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageParts;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.RelayedDeadLetter;
import org.larchmq.message.StoredPriority;
import org.larchmq.message.Trail;
import org.larchmq.routing.GroupTopicNames;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.queue.Row;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes messages out of where they wait and puts them into another queue. One entry says both and has a copy of the message,
 * so that a message is always in one of the two, and its trail goes where it goes. Shard thread only.
 *
 * <p>Throws what {@link Journal#append} throws: then nothing has changed.
 */
public final class Forwarder {
    private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

    /** Stands for the origin of a dead letter that records only the id of a deleted destination. */
    private static final String UNKNOWN_ORIGIN = "(deleted)";

    private final ShardState state;
    private final Journal journal;
    private final CommitLog log;
    private final Tracer tracer;
    private final PriorityMarker priorities;
    private final LongSupplier clockMillis;
    private final MessageParts parts = new MessageParts();
    private final Row row = new Row();
    private Consumer<Trail> missingOrigin = trail -> {};
    private Predicate<Destination> needsFailureTime = origin -> false;

    /** Rejects, with a {@link ProtocolException}, a message that would make a subscription discard messages. */
    public interface CapacityCheck {
        void require(Subscription subscription, MessageRef message);
    }

    /** Rejects, with a {@link ProtocolException}, a message that belongs on another shard. */
    public interface PlacementCheck {
        /** Checks a dead letter whose origin does not exist on this shard. */
        void requireOrigin(Trail trail);

        /** @param name the name that routes sends to the target, which for a wildcard is that of the message's topic */
        void requireGroup(Destination target, String name, MessageRef message);
    }

    /** Marks whether the priority of a message counts in the destination that it enters. */
    public interface PriorityMarker {
        void apply(Destination holder, Trail trail, MessageRef message);
    }

    /** Where a message goes. @param onlyFor id of the topic's subscription that it is for; 0 for all */
    private record Target(Destination holder, int onlyFor, long dueMillis) {
        Target(Destination holder, int onlyFor) {
            this(holder, onlyFor, 0);
        }
    }

    /** @param clockMillis ms since 1970 */
    public Forwarder(
            ShardState state,
            Journal journal,
            CommitLog log,
            Tracer tracer,
            PriorityMarker priorities,
            LongSupplier clockMillis) {
        this.priorities = priorities;
        this.tracer = tracer;
        this.state = state;
        this.journal = journal;
        this.log = log;
        this.clockMillis = clockMillis;
    }

    /**
     * Whether a message may be given up now. At the disk's high-water mark its copy takes space that is kept for
     * acknowledgements. A message of the log may use it down to the last quarter: it may keep the oldest segment, or the
     * messages of its key from being consumed. A message in memory may not, since such messages are still taken.
     */
    public boolean hasRoomFor(WaitingMessage message) {
        // it is dropped, which writes nothing
        if (message.inMemory() && message.subscription().destination().kind().isTemporary()) return true;
        return log.acceptsMessages() || !message.inMemory() && log.usableBytes() >= log.reservedBytes() / 4;
    }

    /**
     * Puts a message into a queue for those that were given up. One that is gone is settled.
     *
     * @return false when the message is damaged, and stays where it is
     */
    public boolean giveUp(WaitingMessage message, Destination queue, Failure why) {
        StoredPayload stored;
        try {
            stored = read(message);
        } catch (StoreException e) {
            if (e.error() != StoreError.DAMAGED_ENTRY) throw e;
            LOG.error(
                    "LMQ126 A stored message of {} is corrupt and cannot be moved to {}: {}",
                    message.destination(),
                    queue,
                    e.getMessage());
            return false;
        }
        if (stored == null) {
            settle(message);
            return true;
        }
        boolean hasExpired = why.reason().equals(Failure.EXPIRED);
        Trail known = trailOf(message, stored);
        // a dead letter that expires is only archived: its origin and cause stay those of its failure
        boolean isArchived = hasExpired && known != null && known.isDeadLetter();
        Trail trail = isArchived ? known : trailOfFailure(message, stored, why);
        int givenUpBy = isArchived ? givenUpBy(stored) : failedBy(message, stored);
        forward(message, stored, new Target(queue, 0), givenUpBy, trail);
        trace(
                hasExpired ? TraceEvent.Type.EXPIRED : TraceEvent.Type.DEAD_LETTERED,
                message,
                stored,
                queue,
                hasExpired ? "" : ": " + trail.reason());
        return true;
    }

    /**
     * Copies a retained message into a dead-letter queue, and settles nothing.
     *
     * @param subscription the name that the trail gets; it need not exist
     */
    public void giveUpRetained(
            Destination topic, String subscription, StoredPayload stored, Destination queue, Failure why) {
        Trail trail = trailOfFailure(topic.kind(), topic.name(), subscription, stored, why);
        append(stored, new Target(queue, 0), new Detour(0, Detour.IN_MEMORY, 0, trail));
        if (!tracer.isOn()) return;
        String detail = "to " + address(queue) + ": " + trail.reason();
        tracer.record(TraceEvent.Type.DEAD_LETTERED, topic, stored.message(), detail);
        tracer.record(TraceEvent.Type.STORED, queue, stored.message(), "from " + address(topic));
    }

    private Trail trailOfFailure(WaitingMessage message, StoredPayload stored, Failure why) {
        Destination origin = message.destination();
        boolean isRetry = isRetry(message, stored);
        return trailOfFailure(
                origin.kind(),
                origin.isPattern() || isRetry ? trailOf(message, stored).originName() : origin.name(),
                isRetry
                        ? retriedName(message, stored)
                        : message.subscription().terms().name(),
                stored,
                why);
    }

    private Trail trailOfFailure(
            DestinationKind originKind, String originName, String subscription, StoredPayload stored, Failure why) {
        MessageRef content = stored.message();
        String damage = parts.damage(content.buffer(), content.at(), content.size());
        return new Trail(
                originKind,
                originName,
                subscription,
                damage == null ? why.reason() : damage,
                why.cause(),
                why.attempts(),
                clockMillis.getAsLong(),
                why.consumer(),
                stored.detour() == null ? 0 : stored.detour().trail().redriven());
    }

    /** Whether a message waits for a group in that group's retry topic, as the copy of another topic's message. */
    public static boolean isRetry(WaitingMessage message, StoredPayload stored) {
        if (!message.destination().isRetryTopic() || stored.trail() == null) return false;
        String topic = message.destination().name();
        String reader = GroupTopicNames.groupOf(message.subscription().terms().name(), topic);
        return reader.equals(GroupTopicNames.ownerOf(topic))
                && !topic.equals(stored.trail().originName());
    }

    /** Returns the destination whose settings decide about a failed or expired message: for a retry, its original topic. */
    public Destination rulingDestination(WaitingMessage message) {
        StoredPayload stored = message.destination().isRetryTopic() ? readIfIntact(message) : null;
        Destination origin = stored != null && isRetry(message, stored) ? origin(stored.trail()) : null;
        return origin != null ? origin : message.destination();
    }

    private static String retriedName(WaitingMessage retry, StoredPayload stored) {
        String group = GroupTopicNames.ownerOf(retry.destination().name());
        return GroupTopicNames.subscription(group, stored.trail().originName());
    }

    /** Returns the subscription of a retry's original topic; null if it was deleted. */
    public Subscription retriedFor(WaitingMessage retry, StoredPayload stored) {
        Subscription found = state.findSubscription(true, "", retriedName(retry, stored));
        return found != null && found.destination() == origin(stored.trail()) ? found : null;
    }

    /** The id of the subscription that a redrive is for. */
    private int failedBy(WaitingMessage message, StoredPayload stored) {
        if (!isRetry(message, stored)) return message.subscription().id();
        Subscription origin = retriedFor(message, stored);
        return origin == null ? givenUpBy(stored) : origin.id();
    }

    /**
     * Moves a failed message to a retry topic.
     *
     * @param dueMillis 0 for now
     */
    public void retry(WaitingMessage message, StoredPayload stored, Destination topic, Failure why, long dueMillis) {
        Trail trail = pending(trailOfFailure(message, stored, why), why.attempts());
        forward(message, stored, new Target(topic, 0, dueMillis), failedBy(message, stored), trail);
    }

    /** Moves a retry back to its original topic, for one subscription, whose cursor counts the attempts from then on. */
    public void returnRetry(WaitingMessage retry, StoredPayload stored, Subscription origin) {
        forward(retry, stored, new Target(origin.destination(), origin.id()), origin.id(), pending(stored.trail(), 0));
        trace(TraceEvent.Type.MOVED, retry, stored, origin.destination(), "");
    }

    /** Returns the trail of a failed message that is not a dead letter. */
    private static Trail pending(Trail failed, int attempts) {
        return new Trail(
                failed.originKind(),
                failed.originName(),
                failed.subscription(),
                "",
                failed.cause(),
                attempts,
                failed.atMillis(),
                failed.consumer(),
                failed.redriven());
    }

    /** Copies a dead letter to its group's dead-letter topic, which would not retain a non-persistent copy. */
    public void publishDeadLetter(StoredPayload stored, Destination topic) {
        checkRoom();
        stored.message().makePersistent();
        append(stored, new Target(topic, 0), new Detour(0, Detour.IN_MEMORY, givenUpBy(stored), stored.trail()));
    }

    /** Returns a copy of a message; null if it is gone or corrupt, which delivery and the scrub report. */
    public StoredPayload readIfIntact(WaitingMessage message) {
        try {
            return read(message);
        } catch (StoreException e) {
            if (e.error() != StoreError.DAMAGED_ENTRY) throw e;
            return null;
        }
    }

    /** Settles a message that is given up and goes to no other queue. */
    public void drop(WaitingMessage message) {
        tracer.record(
                TraceEvent.Type.DROPPED,
                message.subscription(),
                message.priority(),
                message.queueOffset(),
                message.inMemory(),
                "a temporary destination has no dead-letter queue");
        if (message.inMemory()) state.settleInMemory(message.subscription(), message.priority(), message.queueOffset());
        else settle(message);
    }

    /**
     * How a message came to where it is; null when it was sent there. Only a half message that nobody could decide, and a
     * dead letter of another broker, get to a queue for dead letters without a detour.
     *
     * @param known  what its entry says; null for nothing
     * @param sentTo id of the destination that it was sent to
     * @param topic the topic's name as recorded for wildcard subscriptions, whose trail names it; null for none
     */
    public Trail trailOf(Trail known, int sentTo, String topic, Destination holder, MessageRef message) {
        if (known == null && sentTo == holder.id() && !holder.isTopic()) return RelayedDeadLetter.trailOf(message);
        if (known == null && holder.isPattern()) {
            // a message that was staged before the pattern existed has no recorded name
            String name = topic != null
                    ? topic
                    : Objects.requireNonNullElse(state.destination(sentTo), holder)
                            .name();
            return Trail.ofMoved(DestinationKind.TOPIC, name);
        }
        if (known != null || sentTo == holder.id()) return known;
        Destination from = state.destination(sentTo);
        if (from == null) return new Trail(DestinationKind.QUEUE, UNKNOWN_ORIGIN, "", Trail.UNDECIDED, "", 0, 0, "", 0);
        return new Trail(from.kind(), from.name(), "", Trail.UNDECIDED, "", 0, 0, "", 0);
    }

    private Trail trailOf(WaitingMessage message, StoredPayload stored) {
        Trail known = stored.detour() == null ? null : stored.detour().trail();
        String topic = stored.fanOut() == null ? null : stored.fanOut().topic();
        return trailOf(known, stored.destinationId(), topic, message.destination(), stored.message());
    }

    /** Whether a message is in its queue as a dead letter. A corrupt message counts as one: it cannot be forwarded. */
    public boolean isDeadLetter(WaitingMessage message) {
        try {
            StoredPayload stored = read(message);
            Trail trail = stored == null ? null : trailOf(message, stored);
            return trail != null && trail.isDeadLetter();
        } catch (StoreException e) {
            if (e.error() != StoreError.DAMAGED_ENTRY) throw e;
            return true;
        }
    }

    private static int givenUpBy(StoredPayload stored) {
        return stored.detour() == null ? 0 : stored.detour().givenUpBy();
    }

    /** Puts a message into another queue as it is; false when it is gone. */
    public boolean move(WaitingMessage message, Destination queue, PlacementCheck placement) {
        StoredPayload stored = read(message);
        if (stored == null) return false;
        checkRoom();
        placement.requireGroup(queue, queue.name(), stored.message());
        forward(message, stored, new Target(queue, 0), givenUpBy(stored), trailAfterMove(message, stored));
        trace(TraceEvent.Type.MOVED, message, stored, queue, "");
        return true;
    }

    /** Puts a copy of a message into another queue, with the same JMSMessageID; false when the message is gone. */
    public boolean copy(WaitingMessage message, Destination queue, PlacementCheck placement) {
        StoredPayload stored = read(message);
        if (stored == null) return false;
        checkRoom();
        placement.requireGroup(queue, queue.name(), stored.message());
        // an entry that names no former place settles nothing
        Detour detour = new Detour(
                message.subscription().id(), Detour.IN_MEMORY, givenUpBy(stored), trailAfterMove(message, stored));
        append(stored, new Target(queue, 0), detour);
        trace(TraceEvent.Type.COPIED, message, stored, queue, "");
        return true;
    }

    /** Moves a message to the end of its topic, for its subscription alone; false when it is gone. */
    public boolean requeueAtEnd(WaitingMessage message) {
        StoredPayload stored = read(message);
        if (stored == null) return false;
        int subscriptionId = message.subscription().id();
        forward(
                message,
                stored,
                new Target(message.destination(), subscriptionId),
                subscriptionId,
                trailAfterMove(message, stored));
        return true;
    }

    private Trail trailAfterMove(WaitingMessage message, StoredPayload stored) {
        Trail before = trailOf(message, stored);
        Destination from = message.destination();
        return before == null ? Trail.ofMoved(from.kind(), from.name()) : before;
    }

    /**
     * Brings a dead letter back to the queue or the subscription that gave it up, for as many attempts as a new message has. A
     * half message that nobody could decide goes to where it was sent.
     *
     * @return false when it is gone
     * @throws ProtocolException INVALID_DESTINATION or SUBSCRIPTION_UNKNOWN when its origin is gone, ILLEGAL_STATE when it was
     *     not given up
     */
    public boolean redrive(WaitingMessage message, CapacityCheck capacity, PlacementCheck placement) {
        StoredPayload stored = read(message);
        if (stored == null) return false;
        checkRoom();
        Trail trail = trailOf(message, stored);
        int givenUpBy = givenUpBy(stored);
        if (lacksOrigin(trail, givenUpBy)) placement.requireOrigin(trail);
        if (givenUpBy == 0 && trail != null && trail.originKind().isTopic() && RelayedDeadLetter.isSourceOf(trail))
            givenUpBy = subscriptionNamedIn(trail).id();
        Target origin = atDeliveryTime(originOf(trail, givenUpBy), stored.message(), trail);
        placement.requireGroup(origin.holder, trail.originName(), stored.message());
        if (origin.onlyFor != 0) capacity.require(state.durableSubscription(origin.onlyFor), stored.message());
        forward(
                message,
                stored,
                origin,
                givenUpBy,
                trail.again(needsFailureTime.test(origin.holder) ? trail.atMillis() : 0));
        Destination traced = origin.holder.isPattern() ? origin(trail) : origin.holder;
        if (traced != null && tracer.isTraced(traced))
            tracer.record(TraceEvent.Type.REDRIVEN, traced, stored.message(), "from " + address(message.destination()));
        else trace(TraceEvent.Type.REDRIVEN, message, stored, origin.holder, "");
        return true;
    }

    /** The dead letter of a subscription is found by that subscription, which for a wildcard need not have the topic here. */
    private boolean lacksOrigin(Trail trail, int givenUpBy) {
        if (trail == null || !trail.isDeadLetter() || trail.originName().equals(UNKNOWN_ORIGIN)) return false;
        return (givenUpBy == 0 || !trail.originKind().isTopic()) && origin(trail) == null;
    }

    private Subscription subscriptionNamedIn(Trail trail) {
        Subscription found = state.findSubscription(true, "", trail.subscription());
        if (found != null && found.destination() == origin(trail)) return found;
        String problem = trail.subscription().isEmpty()
                ? "the other broker has not recorded the subscription; "
                : "its subscription '" + trail.subscription() + "' does not exist here; create it, or ";
        throw new ProtocolException(
                ErrorCode.SUBSCRIPTION_UNKNOWN,
                "the bridged dead letter is from topic '" + trail.originName() + "', and " + problem
                        + "move the message to a queue");
    }

    /** @param origins the destinations in which a redriven message keeps the time of its failure */
    public void keepFailureTimeIn(Predicate<Destination> origins) {
        needsFailureTime = origins;
    }

    /** @param restorer may create the deleted origin of a dead letter that is being redriven */
    public void onMissingOrigin(Consumer<Trail> restorer) {
        missingOrigin = restorer;
    }

    /** A half message may be given up before its delivery time, and then returns to the schedule. */
    private Target atDeliveryTime(Target origin, MessageRef message, Trail trail) {
        if (message.deliveryTimeMillis() <= clockMillis.getAsLong()) return origin;
        if (origin.onlyFor == 0 && trail.reason().equals(Trail.UNDECIDED) && journal.supports(FeatureLevel.V5))
            return new Target(origin.holder, 0, message.deliveryTimeMillis());
        throw new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                "the message is scheduled for " + Instant.ofEpochMilli(message.deliveryTimeMillis())
                        + "; redrive it then, or move it to a queue");
    }

    /** What need not be done now is not done when the disk is nearly full. */
    private void checkRoom() {
        if (log.acceptsMessages()) return;
        throw new ProtocolException(
                ErrorCode.DISK_FULL,
                NoRoom.reason(
                        log,
                        "the disk of the data directory is at its high-water mark, and moving a message writes a"
                                + " copy; free space first"));
    }

    /** @param givenUpBy id of the subscription that gave it up; 0 for none */
    private Target originOf(Trail trail, int givenUpBy) {
        if (trail == null || !trail.isDeadLetter()) {
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE, "the message is not a dead letter, so it has no origin to be redriven to");
        }
        if (trail.originKind().isTopic() && givenUpBy != 0) {
            Subscription subscription = state.durableSubscription(givenUpBy);
            if (subscription != null) return new Target(subscription.destination(), subscription.id());
            throw new ProtocolException(
                    ErrorCode.SUBSCRIPTION_UNKNOWN,
                    "the subscription '" + trail.subscription() + "' of topic '" + trail.originName()
                            + "' that dead-lettered the message no longer exists; move the message to a queue instead");
        }
        if (trail.isDeadLetterOfSubscription()) { // all other subscriptions have had the message
            throw new ProtocolException(
                    ErrorCode.SUBSCRIPTION_UNKNOWN,
                    "the subscription of topic '" + trail.originName()
                            + "' that dead-lettered the message was not durable, or an import could not identify it;"
                            + " move the message to a queue instead");
        }
        if (origin(trail) == null && trail.originName().equals(UNKNOWN_ORIGIN)) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION,
                    "the destination that the message was sent to has been deleted, and its name is no longer known;"
                            + " move the message to a queue instead");
        }
        if (origin(trail) == null) missingOrigin.accept(trail);
        Destination origin = origin(trail);
        if (origin != null) return new Target(origin, 0);
        throw new ProtocolException(
                ErrorCode.INVALID_DESTINATION,
                "the " + (trail.originKind().isTopic() ? "topic" : "queue") + " '" + trail.originName()
                        + "' that the message came from does not exist here; create it with 'larchmq destination create', or move the message to a queue");
    }

    private void forward(WaitingMessage message, StoredPayload stored, Target target, int givenUpBy, Trail trail) {
        Subscription from = message.subscription();
        boolean isLogged = !message.inMemory() && from.isDurable();
        long place = isLogged ? message.queueOffset() : Detour.IN_MEMORY;
        // a retry's delivery time is that of its back-off, and does not follow it out of the retry topic
        if (target.dueMillis != 0 || isRetry(message, stored))
            stored.message().buffer().putLong(stored.message().at() + MessageLayout.DELIVERY_TIME, target.dueMillis);
        StoredPriority.setFormer(stored.message(), message.priority());
        append(stored, target, new Detour(from.id(), place, givenUpBy, trail));
        if (message.inMemory()) state.settleInMemory(from, message.priority(), message.queueOffset());
        else if (!isLogged) state.settleSoft(from, message.priority(), message.queueOffset());
    }

    private void append(StoredPayload stored, Target target, Detour whole) {
        int room = log.maxPayloadBytes() - stored.message().size();
        boolean isOversized = room < 0; // it was stored while segments were larger: a shorter trail does not help
        Detour detour = isOversized || StoredPayload.headBytes(whole) <= room
                ? whole
                : new Detour(
                        whole.subscriptionId(),
                        whole.queueOffset(),
                        whole.givenUpBy(),
                        whole.trail().bare());
        priorities.apply(target.holder, whole.trail(), stored.message());
        int holder = target.holder.id();
        long queueOffset = target.dueMillis != 0
                ? MessageEntry.DELAYED
                : state.nextQueueOffset(holder, stored.message().priority());
        // only an undecided half message goes to all subscriptions of a topic
        FanOut fanOut = target.onlyFor != 0
                ? null
                : target.dueMillis != 0
                        ? state.patterns().deferredFanOut(target.holder)
                        : state.patterns()
                                .fanOut(target.holder, stored.message().priority());
        journal.appendAccepted(new MessageForwarded(
                stored.destinationId(), holder, target.onlyFor, queueOffset, detour, fanOut, stored.message()));
    }

    /** An unclean stop has taken a volatile message out of the log: nobody else may come to its place. */
    private void settle(WaitingMessage message) {
        Subscription from = message.subscription();
        if (message.inMemory()) return;
        if (!from.isDurable()) state.settleSoft(from, message.priority(), message.queueOffset());
        else Settled.appendTo(journal, from.id(), message.priority(), OffsetRanges.of(message.queueOffset()));
    }

    /** A copy, which stays when something is appended to the log; null when the message is gone. */
    private StoredPayload read(WaitingMessage message) {
        if (message.inMemory()) {
            MemoryQueue.Message inMemory = message.lane().inMemory().get(message.queueOffset());
            if (inMemory == null) return null;
            MessageRef content =
                    new MessageRef(inMemory.bytes(), 0, inMemory.bytes().limit());
            FanOut origin = inMemory.topic() == null
                    ? null
                    : new FanOut(inMemory.topic().name(), List.of());
            return new StoredPayload(
                    message.destination().id(),
                    false,
                    0,
                    0,
                    null,
                    origin,
                    null,
                    null,
                    StoredPayload.NOT_MOVED,
                    content);
        }
        message.lane().logged().read(message.queueOffset(), row);
        boolean isLost = message.queueOffset() < message.lane().volatileLostBelow();
        if (isLost && ShardState.isVolatile(row.flags())) return null;
        ByteBuffer payload = log.read(row.physicalOffset(), row.sizeBytes());
        return StoredPayload.of(
                ByteBuffer.allocate(payload.remaining()).put(payload).flip());
    }

    /** Returns the destination that a trail begins at; null if there is no trail, or the destination is deleted. */
    public Destination origin(Trail trail) {
        return trail == null ? null : state.find(trail.originKind().isTopic(), trail.originName());
    }

    private void trace(TraceEvent.Type type, WaitingMessage from, StoredPayload stored, Destination to, String why) {
        if (!tracer.isOn()) return;
        tracer.record(
                type, from.subscription(), origin(trailOf(from, stored)), stored.message(), "to " + address(to) + why);
        tracer.record(TraceEvent.Type.STORED, to, stored.message(), "from " + address(from.destination()));
    }

    private static String address(Destination destination) {
        return Views.address(destination.isTopic(), destination.name());
    }
}
