package org.larchmq.broker.administration;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.larchmq.broker.bulk.MessageChanges;
import org.larchmq.broker.bulk.TargetPlacement;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.door.Rooms;
import org.larchmq.broker.door.Sessions;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.migration.QueueCopier;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.SingleShardQueues;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.policy.SettingChanges;
import org.larchmq.broker.query.Listings;
import org.larchmq.broker.redelivery.KeyAdministration;
import org.larchmq.broker.retention.MessageSources;
import org.larchmq.broker.selector.SelectorHistory;
import org.larchmq.broker.send.MessageImporter;
import org.larchmq.broker.send.MessageRestorer;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.Migration;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.Requester;
import org.larchmq.broker.session.ReservedSubscriptionNames;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.session.SelectorChange;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.SubscriptionKey;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.UndoProgress;
import org.larchmq.broker.topology.BacklogDeletion;
import org.larchmq.broker.topology.DormantTopics;
import org.larchmq.broker.topology.RemovalRecorder;
import org.larchmq.broker.topology.TopicQueues;
import org.larchmq.broker.undo.UndoChunk;
import org.larchmq.broker.wiring.DeliveryServices;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.WideningSelector;
import org.larchmq.store.io.StoreException;

/** Carries out what administrators change. Each result completes when the change is as durable as a sent message. Shard thread only. */
public final class Changes {
    private static final int REQUEST = 1;

    private final Rooms rooms;
    private final ShardState state;
    private final Ownership ownership;
    private final CommitCycle cycle;
    private final Sessions sessions;
    private final DeliveryServices delivery;
    private final KeyAdministration keys;
    private final BrokerDoor door;
    private final MessageImporter importer;
    private final MessageRestorer restorer;
    private final RemovalRecorder recorder;
    private final QueueCopier copier;
    private final SubscriptionSettings subscriptionSettings;

    Changes(Rooms rooms, Sessions sessions, DeliveryServices delivery, KeyAdministration keys, BrokerDoor door) {
        this.rooms = rooms;
        this.ownership = rooms.topology().ownership();
        this.state = rooms.shard().state();
        this.cycle = rooms.shard().cycle();
        this.sessions = sessions;
        this.delivery = delivery;
        this.keys = keys;
        this.door = door;
        this.subscriptionSettings = new SubscriptionSettings(state, ownership, rooms.settings());
        this.importer = new MessageImporter(
                rooms.sends(), rooms.topology().destinations(), rooms.guard().backlogs(), ownership);
        this.restorer = new MessageRestorer(
                rooms.sends(),
                importer,
                delivery,
                rooms.topology().destinations(),
                rooms.guard().backlogs(),
                ownership);
        this.recorder = new RemovalRecorder(
                state, rooms.shard().journal(), rooms.shard().log()::endOffset, ownership);
        this.copier = new QueueCopier(
                rooms.shard(),
                rooms.settings().policy(),
                rooms.topology(),
                rooms.positions().assigner(),
                importer);
    }

    /** Creates a destination; false when it exists already. */
    public CompletableFuture<Boolean> create(boolean isTopic, String name) {
        return committed(() -> {
            ownership.requireReader(isTopic ? DestinationKind.TOPIC : DestinationKind.QUEUE, name);
            return rooms.topology().destinations().declare(isTopic, name);
        });
    }

    /** Like {@link #create}, for a topic that is deleted when unused. */
    public CompletableFuture<Boolean> createOnDemandTopic(String name) {
        return committed(() -> {
            ownership.requireReader(DestinationKind.TOPIC, name);
            boolean isNew = state.find(true, name) == null;
            rooms.topology().destinations().declareOnDemandTopic(name);
            return isNew;
        });
    }

    /** Deletes a destination that nobody uses; returns how many messages it had. */
    public CompletableFuture<Long> delete(boolean isTopic, String name, boolean dryRun) {
        return delete(isTopic, name, dryRun, Requester.UNKNOWN);
    }

