package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.journal.TopologyEntry;
import org.larchmq.broker.journal.TopologyEntry.DestinationCreated;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionCreated;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionDeleted;
import org.larchmq.message.ActiveMqName;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.catalog.CatalogKey;

/**
 * Makes and ends destinations and subscriptions: applies the entries about them, and does the same for temporary
 * destinations and for subscriptions that end with their consumers, of which no entries tell. Its records are the
 * destinations with their queues and cursors, see {@link DestinationRecords}. Shard thread only.
 */
final class Topology implements StatePart {
    private static final String SECTION = "destination";
    private static final int HEAD_RECORD = 1;
    /** Below {@link MemoryQueue#HERE}, which is no destination. */
    private static final int FIRST_TEMPORARY_ID = -2;

    private final Directory directory;
    private final Queues queues;
    private final Schedule schedule;
    private final DestinationRecords records;
    private StandIns standIns; // while a head is read
    private final IdSequence ids = new IdSequence();
    /** See {@link #lacksSnapshot}. */
    private boolean lacksSnapshot;
    /** Those that a later head may complete; null once none will be read. */
    private List<StandIns.Commit> commits = new ArrayList<>();

    private int temporaryId = FIRST_TEMPORARY_ID;

    Topology(Directory directory, Queues queues, Schedule schedule, boolean lacksSnapshot) {
        this.lacksSnapshot = lacksSnapshot;
        this.directory = directory;
        this.queues = queues;
        this.schedule = schedule;
        this.records = new DestinationRecords(this, queues);
    }

    /** The id that the next destination or durable subscription gets; {@link Integer#MAX_VALUE} when all are used up. */
    int nextId() {
        return ids.next();
    }

    /** Takes over what a checkpoint or a segment's head says of the next id. */
    void nextIdIsAtLeast(int id) {
        ids.restore(id);
    }

    /** Keeps the id of a destination or subscription from being used again. */
    void useId(int id) {
        ids.use(id);
    }

    /** Like {@link #useId}, for an id whose destination may be lost and may still get messages. */
    void reserveId(int id) {
        ids.reserve(id);
    }

    /** Whether a rebuild has read no snapshot so far. Entries are then applied only if a repair has discarded the first one. */
    boolean lacksSnapshot() {
        return lacksSnapshot;
    }

    /** No head will be read from now on. */
    void keepStandIns() {
        commits = null;
    }

    /** The state is as complete as it will get. */
    void awaitNoSnapshot() {
        lacksSnapshot = false;
        keepStandIns();
    }

    /** Whether nothing was ever made, but for stand-ins and the record queue: then a segment's head knows more. */
    boolean hasOnlyStandIns() {
        return directory.all().isEmpty()
                ? ids.next() == 1
                : directory.visible().stream().allMatch(Destination::isStandIn);
    }

    // ---- entries

    void apply(long physicalOffset, TopologyEntry entry) {
        if (entry instanceof DestinationCreated created) {
            add(created.destinationId(), created.destinationKind(), created.name());
        } else if (entry instanceof TopologyEntry.PatternCreated created) {
            add(new Destination(created.destinationId(), DestinationKind.TOPIC, created.pattern(), true));
        } else if (entry instanceof TopologyEntry.OnDemandTopicCreated created) {
            add(created.topicId(), DestinationKind.TOPIC, created.name()).markAsOnDemand();
        } else if (entry instanceof DestinationDeleted gone) {
            Destination destination = directory.find(gone.destinationId());
            if (destination != null) remove(destination);
        } else if (entry instanceof SubscriptionCreated created) {
            useId(created.subscriptionId());
            end(directory
                    .subscriptions()
                    .find(true, created.terms().clientId(), created.terms().name()));
            Destination topic = directory.find(created.topicId());
            if (topic == null || !topic.isTopic()) return; // deleted, or a stand-in
            SubscriptionTerms terms = SubscriptionTerms.durable(created.terms());
            Subscription added = add(Subscription.ofTopic(created.subscriptionId(), topic, terms, physicalOffset));
            // ActiveMQ Classic routes a delayed message when it is due
            if (terms.owner().isEmpty() && ActiveMqName.isVirtualQueue(terms.name())) added.acceptEarlierDelayed();
            directory.markChanged(topic);
        } else if (entry instanceof SubscriptionDeleted deleted) {
            end(directory.subscriptions().find(deleted.subscriptionId()));
        } else if (entry instanceof TopologyEntry.GroupCreated created) {
            addGroup(physicalOffset, created);
        } else if (entry instanceof TopologyEntry.SelectorChanged changed) {
            changeSelector(changed.subscriptionId(), changed.selector(), List.of());
        } else if (entry instanceof TopologyEntry.SelectorSet set) {
            changeSelector(set.subscriptionId(), set.selector(), set.earlier());
        } else if (entry instanceof TopologyEntry.DefaultRetentionEnabled enabled) {
            enableDefaultRetention(enabled.topicId());
        } else {
            throw ShardState.noRule(entry);
        }
    }

    private void addGroup(long physicalOffset, TopologyEntry.GroupCreated entry) {
        var terms = new TopologyEntry.Terms("", entry.name(), true, false, entry.selector());
        apply(physicalOffset, new SubscriptionCreated(entry.subscriptionId(), entry.topicId(), terms));
        Subscription group = subscription(entry.subscriptionId());
        if (group == null) return;
        group.markAsGroup();
        group.acceptEarlierDelayed();
        if (entry.fromRetained()) group.startAtRetained();
    }

