package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import org.larchmq.broker.journal.BranchEntry;
import org.larchmq.broker.journal.CrossShardEntry;
import org.larchmq.broker.journal.DeduplicationEntry;
import org.larchmq.broker.journal.Entry;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.journal.ForwardEntry;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MoveEntry;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.OutcomeEntry;
import org.larchmq.broker.journal.PlacementEntry;
import org.larchmq.broker.journal.PositionEntry;
import org.larchmq.broker.journal.RetentionEntry;
import org.larchmq.broker.journal.ScheduleEntry;
import org.larchmq.broker.journal.SettingEntry;
import org.larchmq.broker.journal.SettlementEntry;
import org.larchmq.broker.journal.ShardEntry;
import org.larchmq.broker.journal.Sites;
import org.larchmq.broker.journal.StateMachine;
import org.larchmq.broker.journal.TopologyEntry;
import org.larchmq.broker.journal.TransactionEntry;
import org.larchmq.broker.journal.UndoEntry;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.queue.ConsumeQueueStore;

/**
 * All that a shard knows: a list of parts, and one switch that says which part applies which entries. What must survive
 * changes only in {@link #apply}; the rest (what is in memory, who is told of work) is soft. Shard thread only.
 */
public final class ShardState implements StateMachine {
    /** Owner of the schedule's pages in the files of the queues. */
    private static final long SCHEDULE_PAGES = -1;

    private final Directory directory = new Directory();
    private final LateArrivals arrivals =
            new LateArrivals(directory, () -> cluster() == null || cluster().featureLevel() >= FeatureLevel.V2);
    private final Queues queues;
    private final Cursors cursors;
    private final SubscriptionResumption resumption;
    private final Schedule schedule;
    private final Topology topology;
    private final Epochs epochs;
    private final SitesRecord sites = new SitesRecord();
    private final PreparedBranches branches = new PreparedBranches();
    private final OpenTransactions openTransactions = new OpenTransactions(branches);
    private final DuplicateDetection duplicates = new DuplicateDetection(Producers.LIMIT);
    private final CrossShardDecisions crossShard = new CrossShardDecisions(duplicates);
    private final LargeMessages large = new LargeMessages();
    private final Outcomes outcomes = new Outcomes(this::keepsIdsInLog);
    private final DeduplicationWindows windows =
            new DeduplicationWindows(directory, openTransactions, this::keepsIdsInLog);
    private final Publisher publisher;
    private final Messages messages;
    private final HalfMessages halves;
    private final Forwards forwards;
    private final Retentions retentions;
    private final QueuePositions positions;
    private final ShardMoves moves;
    private final Decisions decisions;
    private final MemoryMessages inMemory;
    private final RunTimeSettings settings = new RunTimeSettings();
    private final MetadataRecords metadata = new MetadataRecords(settings);
    private final LogPins pins = new LogPins();
    private final ReleasedPartitions released = new ReleasedPartitions();
    private final MemoryBudget budget;
    private final boolean skipSnapshots;
    private SnapshotReader snapshot;
    private long softReleases;
    private BooleanSupplier hasDiskSpace = () -> true;

    /** The parts with records, in their order at a segment's head: each may use what those before it have restored. */
    private final List<StatePart> parts;

    /** @param skipSnapshots whether the state before the log's first entry is known, so that snapshots say nothing new */
    public ShardState(ConsumeQueueStore store, MemoryBudget budget, boolean skipSnapshots) {
        this.budget = budget;
        this.skipSnapshots = skipSnapshots;
        this.queues = new Queues(directory, store, budget, arrivals);
        this.resumption = new SubscriptionResumption(directory, queues);
        this.cursors = new Cursors(directory, queues);
        this.schedule = new Schedule(directory, queues, store.contentPages(SCHEDULE_PAGES), outcomes);
        this.topology = new Topology(directory, queues, schedule, !skipSnapshots);
        this.epochs = new Epochs(topology);
        this.publisher = new Publisher(directory, topology, queues, schedule, windows);
        this.messages =
                new Messages(directory, topology, queues, schedule, openTransactions, duplicates, large, publisher);
        this.halves = new HalfMessages(topology, publisher, outcomes, large);
        this.forwards = new Forwards(directory, topology, publisher, cursors, large);
        this.decisions = new Decisions(openTransactions, branches, publisher, cursors, duplicates);
        this.retentions = new Retentions(directory, topology, queues, large);
        this.positions = new QueuePositions(directory, queues, cursors);
        this.moves = new ShardMoves(directory, cursors, schedule, windows);
        this.inMemory = new MemoryMessages(queues, duplicates);
        this.parts = List.of(
                epochs,
                openTransactions,
                duplicates,
                branches,
                crossShard,
                topology,
                retentions,
                released,
                forwards.deadLetters(),
                arrivals,
                settings,
                settings.access(),
                metadata,
                schedule,
                halves,
                halves.ordered(),
                large,
                outcomes,
                windows,
                positions,
                moves,
                sites);
    }