    public CompletableFuture<Long> delete(boolean isTopic, String name, boolean dryRun, Requester requester) {
        return committed(() -> {
            if (isDormant(isTopic, name)) {
                if (!dryRun) rooms.topology().destinations().dormant().forget(name);
                return 0L;
            }
            Destination destination = Listings.find(state, isTopic, name);
            rooms.topology().removal().checkUnused(destination);
            long messages = destination.unsettledMessages() + destination.delayedMessages();
            if (destination.retention() != null) messages += retainedOnly(destination);
            if (dryRun) return messages;
            recorder.beforeDeletion(destination, requester);
            rooms.topology().removal().delete(destination);
            return messages;
        });
    }

    /** Whether a name stands only for a topic that was deleted as unused. */
    public boolean isDormant(boolean isTopic, String name) {
        return isTopic
                && state.find(true, name) == null
                && state.patterns().find(name) == null
                && rooms.topology().destinations().dormant().contains(name);
    }

    /** Returns the part of a deletion's count that only retention keeps; 0 if the destination does not exist. */
    public long retainedOnly(boolean isTopic, String name) {
        Destination destination = state.find(isTopic, name);
        if (destination == null && isTopic) destination = state.patterns().find(name);
        return destination == null || destination.retention() == null ? 0 : retainedOnly(destination);
    }

    /** Counts the messages that only retention keeps, in a queue or in a topic without subscriptions. */
    private static long retainedOnly(Destination destination) {
        Retention retention = destination.retention();
        if (destination.isTopic()) return retention.messages();
        return destination.lanes().stream()
                .mapToLong(lane -> retention.replayable(destination.onlySubscription(), lane.priority(), 0))
                .sum();
    }

    /** Creates a durable subscription, as a consumer with this client id would; false when it exists already. */
    public CompletableFuture<Boolean> subscribe(
            String clientId, ConsumerRequest.Source source, ConsumerRequest.Terms terms, boolean dryRun) {
        return subscribe(clientId, source, terms, List.of(), dryRun);
    }

