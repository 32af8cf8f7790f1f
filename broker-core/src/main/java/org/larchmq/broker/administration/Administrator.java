package org.larchmq.broker.administration;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.commit.Slices;
import org.larchmq.broker.commit.Timings;
import org.larchmq.broker.door.Rooms;
import org.larchmq.broker.door.Sessions;
import org.larchmq.broker.find.Finder;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.placement.PlacementAdmin;
import org.larchmq.broker.placement.UnreachableData;
import org.larchmq.broker.policy.MissingSettings;
import org.larchmq.broker.query.Ages;
import org.larchmq.broker.query.BranchListing;
import org.larchmq.broker.query.Census;
import org.larchmq.broker.query.DeferredListing;
import org.larchmq.broker.query.DelayedListing;
import org.larchmq.broker.query.Listings;
import org.larchmq.broker.query.MessageListing;
import org.larchmq.broker.query.SpaceReport;
import org.larchmq.broker.records.RecordTransfer;
import org.larchmq.broker.redelivery.KeyAdministration;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.broker.session.FindQuery;
import org.larchmq.broker.session.Found;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.session.Views.Figures;
import org.larchmq.broker.session.Views.KeyView;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.ScheduledView;
import org.larchmq.broker.session.Views.SettingView;
import org.larchmq.broker.session.Views.StoreView;
import org.larchmq.broker.session.Views.StoredView;
import org.larchmq.broker.session.Views.TransactionView;
import org.larchmq.broker.sharding.ClusterMetadata;
import org.larchmq.broker.state.DeduplicationWindows;
import org.larchmq.broker.state.RetiredIds;
import org.larchmq.broker.state.Schedule;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.wiring.DeliveryServices;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.log.CommitLog;

/**
 * The way into a shard for administration. It checks no permissions: its callers do. {@link #submit} is for any thread;
 * everything else belongs to the shard's loop.
 */
public final class Administrator {
    private final Rooms rooms;
    private final Foundation shard;
    private final Listings listings;
    private final MessageListing messages;
    private final Census census;
    private final DelayedListing delayed;
    private final SpaceReport space;
    private final Timings timings;
    private final KeyAdministration keys;
    private final Changes changes;
    private final SnapshotBarrier snapshot;
    private final PlacementAdmin placement;
    private final MoveAdministration moves;
    private final UnreachableData unreachableData;
    private final MissingSettings missingSettings;
    private final RecordTransfer mqttRecords;
    private final BackupCoverage backupCoverage;
    private final long memoryLimitBytes;

    public Administrator(
            Rooms rooms,
            Sessions sessions,
            DeliveryServices delivery,
            BrokerDoor door,
            Timings timings,
            PlacementAdmin placement,
            ClusterMetadata metadata,
            MissingSettings missingSettings,
            RecordTransfer mqttRecords,
            long memoryLimitBytes,
            long startedNanos) {
        this.rooms = rooms;
        this.shard = rooms.shard();
        this.backupCoverage = new BackupCoverage(shard);
        this.timings = timings;
        this.placement = placement;
        this.moves = new MoveAdministration(rooms, metadata, placement);
        this.unreachableData = new UnreachableData(rooms, delivery.browsers());
        this.missingSettings = missingSettings;
        this.mqttRecords = mqttRecords;
        this.memoryLimitBytes = memoryLimitBytes;
        Slices slices = new Slices(shard);
        Ages ages = new Ages(shard);
        this.listings =
                new Listings(rooms, sessions, delivery.feeds(), delivery.failureStatus(), slices, ages, startedNanos);
        this.messages = new MessageListing(
                shard, delivery.feeds(), delivery.browsers(), rooms.settings().policy());
        this.census = new Census(
                shard,
                delivery.feeds(),
                delivery.failureStatus(),
                rooms.settings().policy(),
                slices,
                ages,
                sessions);
        this.delayed = new DelayedListing(shard, delivery.browsers());
        this.snapshot = new SnapshotBarrier(shard, rooms.topology().ownership());
        this.space = new SpaceReport(shard);
        this.keys = delivery.keyAdministration();
        this.changes = new Changes(rooms, sessions, delivery, keys, door);
    }