    // ---- changes

    @Override
    public void apply(long physicalOffset, int entryBytes, Entry entry) { // the most frequent ones first
        if (entry instanceof MessageEntry.MessageStored stored) messages.store(physicalOffset, entryBytes, stored);
        else if (entry instanceof SettlementEntry settlement) cursors.apply(settlement);
        else if (entry instanceof MessageEntry message) messages.apply(physicalOffset, entryBytes, message);
        else if (entry instanceof PositionEntry position) positions.apply(physicalOffset, position);
        else if (entry instanceof ForwardEntry forward) forwards.apply(physicalOffset, entryBytes, forward);
        else if (entry instanceof TransactionEntry.ForwardingCommitted copies)
            commit(physicalOffset, entryBytes, copies);
        else if (entry instanceof TransactionEntry transaction) decisions.apply(physicalOffset, transaction);
        else if (entry instanceof BranchEntry branch) decisions.apply(branch);
        else if (entry instanceof TopologyEntry change) apply(physicalOffset, change);
        else if (entry instanceof CrossShardEntry decision) crossShard.apply(decision);
        else if (entry instanceof PlacementEntry.PartitionsReleased release) released.apply(release);
        else if (entry instanceof ScheduleEntry.DelayDue due) publisher.publishDue(physicalOffset, due.due());
        else if (entry instanceof ScheduleEntry.DelayCancelled cancelled) schedule.apply(physicalOffset, cancelled);
        else if (entry instanceof HalfEntry half) halves.apply(physicalOffset, entryBytes, half);
        else if (entry instanceof ShardEntry shard) apply(shard);
        else if (entry instanceof UndoEntry) return;
        else if (entry instanceof SettingEntry setting) metadata.apply(setting);
        else if (entry instanceof OutcomeEntry outcome) outcomes.apply(physicalOffset, outcome);
        else if (entry instanceof DeduplicationEntry deduplication) windows.apply(physicalOffset, deduplication);
        else if (entry instanceof RetentionEntry retention) apply(retention);
        else if (entry instanceof MoveEntry move) moves.apply(physicalOffset, move);
        else throw noRule(entry);
        moves.follow(entry);
    }

    @Override
    public void beforeEntry(long physicalOffset, long timestampMillis) {
        queues.beforeEntry(physicalOffset, timestampMillis);
    }

    private void commit(long physicalOffset, int entryBytes, TransactionEntry.ForwardingCommitted copies) {
        decisions.apply(physicalOffset, copies.commit());
        if (copies.outcome() instanceof HalfEntry half) halves.apply(physicalOffset, entryBytes, half);
        else messages.apply(physicalOffset, entryBytes, (MessageEntry) copies.outcome());
    }

    /** Says that a class of entry was added to its family, and not where that family is applied. */
    static AssertionError noRule(Entry entry) {
        return new AssertionError("no rule for an entry " + entry.kind().name());
    }

    private void apply(long physicalOffset, TopologyEntry change) {
        topology.apply(physicalOffset, change);
        if (change instanceof TopologyEntry.DestinationDeleted deleted) {
            windows.remove(deleted.destinationId());
            positions.remove(deleted.destinationId());
            moves.destinationDeleted(deleted.destinationId());
        }
    }

    private void apply(RetentionEntry entry) {
        retentions.apply(entry);
        positions.follow(entry);
    }

    private void apply(ShardEntry entry) {
        if (entry instanceof ShardEntry.CommandNoted) return;
        if (entry instanceof ShardEntry.EpochStarted started) startEpoch(started.epoch());
        else if (entry instanceof ShardEntry.SnapshotPart part) readSnapshot(part);
        else if (entry instanceof ShardEntry.CleanlyStopped) epochs.stoppedCleanly();
        else if (entry instanceof ShardEntry.ProducersTransferred producers) duplicates.apply(producers);
        else if (entry instanceof ShardEntry.ClusterChanged changed) epochs.changed(changed);
        else if (entry instanceof ShardEntry.SitesChanged changed) sites.set(changed.sites());
        else throw noRule(entry);
    }

