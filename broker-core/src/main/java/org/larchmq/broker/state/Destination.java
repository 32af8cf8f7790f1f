package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.loop.Earnings;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Names;

/** A queue or topic: up to ten lanes (one per JMS priority in use) and the subscriptions on them. Shard thread only. */
public final class Destination {
    /** With its id, the name of a queue that stands in for a destination whose name repair has given up. */
    static final String STAND_IN_PREFIX = "lost-";

    /** JMS priorities 0 to 9. */
    public static final int PRIORITIES = 10;

    /** The reserved topic that retains trace events. */
    public static final String TRACE_TOPIC = "$larchmq.trace";
    /** What reports call the internal queue of protocol records. Clients may have an ordinary queue of this name. */
    public static final String RECORD_QUEUE = "$larchmq.mqtt";
    /** Its name in the log. No release lets a client use a control character, so no older queue can pass for it. */
    public static final String STORED_RECORD_QUEUE = "\0" + RECORD_QUEUE;

    /** Added to the kind in a record. */
    private static final int PATTERN_FLAG = 0x80, DEFAULT_RETENTION_FLAG = 0x40, ON_DEMAND_FLAG = 0x20;

    private final int id;
    private final DestinationKind kind;
    private final String name;
    private final boolean isPattern;
    private final boolean isRecordQueue;
    private long confirmedEarlyUpTo;
    private boolean hasDefaultRetention;
    private boolean isOnDemand;
    private final Lane[] lanes = new Lane[PRIORITIES];
    private final List<Subscription> subscriptions = new ArrayList<>(1);
    private final Earnings.Account earned = new Earnings.Account();
    private int durableSubscriptions;
    private int noLocalSubscriptions;
    private int orderingSubscriptions;
    private int delayedMessages;
    private Retention retention; // null without retention

    private TopicPositions positions;
    private Audience audience; // null while every message concerns every subscription
    private Inventory inventory;
    private int slot;
    private Traffic traffic; // null while nothing has happened
    private boolean changedSinceCheckpoint = true;
    private boolean isGone;
    private boolean hasUnknownStart;
    private String lostTopic;
    private int uses;
    private int nonPersistentMessages;
    private boolean isReportedAsVolatile;

    Destination(int id, DestinationKind kind, String name) {
        this(id, kind, name, false);
    }

    Destination(int id, DestinationKind kind, String name, boolean isPattern) {
        this.id = id;
        this.kind = kind;
        this.isRecordQueue = name.equals(STORED_RECORD_QUEUE);
        this.name = isRecordQueue ? RECORD_QUEUE : name;
        this.isPattern = isPattern;
    }

    /** Counts a non-persistent message, and returns the count since this broker became the leader. It may wrap. */
    public int countNonPersistent() {
        return ++nonPersistentMessages;
    }

    /** Whether this leader has already found a backlog of non-persistent messages here. */
    public boolean isReportedAsVolatile() {
        return isReportedAsVolatile;
    }

    public void reportedAsVolatile() {
        isReportedAsVolatile = true;
    }

    /** Writes what is known of the destination itself: id 4, kind 1, name. Subscriptions and lanes have their own records. */
    void encode(ByteWriter out) {
        out.putInt(id)
                .putByte(kind.number()
                        | (isPattern ? PATTERN_FLAG : 0)
                        | (isOnDemand ? ON_DEMAND_FLAG : 0)
                        | (hasDefaultRetention ? DEFAULT_RETENTION_FLAG : 0))
                .putShortString(isRecordQueue ? STORED_RECORD_QUEUE : name);
    }

    static Destination decode(ByteReader in) {
        int id = in.getInt();
        int kind = in.getUnsignedByte();
        Destination decoded = new Destination(
                id,
                DestinationKind.of(kind & ~(PATTERN_FLAG | ON_DEMAND_FLAG | DEFAULT_RETENTION_FLAG)),
                in.getShortString(),
                (kind & PATTERN_FLAG) != 0);
        decoded.hasDefaultRetention = (kind & DEFAULT_RETENTION_FLAG) != 0;
        decoded.isOnDemand = (kind & ON_DEMAND_FLAG) != 0;
        return decoded;
    }

    /** Whether this topic is deleted when unused, unless its settings say otherwise. */
    public boolean isOnDemand() {
        return isOnDemand;
    }

    void markAsOnDemand() {
        isOnDemand = true;
    }

    /** Whether this topic retains messages for later consumer groups, unless its settings say otherwise. */
    public boolean hasDefaultRetention() {
        return hasDefaultRetention;
    }