    /**
     * Runs a request on the shard's loop. A refusal fails the result with a {@link ProtocolException} or an {@link
     * IllegalArgumentException}. Wait with a timeout: a shard that ends leaves its requests unanswered.
     */
    public <T> CompletableFuture<T> submit(Function<Administrator, CompletableFuture<T>> request) {
        CompletableFuture<Administrator> onLoop = new CompletableFuture<>();
        CompletableFuture<T> result =
                onLoop.thenCompose(request); // before the loop can complete it, or it would run here
        shard.loop().execute(() -> {
            if (!shard.cycle().isEnding()) onLoop.complete(this);
            else
                onLoop.completeExceptionally(new ProtocolException(
                        ErrorCode.STOPPING, "the broker is stopping, or is no longer the leader"));
        });
        return result;
    }

    public Listings listings() {
        return listings;
    }

    public MessageListing messages() {
        return messages;
    }

    /** See {@link Finder#find}. */
    public CompletableFuture<Page<Found>> find(FindQuery query, int bodyBytes) {
        return rooms.finder().find(query, bodyBytes);
    }

    /** See {@link Finder#trace}. */
    public CompletableFuture<Page<TraceEvent>> trace(FindQuery query) {
        return rooms.finder().trace(query);
    }

    public long droppedTraceEvents() {
        return rooms.finder().droppedTraceEvents();
    }

    public MoveAdministration moves() {
        return moves;
    }

    public RestorePoints restorePoints() {
        return new RestorePoints(shard);
    }

    public BackupCoverage backupCoverage() {
        return backupCoverage;
    }

    public SnapshotBarrier snapshot() {
        return snapshot;
    }

    public RecordTransfer mqttRecords() {
        return mqttRecords;
    }

    public SpaceReport space() {
        return space;
    }

    public DelayedListing delayed() {
        return delayed;
    }

    public PlacementAdmin placement() {
        return placement;
    }

    /** Describes the messages on this shard that no route reaches, with remedies. */
    public List<String> unreachableData() {
        return unreachableData.describe();
    }

    public Changes changes() {
        return changes;
    }

    public CompletableFuture<SeekRequest.Result> seek(SeekRequest request) {
        return rooms.seeks().seek(request);
    }

    /** Takes the census from now on, for the warnings that it logs. A broker whose figures are polled does not need this. */
    public void takeCensusEvery(long periodMillis) {
        shard.cycle().runLater(periodMillis, () -> census.backlog().thenRun(() -> takeCensusEvery(periodMillis)));
    }

    public CompletableFuture<Figures> figures() {
        ShardState state = shard.state();
        CommitLog log = shard.log();
        return census.backlog()
                .thenApply(backlog -> new Figures(
                        backlog,
                        Listings.counts(state.inventory().traffic()::of),
                        new StoreView(
                                log.endOffset() - log.startOffset(),
                                log.usableBytes(),
                                log.reservedBytes(),
                                log.acceptsMessages(),
                                log.spacePressure() > 0,
                                state.budget().usedBytes(),
                                memoryLimitBytes),
                        state.schedule().size(),
                        (long) state.branches().size() + state.halves().size(),
                        timings.snapshot(),
                        missingSettings.warning(),
                        DeferredListing.warning(state, shard.clock().currentTimeMillis()),
                        groupWithDifferingFilters()));
    }

    /** Brokers below feature level 3 cannot read the check that reports it. */
    private String groupWithDifferingFilters() {
        if (!shard.journal().supports(FeatureLevel.V3)) return "";
        return rooms.groups()
                .findDifferingFilters()
                .or(rooms.consumers()::findDifferingFilters)
                .orElse("");
    }

    public Page<TransactionView> transactions(int after, int limit) {
        return BranchListing.list(shard.state(), shard.clock().currentTimeMillis(), after, limit);
    }

    /** The parts of cross-shard transactions that their clients have not completed. */
    public List<TransactionView> transactionsInDoubt() {
        return rooms.crossShard().inDoubt().stream()
                .map(part -> transaction(part.id().toString()))
                .toList();
    }