    private void changeSelector(int subscriptionId, String selector, List<String> earlier) {
        Subscription subscription = subscription(subscriptionId);
        if (subscription == null || !subscription.terms().durable()) return;
        directory.subscriptions().remove(subscription);
        subscription.changeSelector(selector, earlier);
        directory.subscriptions().add(subscription);
        directory.markChanged(subscription.destination());
    }

    private void enableDefaultRetention(int topicId) {
        Destination topic = directory.find(topicId);
        if (topic == null || !topic.isTopic()) return;
        topic.enableDefaultRetention();
        directory.markChanged(topic);
    }

    /** @param subscription null for none */
    private void end(Subscription subscription) {
        if (subscription == null) return;
        remove(subscription);
        directory.markChanged(subscription.destination());
    }

    // ---- destinations

    Destination add(int id, DestinationKind kind, String name) {
        return add(new Destination(id, kind, name));
    }

    /**
     * Makes a queue for the messages of a destination whose own entry a repair has discarded. Call it for
     * every destination that a message is stored for, published to or moved in.
     *
     * @param publisher null for none. Protocol records name their queue here, which no client can imitate
     */
    void standInIfLost(int id, String publisher) {
        if (!ids.isLost(id)) return;
        boolean isRecord = Destination.STORED_RECORD_QUEUE.equals(publisher);
        String name = isRecord ? Destination.STORED_RECORD_QUEUE : Destination.STAND_IN_PREFIX + id;
        add(id, DestinationKind.QUEUE, name).hasUnknownStart(lacksSnapshot);
    }

    /** Remembers a commit that may have had offsets in wildcard patterns: only their names tell which messages those were. */
    void committed(List<StagedMessage> staged, List<FirstOffset> offsets) {
        if (!lacksSnapshot || commits == null) return;
        StandIns.Commit commit = new StandIns.Commit(staged, offsets);
        if (commit.hasOtherDestinations()) commits.add(commit);
    }

    Destination add(Destination destination) {
        directory.add(destination);
        if (!destination.isTopic()) {
            Subscription subscription = Subscription.ofQueue(destination);
            destination.add(subscription);
            directory.subscriptions().add(subscription);
        }
        useId(destination.id());
        return destination;
    }

    /** Ends a destination. Does nothing for one that has ended: another may have its name by now. */
    void remove(Destination destination) {
        if (directory.find(destination.id()) != destination) return;
        schedule.remove(destination);
        directory.remove(destination);
        destination.end();
        queues.remove(destination);
    }

    /**
     * Temporary destinations use up no ids of others: theirs are negative, and one comes again only after 2^31 others, when
     * it is free.
     */
    int nextTemporaryId() {
        do {
            temporaryId = temporaryId == Integer.MIN_VALUE ? FIRST_TEMPORARY_ID : temporaryId - 1;
        } while (directory.find(temporaryId) != null);
        return temporaryId;
    }

    /** For tests: where the ids of temporary destinations go on. */
    void temporaryIdsGoOnAt(int id) {
        temporaryId = id;
    }

    // ---- subscriptions of topics

    /** A new subscription gets what is published from now on. */
    Subscription add(Subscription subscription) {
        subscription.startAtEnd();
        restore(subscription);
        return subscription;
    }

    /** The one with a number; null when there is none. */
    Subscription subscription(int id) {
        return directory.subscriptions().find(id);
    }

    /** Puts a subscription in as a record describes it; its cursors follow. */
    void restore(Subscription subscription) {
        subscription.destination().add(subscription);
        directory.subscriptions().add(subscription);
        useId(subscription.id());
    }

    /** Ends a subscription. Does nothing for one that has ended: what came since is for others. */
    void remove(Subscription subscription) {
        if (subscription.isGone()) return;
        Destination topic = subscription.destination();
        topic.remove(subscription);
        directory.subscriptions().remove(subscription);
        subscription.end();
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            Lane lane = topic.lane(priority);
            if (lane == null) continue;
            MemoryMessages.letGo(subscription, lane);
            long rows = lane.logged().endOffset() - lane.logged().startOffset();
            if (topic.subscriptions().isEmpty()) queues.release(lane);
            else if (rows >= Queues.RELEASE_STEP)
                queues.releaseIfLastToLeave(lane, subscription.logged(priority).lowWater());
        }
    }

    // ---- records

    @Override
    public Set<String> sections() {
        return Set.of(SECTION);
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        ByteWriter out = new ByteWriter(1024);
        for (Destination destination : directory.changed()) {
            out.clear();
            records.write(destination, true, out);
            into.puts().put(new CatalogKey(SECTION, destination.id()), out.toByteArray());
        }
        for (int id : directory.deleted()) into.deletes().add(new CatalogKey(SECTION, id));
        directory.written();
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> all) {
        all.values().forEach(bytes -> {
            ByteReader in = new ByteReader(ByteBuffer.wrap(bytes));
            records.read(in);
            in.end();
        });
        directory.written();
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        for (Destination destination : directory.all()) {
            if (destination.kind().isTemporary()) continue;
            records.write(destination, false, head.begin(HEAD_RECORD));
            head.end();
        }
    }

    @Override
    public void beforeHead() {
        standIns = new StandIns(directory, queues, schedule);
    }

    @Override
    public void afterHead() {
        standIns.handOver(commits == null ? List.of() : commits);
        standIns = null;
        awaitNoSnapshot();
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type != HEAD_RECORD) return false;
        records.read(in);
        return true;
    }

    @Override
    public long oldestNeeded(long forOthers) {
        return Math.min(forOthers, queues.oldestNeeded());
    }
}