    void enableDefaultRetention() {
        hasDefaultRetention = true;
    }

    public int id() {
        return id;
    }

    public DestinationKind kind() {
        return kind;
    }

    public String name() {
        return name;
    }

    public boolean isTopic() {
        return kind.isTopic();
    }

    /** Whether it is the internal topic of wildcard subscriptions, whose lanes point at the messages of matching topics. */
    public boolean isPattern() {
        return isPattern;
    }

    /** See {@link StoredPayload#outlivesExpiration}. A pattern holds a message on behalf of the topic it was sent to. */
    public boolean keepsDespiteExpiration(ByteBuffer payload, int at) {
        return StoredPayload.outlivesExpiration(payload, at, isPattern ? StoredPayload.destinationId(payload, at) : id);
    }

    /** Whether it was deleted. */
    public boolean isGone() {
        return isGone;
    }

    /** Ends it and its subscriptions. */
    void end() {
        isGone = true;
        for (int i = 0; audience != null && i < subscriptions.size(); i++) audience.removed(subscriptions.get(i));
        holders().forEach(Subscription::end);
    }

    /** The time that handing out its messages may take at once. */
    public Earnings.Account earned() {
        return earned;
    }

    /** The lane of a priority, null when it was never used. */
    public Lane lane(int priority) {
        return lanes[priority];
    }

    void lane(int priority, Lane lane) {
        lanes[priority] = lane;
    }

    public List<Subscription> subscriptions() {
        return subscriptions;
    }

    /** Null unless the selectors of its subscriptions are indexed. */
    public Audience audience() {
        return audience;
    }

    public void audience(Audience index) {
        audience = index;
    }

    /** The subscriptions that may want a message. The list is valid until the next call. */
    List<Subscription> candidates(ByteBuffer buffer, int at) {
        return audience == null ? subscriptions : audience.candidates(buffer, at);
    }

    /** The lanes in use, lowest priority first. */
    public List<Lane> lanes() {
        return Arrays.stream(lanes).filter(Objects::nonNull).toList();
    }

    /** Its retained messages; null without retention. */
    public Retention retention() {
        return retention;
    }

    /** Where the last logged message ends that this leader has confirmed without waiting for its commit. */
    public long confirmedEarlyUpTo() {
        return confirmedEarlyUpTo;
    }

    public void confirmedEarlyUpTo(long physicalOffset) {
        confirmedEarlyUpTo = physicalOffset;
    }

    /** Whether the first message of each priority is still retained. */
    public boolean retainsFirstMessages() {
        return lanes().stream().allMatch(lane -> lane.logged().endOffset() == 0 || lane.isRetained(0));
    }

    void retention(Retention current) {
        retention = current;
    }

    /** The positions of its messages in RocketMQ's queues; null if they have none. */
    public TopicPositions positions() {
        return positions;
    }

    void positions(TopicPositions started) {
        positions = started;
    }

    /** Whether non-persistent messages are stored like persistent ones, because consumers that pull see only positions. */
    public boolean logsAllMessages() {
        return positions != null && hasDefaultRetention && hasDurableSubscriptions();
    }

    /** Everything that keeps its messages in the log: the subscriptions, and the hidden one of its retention. */
    public List<Subscription> holders() {
        if (retention == null) return subscriptions;
        List<Subscription> all = new ArrayList<>(subscriptions);
        all.add(retention.subscription());
        return all;
    }

    void add(Subscription subscription) {
        subscriptions.add(subscription);
        if (audience != null) audience.added(subscription);
        if (subscription.isDurable()) durableSubscriptions++;
        if (subscription.terms().noLocal()) noLocalSubscriptions++;
        if (subscription.ordersAcrossDeliveryModes()) orderingSubscriptions++;
    }

    void remove(Subscription subscription) {
        if (!subscriptions.remove(subscription)) return;
        if (audience != null) audience.removed(subscription);
        for (Lane lane : lanes) if (lane != null) lane.forget(subscription);
        if (subscription.isDurable()) durableSubscriptions--;
        if (subscription.terms().noLocal()) noLocalSubscriptions--;
        if (subscription.ordersAcrossDeliveryModes()) orderingSubscriptions--;
    }

    /** Whether somebody will have its messages after a restart. */
    public boolean hasDurableSubscriptions() {
        return durableSubscriptions > 0 || retention != null;
    }

    /** Whether any subscription {@linkplain Subscription#ordersAcrossDeliveryModes does}. */
    public boolean ordersAcrossDeliveryModes() {
        return orderingSubscriptions > 0;
    }