    public TransactionView transaction(String id) {
        return BranchListing.find(shard.state(), shard.clock().currentTimeMillis(), id);
    }

    public Page<ScheduledView> schedule(ScheduleRequest.Filter filter, String after, int limit) {
        return rooms.scheduling().list(filter, after, limit);
    }

    /** Finds the pending timers with a key, earliest first. */
    public Page<ScheduledView> timers(ScheduleRequest.Filter filter, String key) {
        return rooms.scheduling()
                .findTimers(
                        filter,
                        key,
                        shard.state().destinations().stream()
                                .filter(rooms.settings().policy()::forwards)
                                .toList());
    }

    /** Says what became of a message with a delivery time, and changes nothing. */
    public Schedule.Outcome delayedOutcome(MessageId id) {
        return shard.state().schedule().outcome(id.producerId(), id.sequence());
    }

    /** How many destinations have a delayed message or a forwarded copy of it. */
    public int delayedCopies(MessageId id) {
        return shard.state().schedule().findAll(id.producerId(), id.sequence()).size();
    }

    /** Copies a delayed message; see {@link MessageListing#delayed}. */
    public Optional<StoredView> delayedMessage(MessageId id, int bodyBytes) {
        return messages.delayed(id, bodyBytes);
    }

    /** The unpublished groups come first. A negative cursor is the number of them that earlier pages had. */
    public Page<KeyView> keys(KeyOwner owner, int after, int limit) {
        List<Subscription> subscriptions = owner.allIn(shard.state());
        if (after > 0) return keys.list(subscriptions, after, limit);
        List<KeyView> unpublished = DeferredListing.keysOf(shard.state(), owner.destinationIn(shard.state()));
        List<KeyView> rows =
                new ArrayList<>(unpublished.stream().skip(-after).limit(limit).toList());
        if (rows.size() == limit) return new Page<>(rows, Integer.toString(after - limit), Optional.empty());
        Page<KeyView> page = keys.list(subscriptions, 0, limit - rows.size());
        rows.addAll(page.items());
        return new Page<>(rows, page.next(), page.total());
    }

    /** Every setting of a destination, which need not exist, with its origin. */
    public List<SettingView> settings(boolean isTopic, String name) {
        return rooms.settings().policy().explain(isTopic, name).stream()
                .map(each -> new SettingView(each.setting().name(), each.text(), each.origin()))
                .toList();
    }

    public SubscriptionSettings subscriptionSettings() {
        return changes().subscriptionSettings();
    }

    /** See {@link DeduplicationWindows#slice}. */
    public DeduplicationWindows.Slice deduplicationIds(boolean isTopic, String name, long from, int maxIds) {
        ShardState state = shard.state();
        return state.deduplicationWindows()
                .slice(Listings.findLiteral(state, isTopic, name).id(), from, maxIds);
    }

    /** Like {@link #deduplicationIds}, for the names of dormant topics. */
    public DeduplicationWindows.Slice dormantTopics(long from, int maxIds) {
        return shard.state().deduplicationWindows().slice(DeduplicationWindows.DORMANT_TOPICS, from, maxIds);
    }

    /** Like {@link #deduplicationIds}, for the {@link RetiredIds}. */
    public DeduplicationWindows.Slice retiredIds(long from, int maxIds) {
        return shard.state().deduplicationWindows().slice(RetiredIds.WINDOW, from, maxIds);
    }

    /** Whether some deduplication ids or outcomes are only in the catalog, which a backup does not copy. */
    public boolean hasIdsOutsideLog() {
        return shard.state().hasIdsLoggedBefore(shard.log().startOffset());
    }

    /** What was set at run time; the origin of each value is its pattern. */
    public List<SettingView> runTimeSettings() {
        List<SettingView> all = new ArrayList<>();
        rooms.settings()
                .current()
                .forEach((pattern, values) ->
                        values.forEach((name, value) -> all.add(new SettingView(name, value, pattern))));
        return all;
    }
}