    private void startEpoch(int epoch) {
        if (epoch == epochs.epoch()) return; // a checkpoint or a segment's head knew of it before its entry was written
        boolean afterCleanStop = epochs.start(epoch);
        openTransactions.clear();
        duplicates.epochStarted();
        duplicates.inherit(afterCleanStop);
        branches.dropMessagesUnless(id -> directory.find(id) != null);
        cursors.epochStarted(afterCleanStop, branches, topology);
        if (!afterCleanStop) schedule.forgetVolatile();
    }

    private void readSnapshot(ShardEntry.SnapshotPart part) {
        if (skipSnapshots) return;
        boolean isEmpty = part.first() && epochs.epoch() == 0 && topology.hasOnlyStandIns(); // heads have epochs
        if (part.first()) snapshot = isEmpty ? new SnapshotReader(this) : null;
        if (snapshot != null) snapshot.read(part);
        else if (part.first()) topology.keepStandIns();
    }

    // ---- recovery and checkpoints

    List<StatePart> parts() {
        return parts;
    }

    /** After the last entry of recovery: everything stored is visible. */
    public void recovered() {
        snapshot = null;
        queues.makeAllVisible();
    }

    /** Like {@link #settleMissing(long)}, for a log that has all its segments. */
    public long settleMissing() {
        return settleMissing(0);
    }

    /** To be called after a rebuild from the log alone: see {@link RebuiltPlaces#settleMissing}. */
    public long settleMissing(long logStart) {
        topology.awaitNoSnapshot();
        long missing = new RebuiltPlaces(directory, queues, large, logStart).settleMissing();
        retentions.all().forEach(Retention::recountBytes);
        return missing;
    }

    /** What changed since the last call, as catalog records. */
    public CheckpointCodec.Changed drainChanged() {
        CheckpointCodec.Changed changed = new CheckpointCodec.Changed(new HashMap<>(), new HashSet<>());
        for (StatePart part : parts) part.checkpoint(changed);
        return changed;
    }

    /** Reads and checks what the consume queues have on disk; throws what {@link ConsumeQueueStore#verify} throws. */
    public void verifyQueues() {
        queues.verify();
    }

    /** Places whose messages were lost to damage, found while reading the log. */
    public long emptyPlaces() {
        return queues.emptyPlaces();
    }

    /** The first place in the log that is needed; before it everything is settled. */
    public long oldestNeeded(long logEnd) {
        long oldest = logEnd;
        for (StatePart part : parts) oldest = part.oldestNeeded(oldest);
        return Math.min(oldest, pins.oldest());
    }

    /** Sets what tells whether the disk is below its high-water mark; see {@link #keepsIdsInLog}. */
    public void hasDiskSpaceWhile(BooleanSupplier condition) {
        hasDiskSpace = condition;
    }

    /**
     * Whether outcomes and deduplication ids pin the log, which is all that a backup, a rebuild or a new replica has. A full
     * disk may have no room to relocate them, so a standalone broker then relies on its catalog, and logs them again later.
     */
    private boolean keepsIdsInLog() {
        return cluster() != null || hasDiskSpace.getAsBoolean();
    }

    /** Whether outcomes or deduplication ids were last logged before an offset, so that a log which starts there lacks them. */
    public boolean hasIdsLoggedBefore(long physicalOffset) {
        return outcomes.copyOfOneBefore(physicalOffset) != null || windows.copyOfOneBefore(physicalOffset) != null;
    }

    /** From where on the log has to be kept for what cannot be moved to its end: what is coming in or going out. */
    public long oldestImmovable() {
        return moves.oldestNeeded(pins.oldest());
    }

    /** A number that grows when a part of the log may have become unneeded without an entry that says so. */
    public long softReleases() {
        return softReleases + pins.releases();
    }

    /** For what is under way in the log: parts of messages that come in or go out. */
    public LogPins logPins() {
        return pins;
    }

    // ---- destinations and subscriptions

    /** The destination with an id, null when there is none. */
    public Destination destination(int id) {
        return directory.find(id);
    }

    /** The queue or topic of a name, null when there is none. */
    public Destination find(boolean topic, String name) {
        return directory.find(topic, name);
    }

    /** The queue of protocol records; null until the first is written. No name finds it, and no setting or placement applies to it. */
    public Destination recordQueue() {
        return directory.recordQueue();
    }

    /** All but the {@link #recordQueue}. */
    public Collection<Destination> destinations() {
        return directory.visible();
    }

    /** All that have messages in the log, for code that keeps, moves or checks it. */
    public Collection<Destination> storedDestinations() {
        return directory.all();
    }

    /** The retention of every destination that has one. */
    public List<Retention> retentions() {
        return retentions.all();
    }

    public QueuePositions positions() {
        return positions;
    }

    public ShardMoves moves() {
        return moves;
    }

