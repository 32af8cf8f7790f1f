package org.larchmq.broker.topology;

import java.util.List;
import java.util.function.Consumer;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.TopologyEntry.DefaultRetentionEnabled;
import org.larchmq.broker.journal.TopologyEntry.DestinationCreated;
import org.larchmq.broker.journal.TopologyEntry.OnDemandTopicCreated;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.topology.DormantTopics.Lifetime;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.GroupTopicNames;

/** Finds queues and topics by name, and makes those that are missing, within the limits. Shard thread only. */
public final class Destinations {
    private final BrokerSettings settings;
    private final ShardState state;
    private final Journal journal;
    private final ForeignNameGuard names;
    private final OnDemandTopics onDemandTopics;
    private final DormantTopics dormant;
    private Consumer<Destination> whenCreated = destination -> {};

    public Destinations(BrokerSettings settings, ShardState state, Journal journal) {
        this.settings = settings;
        this.state = state;
        this.journal = journal;
        this.onDemandTopics = new OnDemandTopics(state, settings.limits().maxDestinations());
        this.dormant = new DormantTopics(settings, state.deduplicationWindows(), journal);
        this.names = new ForeignNameGuard(settings.destinations(), state);
    }

    BrokerSettings.Limits limits() {
        return settings.limits();
    }

    ForeignNameGuard names() {
        return names;
    }

    boolean supportsSubscriptionQueues() {
        return journal.supports(FeatureLevel.V3);
    }

    /** A replica of release 0.3 could not serve their consumers after a failover. */
    void requireSubscriptionQueues() {
        journal.require(FeatureLevel.V3, "a virtual-topic or fully qualified queue name");
    }

    /**
     * Returns the destination of a name, made when it is missing and may be made.
     *
     * @throws ProtocolException INVALID_DESTINATION or LIMIT_REACHED
     */
    public Destination open(DestinationKind kind, String name) {
        Destination existing = state.find(kind.isTopic(), Names.checkName(name));
        if (existing != null) return existing;
        checkCreatable(kind, name);
        return create(kind, name);
    }

    public boolean createsOnFirstUse() {
        return settings.destinations().createOnFirstUse();
    }

    public DormantTopics dormant() {
        return dormant;
    }

    /** Whether a topic exists for clients, to whom a dormant one is like any other. */
    public boolean hasTopic(String name) {
        return state.find(true, name) != null || dormant.contains(name);
    }

    /**
     * Brings a dormant topic back, whatever the rules for new names say.
     *
     * @throws ProtocolException LIMIT_REACHED
     */
    Destination wake(String name) {
        Lifetime lifetime = dormant.lifetimeOf(name).orElseThrow();
        if (lifetime == Lifetime.ON_DEMAND) onDemandTopics.makeRoom();
        checkCount();
        return openTopic(name, lifetime);
    }

    /** Returns a topic, and wakes or creates a missing one, whatever the limits. */
    Destination openTopic(String name, Lifetime ifNew) {
        return dormant.lifetimeOf(name).orElse(ifNew) == Lifetime.ON_DEMAND
                ? openOnDemandTopic(name)
                : openOwnTopic(name);
    }

    OnDemandTopics onDemandTopics() {
        return onDemandTopics;
    }

    /** Like {@link #checkCreatable}, but ActiveMQ's syntax means nothing, and unused topics may be evicted. */
    public void prepareOnDemandTopic(String name) {
        if (TemporaryDestinations.isReserved(name)) throw noTemporary(name);
        checkCreatesOnFirstUse(DestinationKind.TOPIC, name);
        onDemandTopics.makeRoom();
    }

    /** Returns a topic, and creates a missing one on demand, whatever the limits. */
    Destination openOnDemandTopic(String name) {
        if (state.find(true, name) != null || !journal.supports(FeatureLevel.V3)) return openOwnTopic(name);
        int id = state.nextId();
        journal.append(new OnDemandTopicCreated(id, name));
        Destination topic = state.destination(id);
        onDemandTopics.add(topic);
        whenCreated.accept(topic);
        return topic;
    }

    /** Like {@link #declare}, for a topic that was created on demand on another shard or broker. */
    public void declareOnDemandTopic(String name) {
        if (checkDeclarable(true, name)) openOnDemandTopic(name);
    }

    public void checkCreatable(DestinationKind kind, String name) {
        if (kind.isTemporary() || TemporaryDestinations.isReserved(name)) throw noTemporary(name);
        names.checkNew(kind, name);
        checkCreatesOnFirstUse(kind, name);
        checkCount();
    }