    /** @param earlierSelectors with which consumers attach too, oldest first */
    public CompletableFuture<Boolean> subscribe(
            String clientId,
            ConsumerRequest.Source source,
            ConsumerRequest.Terms terms,
            List<String> earlierSelectors,
            boolean dryRun) {
        if (earlierSelectors.size() > SelectorHistory.MAX_EARLIER)
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "a subscription has at most " + SelectorHistory.MAX_EARLIER + " earlier selectors");
        List<String> earlier = earlierSelectors.stream()
                .map(each -> define(clientId, new ConsumerRequest.Source(source.kind(), source.name(), each), terms)
                        .terms()
                        .selector())
                .toList();
        SubscriptionDefinition wanted = define(clientId, source, terms);
        return rooms.subscriptions()
                .create(wanted.withSelectors(new SelectorHistory(wanted.terms().selector(), earlier)), dryRun);
    }

    /**
     * Changes the selector of a durable subscription, and keeps the part of its backlog that the new one matches.
     *
     * @param mayDrop whether there may be another part
     */
    public CompletableFuture<SelectorChange> setSelector(
            String clientId, String topic, String name, String selector, boolean mayDrop, boolean dryRun) {
        if (ReservedSubscriptionNames.isReserved(name))
            throw new ProtocolException(
                    ErrorCode.SUBSCRIPTION_CONFLICT,
                    "'" + name + "' belongs to an MQTT session, which has filters and no selectors");
        if (WideningSelector.isWidening(selector))
            throw new ProtocolException(
                    ErrorCode.INVALID_SELECTOR,
                    "only consumers use the prefix " + WideningSelector.PREFIX
                            + "; give the whole selector without it");
        var source = new ConsumerRequest.Source(DestinationKind.TOPIC, topic, selector);
        return rooms.subscriptions()
                .setSelector(
                        define(clientId, source, new ConsumerRequest.Terms(name, true, true, false)), mayDrop, dryRun);
    }

    private SubscriptionDefinition define(String clientId, ConsumerRequest.Source source, ConsumerRequest.Terms terms) {
        Client client = new Errand().client();
        client.clientId(Names.checkClientId(clientId));
        // an import creates the subscriptions that protocols manage
        client.protocol(ReservedSubscriptionNames.protocolOf(terms.name()));
        rooms.topology().subscriptions().checkDefinition(client, source, terms);
        return SubscriptionDefinition.of(client, source, terms);
    }

    /** Deletes a durable subscription that nobody uses; returns how many messages it had. */
    public CompletableFuture<Long> unsubscribe(String client, String name, boolean dryRun) {
        return unsubscribe(client, name, dryRun, Requester.UNKNOWN);
    }

    public CompletableFuture<Long> unsubscribe(String client, String name, boolean dryRun, Requester requester) {
        SubscriptionName subscription = new SubscriptionName(client, name);
        if (ownership.definition(subscription) != null)
            return rooms.subscriptions().delete(subscription, BacklogDeletion.BY_OPERATOR, requester, dryRun);
        return committed(() -> {
            long messages =
                    rooms.topology().subscriptions().findUnused(client, name).unsettled();
            if (!dryRun)
                rooms.topology().subscriptions().unsubscribe(client, name, BacklogDeletion.BY_OPERATOR, requester);
            return messages;
        });
    }

    /** The messages that deleting a durable subscription would remove; empty if one of its shards does not answer. */
    public CompletableFuture<OptionalLong> countMessages(String client, String name) {
        return rooms.subscriptions().countMessages(new SubscriptionName(client, name));
    }

    public CompletableFuture<Answer> set(String pattern, String name, String value) {
        return changeSettings(() -> rooms.settings().set(pattern, name, value));
    }

    /** Fails as {@link #set} would, and changes nothing. Describes the messages that the change would delete. */
    public CompletableFuture<String> checkSetting(String pattern, String name, String value) {
        SettingChanges settings = rooms.settings();
        return committed(() -> describeLoss(pattern, List.of(name), settings.check(pattern, name, value)));
    }

    /** Describes the dead-letter and expiry queues for which a valid setting would not hold across shards. */
    public List<String> warningsForDeadLetterQueues(String pattern, String name, String value) {
        var queues = new SingleShardQueues(rooms.settings().policy());
        return rooms.settings()
                .addedFindings(pattern, List.of(name), value, () -> queues.coveredDeadLetterQueues(ownership.routes()));
    }

    /** Like {@link #checkSetting}, for {@link #unset}. */
    public CompletableFuture<String> checkUnset(String pattern, String name) {
        SettingChanges settings = rooms.settings();
        return committed(() -> describeLoss(pattern, settings.checkUnset(pattern, name), ""));
    }

    private String describeLoss(String pattern, List<String> names, String value) {
        String retained = rooms.settings().describeLoss(pattern, names, value, state.retentions());
        if (ownership.isSharded() && rooms.settings().mayShortenRetention(pattern, names, value))
            retained = retained.isEmpty()
                    ? "this shortens the retention of any matching messages that other shards retain"
                    : retained + " on this shard, and of any matching messages on the others";
        String superseded = rooms.settings().describeSuperseding(pattern, names, value, state.destinations());
        if (ownership.isSharded() && rooms.settings().givesNewKey(pattern, names, value))
            superseded = "this deletes all but the newest message of each key in the matching queues of every shard";
        return retained + (retained.isEmpty() || superseded.isEmpty() ? "" : "; ") + superseded;
    }

    /** @param name empty for everything that was set for the pattern */
    public CompletableFuture<Answer> unset(String pattern, String name) {
        return changeSettings(() -> rooms.settings().unset(pattern, name));
    }

    /**
     * Pauses or resumes one destination; see {@link SettingChanges#setPaused}.
     *
     * @param mayUseReserve whether a new setting may take the room that is kept for operators
     */
    public CompletableFuture<Answer> pause(boolean isTopic, String name, boolean paused, boolean mayUseReserve) {
        return done(() -> {
            // main holds the settings also of destinations that exist only on other shards
            Destination destination = ownership.isSharded() || isDormant(isTopic, name)
                    ? state.find(isTopic, name)
                    : Listings.find(state, isTopic, name);
            if (DestinationPattern.hasWildcard(name)) {
                throw new IllegalArgumentException((isTopic ? "topic '" : "queue '") + name + "'"
                        + " has a wildcard in its name, so it cannot be paused individually; set 'paused' for a"
                        + " pattern with 'larchmq destination set'");
            }
            SettingChanges settings = rooms.settings();
            String pattern = Views.address(isTopic, name);
            String setting = DestinationSettings.PAUSED.name();
            if (destination != null) delivery.pauses().settingsChanged(destination);
            settings.setPaused(
                    pattern, setting, paused, () -> settings.policy().isPaused(isTopic, name), mayUseReserve);
        });
    }

    /** Closes the open circuits of a destination on this shard and ends its consumers' own pauses. Returns how many there were. */
    public CompletableFuture<Integer> closeCircuits(boolean isTopic, String name) {
        return committed(() -> {
            Destination destination = state.find(isTopic, name);
            if (destination == null && isTopic) destination = state.patterns().find(name);
            if (destination == null) return 0;
            long pauses = destination.subscriptions().stream()
                    .filter(delivery.pacing()::resume)
                    .count();
            return (int) pauses + delivery.breakers().close(destination);
        });
    }

    /** Like {@link #pause(boolean, String, boolean, boolean)}, for one subscription. Returns whether its topic is paused. */
    public CompletableFuture<Boolean> pause(String topic, SubscriptionKey key, boolean paused, boolean mayUseReserve) {
        return committed(() -> {
            delivery.pauses().settingsChanged();
            return subscriptionSettings.pause(topic, key, paused, mayUseReserve);
        });
    }

    /** Like {@link #closeCircuits}, for one subscription. */
    public CompletableFuture<Answer> release(String topic, SubscriptionKey key) {
        return done(() -> {
            for (Subscription each : subscriptionSettings.find(topic, key)) {
                delivery.pacing().resume(each);
                delivery.breakers().close(each);
            }
        });
    }

    SubscriptionSettings subscriptionSettings() {
        return subscriptionSettings;
    }

    private CompletableFuture<Answer> changeSettings(Runnable change) {
        return done(() -> {
            delivery.pauses().settingsChanged();
            change.run();
        });
    }

    /** Makes one step of a change of many messages; see {@link MessageChanges#run}. */
    public CompletableFuture<MessageChanges.Step> messages(MessageChanges.Request request, String from, int most) {
        return messages(request, from, most, RemovalRecorder.NONE);
    }

    /** See {@link RemovalRecorder#begin}. */
    public CompletableFuture<Long> beginRemoval(MessageSource source, String command, Requester requester) {
        return committed(() -> recorder.begin(MessageSources.resolve(state, source), command, requester));
    }

    /** See {@link MessageRestorer#begin}. */
    public CompletableFuture<Long> beginUndo(long removalId, long run, boolean dryRun) {
        return committed(() -> restorer.begin(removalId, run, dryRun));
    }

    /** See {@link MessageRestorer#restore}. */
    public CompletableFuture<UndoProgress> undo(UndoChunk chunk) {
        return committed(() -> restorer.assemble(
                        chunk.removalId(), chunk.run(), chunk.offset(), chunk.totalBytes(), chunk.bytes())
                .map(batch -> restorer.restore(new Errand().client(), batch))
                .orElse(UndoProgress.NONE));
    }

    /** Like {@link #messages(MessageChanges.Request, String, int)}, and records deleted messages for an undo. */
    public CompletableFuture<MessageChanges.Step> messages(
            MessageChanges.Request request, String from, int most, long removalId) {
        return committed(() -> {
            if (!request.target().isEmpty()) ownership.requireStorable(DestinationKind.QUEUE, request.target());
            return new MessageChanges(
                            state,
                            delivery.feeds(),
                            delivery.tracer(),
                            delivery.forwarder(),
                            delivery.browsers(),
                            delivery.deadLetters(),
                            rooms.guard().backlogs(),
                            recorder,
                            new TargetPlacement(ownership, rooms.settings().policy(), request))
                    .run(request, from, most, removalId);
        });
    }

    /** Sends an encoded message to a destination that exists, within the limits that hold for clients. */
    public CompletableFuture<Answer> send(boolean isTopic, String name, MessageRef message) {
        return send(isTopic, name, message, Errand.login().caller().user());
    }

    /** Like {@link #send(boolean, String, MessageRef)}, for the administrator whom the message names as its sender. */
    public CompletableFuture<Answer> send(boolean isTopic, String name, MessageRef message, String sender) {
        return errand(errand -> {
            ownership.requireInUse();
            ownership.requireOwner(isTopic, name, message);
            DestinationKind kind = isDormant(isTopic, name)
                    ? DestinationKind.TOPIC
                    : Listings.find(state, isTopic, name).kind();
            BrokerSession session = door.open(Errand.login(), errand);
            try {
                session.client().sendAs(sender);
                session.followRoutes();
                session.openRouted(
                        REQUEST, kind, name, ownership.published().route(name).version());
                errand.opened().ifPresent(opened -> session.send(1, opened.destination(), message));
            } finally {
                session.ended();
            }
        });
    }

    /** See {@link MessageImporter#store}. */
    public CompletableFuture<ImportedMessage.Result> importMessages(
            List<ImportedMessage> messages, String uploadId, boolean dryRun) {
        return committed(() -> {
            ownership.requireInUse();
            return importer.store(new Errand().client(), messages, uploadId, dryRun, rooms.scheduling()::publishDue);
        });
    }

    /** See {@link QueueCopier#describe}. */
    public Migration.MigrationView migration(String topic) {
        return copier.describe(topic);
    }

    /** See {@link QueueCopier#copy}. */
    public CompletableFuture<Answer> copyQueues(String topic, List<Migration.CopyStep> steps, String uploadId) {
        return done(() -> {
            ownership.requireInUse();
            copier.copy(new Errand().client(), topic, steps, uploadId);
        });
    }

    /** Creates a migrated group if it is missing, and commits; see {@link QueueCopier#planCommits}. */
    public CompletableFuture<Answer> copyOffsets(String topic, String group, List<Long> offsets) {
        List<PositionRequest> requests = copier.planCommits(topic, group, offsets);
        Executor nextCycle = cycle::later;
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        if (state.findSubscription(true, "", group) == null) {
            var source = new ConsumerRequest.Source(DestinationKind.TOPIC, topic, "");
            done = subscribe("", source, ConsumerRequest.Terms.ofGroup(group, GroupStart.POSITIONS), false);
        }
        for (PositionRequest request : requests) done = done.thenComposeAsync(last -> positions(request), nextCycle);
        return done.thenComposeAsync(last -> done(() -> copier.committed(topic, group, offsets)), nextCycle);
    }

    private CompletableFuture<Answer> positions(PositionRequest request) {
        return errand(errand -> {
            BrokerSession session = door.open(Errand.login(), errand);
            var unused = errand.answer().whenCompleteAsync((answer, failure) -> session.ended(), cycle::later);
            session.followRoutes();
            session.positions(REQUEST, request);
        });
    }

    /** See {@link TopicQueues#renumber}. */
    public CompletableFuture<Boolean> renumber(String topic) {
        return committed(() -> TopicQueues.renumber(
                rooms.shard().journal(),
                Listings.find(state, true, topic),
                rooms.shard().clock().currentTimeMillis()));
    }

    /** See {@link MessageImporter#importRetiredIds}. */
    public CompletableFuture<Long> importRetiredIds(byte[] fingerprints) {
        return committed(() -> importer.importRetiredIds(fingerprints));
    }

    /** Returns what {@link #importDormantTopics} takes for these on-demand topics. Any thread may call it. */
    public static byte[] encodeDormantTopics(List<String> names) {
        return DormantTopics.encodeOnDemand(names);
    }

    /** See {@link DormantTopics#importNames}. It leaves out none, and so completes with 0. */
    public CompletableFuture<Long> importDormantTopics(byte[] fingerprints) {
        return committed(() -> {
            rooms.topology().destinations().dormant().importNames(fingerprints);
            return 0L;
        });
    }

    /** See {@link MessageImporter#importIds}. */
    public CompletableFuture<Long> importIds(boolean isTopic, String name, int total, int from, byte[] fingerprints) {
        return committed(() -> {
            Destination target = Listings.findLiteral(state, isTopic, name);
            return target.isPattern() ? 0 : importer.importIds(target, total, from, fingerprints);
        });
    }

    /** See {@link MessageImporter#upload}. */
    public CompletableFuture<ImportedMessage.Result> importPart(String uploadId, int offset, byte[] part) {
        return committed(() -> importer.upload(uploadId, offset, part));
    }

    /** Lets a key that rests after a failure go on, with its first message or without. */
    public CompletableFuture<Answer> decideKey(KeyOwner owner, String key, boolean deadLetters) {
        return done(() -> {
            for (Subscription subscription : keys.blockedOn(owner.allIn(state), key)) {
                if (deadLetters) keys.deadLetter(subscription, key);
                else keys.retry(subscription, key);
            }
        });
    }

    /** Decides a prepared branch in place of its transaction manager, or a half message in place of its sender. */
    public CompletableFuture<Answer> decide(String id, boolean commits) {
        return errand(errand -> {
            if (id.startsWith("ID:")) rooms.halves().decide(errand.client(), REQUEST, MessageId.parse(id), commits);
            else rooms.branches().decide(errand.client(), REQUEST, BranchId.parse(id), commits);
        });
    }

    /** Forgets a branch that an administrator has decided. */
    public CompletableFuture<Answer> forget(String id) {
        return errand(errand -> rooms.branches().forget(errand.client(), REQUEST, BranchId.parse(id)));
    }

    /** Cancels or moves delayed messages; returns for each of them cancelled, moved, due or unknown. */
    public CompletableFuture<List<String>> reschedule(ScheduleRequest request) {
        return errand(errand -> rooms.scheduling().run(errand.client(), REQUEST, request))
                .thenApply(answer -> ((Answer.Report) answer)
                        .lines()
                        .lines()
                        .map(line -> line.substring(line.lastIndexOf('=') + 1))
                        .toList());
    }

    public CompletableFuture<Answer> close(long connection, String why) {
        return done(() -> sessions.find(connection).client().output().close(ErrorCode.ILLEGAL_STATE, why));
    }

    /** Fails unless every broker of the cluster can read access keys. */
    public CompletableFuture<Answer> requireAccessKeys() {
        rooms.shard().journal().require(FeatureLevel.V2, "an access key");
        return CompletableFuture.completedFuture(Answer.DONE);
    }

    /** Has the sessions of removed users ended, even if their names are taken again before the next review. */
    public CompletableFuture<Answer> forgetRemovedUsers() {
        rooms.guard().forgetRemoved();
        return CompletableFuture.completedFuture(Answer.DONE);
    }

    private CompletableFuture<Answer> done(Runnable change) {
        return errand(errand -> {
            change.run();
            cycle.doneWhenCommitted(errand, REQUEST);
        });
    }

    private <T> CompletableFuture<T> committed(Supplier<T> change) {
        AtomicReference<T> result = new AtomicReference<>();
        return done(() -> result.set(change.get())).thenApply(done -> result.get());
    }

    /** Refusals and a full disk fail the request. Anything else leaves the state in doubt and ends the shard. */
    private CompletableFuture<Answer> errand(Consumer<Errand> change) {
        Errand errand = new Errand();
        try {
            change.accept(errand);
        } catch (ProtocolException | IllegalArgumentException e) {
            errand.answer().completeExceptionally(e);
        } catch (RuntimeException e) {
            boolean isPassing =
                    e instanceof StoreException store && store.error().isPassing();
            if (!isPassing) cycle.fail(e);
            errand.refused(0, isPassing ? ErrorCode.DISK_FULL : ErrorCode.INTERNAL, e.getMessage());
        }
        cycle.schedule();
        return errand.answer();
    }
}