    public ReleasedPartitions released() {
        return released;
    }

    public DeadLetterProgress deadLetters() {
        return forwards.deadLetters();
    }

    public PatternIndex patterns() {
        return directory.patterns();
    }

    /** The scheduled messages of a destination, or of all topics that a pattern matches, including those of undecided transactions. */
    public long scheduledFor(Destination source) {
        Map<Integer, Integer> staged = openTransactions.delayedByDestination();
        ToLongFunction<Destination> scheduled = each -> (long) each.delayedMessages()
                + halves.delayedMessagesFor(each.id())
                + staged.getOrDefault(each.id(), 0);
        if (!source.isPattern()) return scheduled.applyAsLong(source);
        return destinations().stream()
                .filter(each -> each.isTopic() && scheduled.applyAsLong(each) > 0)
                .filter(each -> each.equals(source) || patterns().matching(each).contains(source))
                .mapToLong(scheduled)
                .sum();
    }

    /** Whether deleting a subscription would cost it a message, including those that are scheduled or not committed yet. */
    public boolean hasBacklog(Subscription subscription) {
        return subscription.hasOutstanding() || scheduledFor(subscription.destination()) > 0;
    }

    public Inventory inventory() {
        return directory.inventory();
    }

    /** A topic's subscription of a name, null when there is none. */
    public Subscription findSubscription(boolean durable, String owner, String name) {
        return directory.subscriptions().find(durable, owner, name);
    }

    /** The durable subscription with an id, null when there is none. */
    public Subscription durableSubscription(int subscriptionId) {
        return directory.subscriptions().find(subscriptionId);
    }

    /** Characters of the selectors of all durable subscriptions. */
    public long durableSelectorChars() {
        return directory.subscriptions().durableSelectorChars();
    }

    /** Number of durable subscriptions of topics. */
    public int durableSubscriptions() {
        return directory.subscriptions().durableCount();
    }

    /** The durable subscriptions that are named TOPIC::NAME. */
    public Collection<Subscription> qualifiedSubscriptions() {
        return directory.subscriptions().qualified();
    }