    private void checkCreatesOnFirstUse(DestinationKind kind, String name) {
        if (!createsOnFirstUse() && !(kind.isTopic() && GroupTopicNames.isGroupTopic(name))) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION,
                    "the " + (kind.isTopic() ? "topic '" : "queue '") + name
                            + "' does not exist, and destinations.createOnFirstUse is off");
        }
    }

    public void enableDefaultRetention(Destination topic) {
        if (topic.isGroupTopic()) journal.require(FeatureLevel.V3, "a retry or dead-letter topic");
        TopicQueues.start(journal, topic);
        if (topic.hasDefaultRetention() || topic.kind().isTemporary()) return;
        journal.require(FeatureLevel.V2, "retention");
        journal.append(new DefaultRetentionEnabled(topic.id()));
        whenCreated.accept(topic);
    }

    static ProtocolException noTemporary(String name) {
        return new ProtocolException(
                ErrorCode.INVALID_DESTINATION,
                "the temporary destination '" + name + "' does not exist: it is deleted when its connection closes");
    }

    /**
     * Creates a destination for an administrator, whatever destinations.createOnFirstUse says.
     *
     * @return false when it exists already
     */
    public boolean declare(boolean isTopic, String name) {
        if (!checkDeclarable(isTopic, name)) return false;
        create(isTopic ? DestinationKind.TOPIC : DestinationKind.QUEUE, name);
        return true;
    }

    /** Throws and returns what {@link #declare} would, and changes nothing. */
    public boolean checkDeclarable(boolean isTopic, String name) {
        checkNotReserved(isTopic, name);
        if (state.find(isTopic, Names.checkName(name)) != null) return false;
        if (TemporaryDestinations.isReserved(name)) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION,
                    "'" + name + "' is reserved for temporary destinations; choose another one");
        }
        checkCount();
        return true;
    }

    private Destination create(DestinationKind kind, String name) {
        int id = state.nextId();
        journal.append(new DestinationCreated(id, kind, name));
        whenCreated.accept(state.destination(id));
        return state.destination(id);
    }

    /** @param listener told of each new permanent destination, before its first message, and when its defaults change */
    public void onCreated(Consumer<Destination> listener) {
        whenCreated = listener;
    }

    /** A pattern counts as a permanent destination from its first durable subscription on. */
    public void patternBecameDurable(Destination pattern) {
        whenCreated.accept(pattern);
    }

    /** Returns a queue that the broker itself sends to, made when it is missing, whatever the limits. */
    Destination openOwn(String name) {
        Destination existing = state.find(false, name);
        return existing != null ? existing : create(DestinationKind.QUEUE, name);
    }

    /** Whether a queue exists, or limits.maxDestinations allows another. */
    boolean hasRoomForQueue(String name) {
        return state.find(false, name) != null
                || state.destinations().size() < settings.limits().maxDestinations();
    }

    /** @throws ProtocolException LIMIT_REACHED when there cannot be another one */
    void checkCount() {
        settings.limits().heap().checkBelow(HeapLimit.Level.NEARLY_FULL);
        int limit = settings.limits().maxDestinations();
        if (state.destinations().size() >= limit) {
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "there are already " + limit
                            + " destinations, the maximum (limits.maxDestinations); delete some or raise it");
        }
    }

    /** Returns the topic for trace events, created when it is missing, whatever the limits. */
    public Destination traceTopic() {
        return openOwnTopic(Destination.TRACE_TOPIC);
    }

    /** Like {@link #openOwn}, for a topic. */
    Destination openOwnTopic(String name) {
        Destination existing = state.find(true, name);
        return existing != null ? existing : create(DestinationKind.TOPIC, name);
    }

    static void checkNotReserved(boolean isTopic, String name) {
        if (!Destination.isTraceTopic(isTopic, name)) return;
        throw new ProtocolException(
                ErrorCode.INVALID_DESTINATION,
                "the topic '" + name + "' is reserved for trace events; read them with 'larchmq message trace'");
    }

    /** Says why this shard takes no new objects at present; empty if it does. */
    List<String> obstaclesToNewObjects() {
        HeapLimit heap = settings.limits().heap();
        return heap.hasReached(HeapLimit.Level.NEARLY_FULL) ? List.of("it has " + heap.describe()) : List.of();
    }
}