    /** Whether a subscription wants to know who published. */
    public boolean hasNoLocalSubscriptions() {
        return noLocalSubscriptions > 0 || retention != null && isTopic(); // a later subscription may seek back
    }

    /** False only when the selectors and noLocal of all its subscriptions turn a message down. */
    public boolean mayWant(MessageRef message, String publisher) {
        if (retention != null && message.isPersistent()) return true;
        List<Subscription> candidates = candidates(message.buffer(), message.at());
        for (int i = 0; i < candidates.size(); i++) {
            if (candidates.get(i).wants(message.buffer(), message.at(), publisher)) return true;
        }
        return false;
    }

    /** A queue's one subscription. */
    public Subscription onlySubscription() {
        return subscriptions.get(0);
    }

    /** Messages whose delivery time has not come. */
    public int delayedMessages() {
        return delayedMessages;
    }

    void addDelayed(int messages) {
        delayedMessages += messages;
    }

    /** Messages that its subscriptions have lost to a limit since this broker began to serve. */
    public long droppedMessages() {
        return counted(Traffic.Event.DROPPED);
    }

    public void countDropped(int messages) {
        count(Traffic.Event.DROPPED, messages);
    }

    void listedIn(Inventory all, int atSlot) {
        inventory = all;
        slot = atSlot;
    }

    int slot() {
        return slot;
    }

    /** Counts messages for the statistics of this destination and of the broker. */
    public void count(Traffic.Event event, long messages) {
        if (traffic == null) {
            if (inventory == null || !inventory.isCounting() || isTraceTopic()) return;
            traffic = new Traffic();
        }
        traffic.add(event, messages);
        if (event == Traffic.Event.IN && subscriptions.isEmpty()) traffic.addUnsubscribed(messages);
        if (!isPattern || event != Traffic.Event.IN)
            inventory.traffic().add(event, messages); // its topic counts a message
    }

    /** Notes that a producer, consumer or browser has stopped using it. */
    public void countUse() {
        uses++;
    }

    /** Changes whenever it gets a message or a client stops using it. */
    public long uses() {
        return uses + counted(Traffic.Event.IN);
    }

    /** Null until the first message is counted. */
    public Traffic traffic() {
        return traffic;
    }

    public long counted(Traffic.Event event) {
        return traffic == null ? 0 : traffic.of(event);
    }

    /** True for the first change since the last checkpoint. */
    boolean markChanged() {
        if (changedSinceCheckpoint) return false;
        changedSinceCheckpoint = true;
        return true;
    }

    void checkpointed() {
        changedSinceCheckpoint = false;
    }

    /** Messages in the log or in memory that some subscription has not settled. */
    public long unsettledMessages() {
        long most = 0;
        for (Subscription subscription : subscriptions) most = Math.max(most, subscription.unsettled());
        return most;
    }

    @Override
    public String toString() {
        return (isTopic() ? "topic '" : "queue '") + name + "'";
    }

    /** Whether this queue has the messages of a destination whose name repair has given up. */
    public boolean isStandIn() {
        return name.startsWith(STAND_IN_PREFIX) && name.equals(STAND_IN_PREFIX + id);
    }

    /**
     * Whether a rebuild without the log's first snapshot has created it, and is still under way. Any offset that has no message
     * yet may then belong to an older one, whose relocated copy follows.
     */
    boolean hasUnknownStart() {
        return hasUnknownStart;
    }

    void hasUnknownStart(boolean isUnknown) {
        hasUnknownStart = isUnknown;
    }

    /** For a stand-in, the topic that a replayed transaction has named for its wildcard patterns; otherwise null. Not durable. */
    String lostTopic() {
        return lostTopic;
    }

    void lostTopic(String topic) {
        lostTopic = topic;
    }

    public static boolean isTraceTopic(boolean isTopic, String name) {
        return isTopic && name.equals(TRACE_TOPIC);
    }

    /** Whether it is a consumer group's retry topic. */
    public boolean isRetryTopic() {
        return isTopicWithPrefix(Names.RETRY_PREFIX);
    }

    /** Whether it is a consumer group's retry topic or dead-letter topic. */
    public boolean isGroupTopic() {
        return isRetryTopic() || isTopicWithPrefix(Names.DEAD_LETTER_PREFIX);
    }

    private boolean isTopicWithPrefix(String prefix) {
        return isTopic() && !isPattern() && name.startsWith(prefix);
    }

    /** See {@link ShardState#recordQueue}. */
    public boolean isRecordQueue() {
        return isRecordQueue;
    }

    public boolean isTraceTopic() {
        return isTraceTopic(isTopic(), name);
    }
}