    /** The id of the next destination or durable subscription. None is used twice: LIMIT_REACHED after two billion. */
    public int nextId() {
        int next = topology.nextId();
        if (next < Integer.MAX_VALUE) return next;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "this data directory has run out of ids for destinations and durable subscriptions; drain"
                        + " its messages, and start the broker with a new one");
    }

    /** Makes a destination that lives as long as its connection and is not in the log. */
    public Destination createTemporary(DestinationKind kind, String name) {
        return topology.add(topology.nextTemporaryId(), kind, name);
    }

    /** For tests: where the ids of temporary destinations go on. */
    void temporaryIdsGoOnAt(int id) {
        topology.temporaryIdsGoOnAt(id);
    }

    /** Ends a temporary destination. */
    public void deleteTemporary(Destination destination) {
        softReleases++;
        topology.remove(destination);
    }

    /** Makes a subscription that ends with its consumers. It gets nothing that was stored before {@code logEnd}. */
    public Subscription subscribe(Destination topic, SubscriptionTerms terms, long logEnd) {
        return topology.add(Subscription.ofTopic(0, topic, terms, logEnd));
    }

    public SubscriptionResumption resumption() {
        return resumption;
    }

    /** Ends a subscription that is not durable. */
    public void unsubscribe(Subscription subscription) {
        softReleases++;
        topology.remove(subscription);
    }

    /** Whether the log has to keep a destination's persistent messages: somebody will have them after a restart. */
    public boolean isLogged(Destination destination) {
        return destination.hasDurableSubscriptions()
                || patterns().anyMatching(destination, Destination::hasDurableSubscriptions);
    }

    /** What administrators have set for destinations. */
    public RunTimeSettings settings() {
        return settings;
    }

    /** The metadata that all shards share. */
    public MetadataRecords metadata() {
        return metadata;
    }

    /** The replicas of the log, as far as its entries are applied; null for a broker that stands alone. */
    public ShardEntry.ClusterChanged cluster() {
        return epochs.cluster();
    }

    /** The last record of sites, which may describe a former store. */
    public Sites sites() {
        return sites.get();
    }

    // ---- transactions, and what senders may ask

    public int epoch() {
        return epochs.epoch();
    }

    /** Finds messages that were sent twice. */
    public DuplicateDetection duplicates() {
        return duplicates;
    }

    /** The recent ids that senders have chosen for deduplication. */
    public DeduplicationWindows deduplicationWindows() {
        return windows;
    }

    /** The prepared branches of distributed transactions. */
    public PreparedBranches branches() {
        return branches;
    }

    /** The cross-shard commits that this shard has decided and that participants have not confirmed. */
    public CrossShardDecisions crossShard() {
        return crossShard;
    }

    /** What is staged. */
    public OpenTransactions openTransactions() {
        return openTransactions;
    }

    /** @param listener told the number in the log of each transaction or branch that has nothing staged any more */
    public void whenTransactionEnds(LongConsumer listener) {
        decisions.whenEnded(listener);
    }

    /** Where the staged messages of a transaction go when it commits now. */
    public List<FirstOffset> placesOf(long transactionId) {
        return decisions.placesOf(transactionId);
    }

    // ---- messages of the log

    /** Where the next logged message of a destination and priority goes; 0 when the destination is not there. */
    public long nextQueueOffset(int destinationId, int priority) {
        return queues.nextPlace(destinationId, priority);
    }

    /** A time before which a logged message had not entered its lane, in ms since 1970; 0 if only its store time is known. */
    public long arrivedNotBeforeMillis(Lane lane, long queueOffset) {
        return arrivals.notBeforeMillis(lane, queueOffset);
    }

    /** Rows that consumers do not see before their batch is committed. */
    public UncommittedRows uncommittedRows() {
        return queues.uncommitted();
    }

    /** The messages whose delivery time has not come. */
    public Schedule schedule() {
        return schedule;
    }

    /** Half messages that nobody has decided. */
    public HalfMessages halves() {
        return halves;
    }

    /** What became of half messages and delayed ones that wait no longer. */
    public Outcomes outcomes() {
        return outcomes;
    }

    public LargeMessages large() {
        return large;
    }

    /**
     * Gives up rows that stand before a place in the log and that nobody waits for, so that a message that waits for long
     * does not keep those after it. Looks at some pages, from a place on; returns where to go on, -1 at the end.
     */
    public long forgetSettled(Lane lane, long physicalOffset, long queueOffset) {
        return queues.forgetSettled(lane, physicalOffset, queueOffset);
    }

    /** A subscription that is not durable is done with a message of the log. */
    public void settleSoft(Subscription subscription, int priority, long queueOffset) {
        softReleases++;
        cursors.settleSoft(subscription, priority, queueOffset);
    }

    public void settleSoft(Subscription subscription, int priority, OffsetRanges queueOffsets) {
        softReleases++;
        for (int i = 0; i < queueOffsets.size(); i++)
            cursors.settleSoft(subscription, priority, queueOffsets.from(i), queueOffsets.count(i));
    }

    /** A subscription that is not durable got a message of the log in vain. */
    public void returnSoft(Subscription subscription, int priority, long queueOffset, boolean counted) {
        cursors.returnSoft(subscription, priority, queueOffset, counted);
    }

    /** The lanes with messages that may expire. */
    public ExpiringLanes expiring() {
        return queues.expiring();
    }

    /** Whether a row is of a message that may expire. */
    public static boolean mayExpire(int rowFlags) {
        return RowFlags.mayExpire(rowFlags);
    }

    /** Whether a row is of a message that an unclean stop loses. */
    public static boolean isVolatile(int rowFlags) {
        return RowFlags.isVolatile(rowFlags);
    }

    // ---- messages in memory

    public MemoryBudget budget() {
        return budget;
    }

    /** @deprecated it takes the sender's timestamp for the time of arrival; pass the broker's time */
    @Deprecated
    public boolean keepInMemory(
            Destination destination, ByteBuffer buffer, int at, int size, long arrivedAt, String publisher) {
        return keepInMemory(
                destination, buffer, at, size, arrivedAt, MessageLayout.timestampMillis(buffer, at), publisher);
    }

    /** Keeps a message in memory for the subscriptions that want it; false when the budget is used up. */
    public boolean keepInMemory(
            Destination destination,
            ByteBuffer buffer,
            int at,
            int size,
            long arrivedAt,
            long nowMillis,
            String publisher) {
        List<Destination> patterns = patterns().matching(destination);
        if (!patterns.isEmpty())
            return inMemory.keep(destination, patterns, buffer, at, size, arrivedAt, nowMillis, publisher);
        return inMemory.keep(destination, buffer, at, size, arrivedAt, nowMillis, publisher);
    }

    /** A subscription is done with a message in memory. */
    public void settleInMemory(Subscription subscription, int priority, long queueOffset) {
        inMemory.settle(subscription, priority, queueOffset);
    }

    /** A message in memory was delivered in vain. */
    public void returnInMemory(Subscription subscription, int priority, long queueOffset, boolean counted) {
        subscription.inMemory(priority).returned(queueOffset, 1, counted);
    }
}
