package org.larchmq.broker.subscription;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.ownership.ShardQueries;
import org.larchmq.broker.ownership.ShardQuery;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.SubscriptionDefinition.State;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.ownership.WaitCycles;
import org.larchmq.broker.session.Requester;
import org.larchmq.broker.session.SelectorChange;
import org.larchmq.broker.session.SelectorChange.Result;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.sharding.ClusterMetadata;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.topology.BacklogDeletion;
import org.larchmq.broker.topology.SelectorChanges;
import org.larchmq.broker.topology.TopicSubscriptions;
import org.larchmq.broker.topology.Topology;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.Routes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, replaces and deletes durable subscriptions of placed topics, on main. A request writes the first state of a
 * {@link SubscriptionDefinition}; the transition is completed in the background, if need be by the next leader.
 */
@NullMarked
public final class SubscriptionCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionCoordinator.class);
    private static final long TIMEOUT_MILLIS = 20_000;

    private static final String TRY_AGAIN = "resolve that, and try again";
    private static final String SEE_SHARDS = "see 'larchmq shard list'";

    private final Foundation core;
    private final ShardState state;
    private final CommitCycle cycle;
    private final Topology topology;
    private final TopicSubscriptions subscriptions;
    private final Ownership ownership;
    private final ShardQueries queries;
    private final SubscriptionInventory inventory;
    private final Map<SubscriptionName, Transition> transitions = new HashMap<>();

    /** A creation or deletion that waits for shards. */
    private static final class Transition {
        final Set<Runnable> waiting = new LinkedHashSet<>();
        List<String> obstacles = List.of();
    }

    /** The checks that depend on the requesting user. Each throws {@link ProtocolException} to reject the request. */
    interface Authorizer {
        void checkCreate(SubscriptionDefinition wanted, boolean topicExists, boolean replaces);

        void checkUse(SubscriptionDefinition existing);

        void deleted(SubscriptionDefinition existing);
    }

    public SubscriptionCoordinator(
            Foundation core, Topology topology, Feeds feeds, ShardQueries queries, ClusterMetadata metadata) {
        this.inventory = new SubscriptionInventory(core, topology, metadata);
        this.core = core;
        this.state = core.state();
        this.cycle = core.cycle();
        this.topology = topology;
        this.subscriptions = topology.subscriptions();
        this.ownership = topology.ownership();
        this.queries = queries;
        ownership.onDefinitionChanged(this::resume);
        queries.serve(ShardQuery.Kind.SUBSCRIPTION_UNSELECTED, new NarrowingPreview(core, feeds)::answer);
        queries.serve(ShardQuery.Kind.SHARED_TOPIC, (query, reply) -> {
            SubscriptionName name = SubscriptionName.ofKey(query.subject());
            reply.accept(ShardReport.CLEAR.withItems(subscriptions.topicOfShared(name.owner(), name.name()).stream()
                    .toList()));
        });
    }

    public SubscriptionInventory inventory() {
        return inventory;
    }

    /** Resumes the transitions of an earlier leader. */
    public void begin() {
        ownership.definitions().forEach(definition -> resume(definition.name()));
    }

    /** Completes when the subscription exists on all of its shards. With a single shard, its first consumer creates it. */
    CompletableFuture<Long> define(SubscriptionDefinition wanted, boolean widens, Authorizer authorizer) {
        Request request = new Request(wanted.name());
        request.widens = widens;
        request.run(() -> request.define(wanted, authorizer));
        return request.result;
    }

    /** Creates a subscription for an administrator, also with a single shard. Never replaces one; false if it exists already. */
    public CompletableFuture<Boolean> create(SubscriptionDefinition wanted, boolean dryRun) {
        Request request = new Request(wanted.name());
        SubscriptionDefinition existing = current(wanted.name());
        Authorizer administrator = new CreateOnly(wanted);
        request.run(() -> {
            if (existing != null) administrator.checkUse(existing);
            else administrator.checkCreate(wanted, false, false);
            if (!dryRun && ownership.isSharded()) {
                request.define(wanted, administrator);
                return;
            }
            if (!dryRun && existing == null) {
                if (!wanted.isPattern()) topology.destinations().declare(true, wanted.topic());
                topology.createSubscription(wanted);
            }
            request.finish();
        });
        return request.result.thenApply(deleted -> existing == null);
    }

    /**
     * Gives a subscription another selector for an administrator.
     *
     * @param wanted has the topic, the name and a valid selector
     * @param mayDrop whether waiting messages that the selector does not match may be dropped
     */
    public CompletableFuture<SelectorChange> setSelector(
            SubscriptionDefinition wanted, boolean mayDrop, boolean dryRun) {
        Request request = new Request(wanted.name());
        request.run(() -> request.setSelector(wanted, mayDrop, dryRun));
        return request.result.thenApply(deleted -> request.selectorChange);
    }

    private final class CreateOnly implements Authorizer {
        private final SubscriptionDefinition wanted;

        CreateOnly(SubscriptionDefinition wanted) {
            this.wanted = wanted;
        }

        @Override
        public void checkCreate(SubscriptionDefinition definition, boolean topicExists, boolean replaces) {
            subscriptions.checkCount(Math.max(state.durableSubscriptions(), ownership.definitionCount()));
            inventory.checkRoom();
            subscriptions.checkSelector(definition.terms().selector(), null);
            if (!definition.terms().earlierSelectors().isEmpty())
                subscriptions.checkChange(definition.terms().withSelectors("", List.of()), definition.terms());
        }

        @Override
        public void checkUse(SubscriptionDefinition existing) {
            if (existing.admits(wanted, true)) return;
            String inPlace = existing.differsOnlyInSelector(wanted) && !existing.isGroup()
                    ? " change its selector with 'larchmq subscription set',"
                    : "";
            throw new ProtocolException(
                    ErrorCode.SUBSCRIPTION_CONFLICT,
                    "the durable " + wanted.name()
                            + " exists with another topic, selector or kind; choose another name," + inPlace
                            + " or delete it and its messages with 'larchmq subscription delete'");
        }

        @Override
        public void deleted(SubscriptionDefinition existing) {
            throw new AssertionError("checkUse has refused to replace " + existing.name());
        }
    }

    /**
     * Fails if a shared non-durable subscription that is active on this shard has another topic on a reachable one
     * (specification 8.3.2). Consumers attach first and ask then, so two that race cannot both succeed. Works on any shard.
     */
    CompletableFuture<Long> checkSharedName(SubscriptionName name) {
        String topic = subscriptions
                .topicOfShared(name.owner(), name.name())
                .orElseThrow(() -> new ProtocolException(
                        ErrorCode.SUBSCRIPTION_UNKNOWN, "the shared " + name + " has no consumer on this shard"));
        CompletableFuture<Long> result = new CompletableFuture<>();
        queries.ask(
                ownership.routes().shardNames(), new ShardQuery(ShardQuery.Kind.SHARED_TOPIC, name.key()), report -> {
                    if (report.items().stream().allMatch(topic::equals)) result.complete(0L);
                    else
                        result.completeExceptionally(new ProtocolException(
                                ErrorCode.SUBSCRIPTION_IN_USE,
                                "the shared " + name + " is in use: it has another topic"));
                });
        return result;
    }

    /** Deletes a defined subscription on all of its shards, and returns how many messages it had. */
    public CompletableFuture<Long> delete(SubscriptionName name, String cause, Requester requester, boolean dryRun) {
        Request request = new Request(name);
        request.requester = requester;
        request.run(() -> request.delete(cause, dryRun, request::finish));
        return request.result;
    }

    /**
     * Deletes a subscription for a caller who knows that it is unused. Completes once the decision is durable and the
     * reachable shards have seen it; the others follow when they return.
     */
    CompletableFuture<Long> abandon(SubscriptionDefinition existing, String cause) {
        Request request = new Request(existing.name());
        request.run(() -> {
            markDeleting(existing, cause, Requester.UNKNOWN);
            resume(existing.name());
            request.ask(
                    shardsOf(existing),
                    ShardQuery.Kind.SUBSCRIPTION_STATE,
                    existing.name().key(),
                    report -> request.finish());
        });
        return request.result;
    }

    /** Deleting is the remedy for full metadata, so it goes ahead even if there is no room for its cause. */
    private void markDeleting(SubscriptionDefinition existing, String cause, Requester requester) {
        Requester identified = requester.identified(
                core.clock().currentTimeMillis(), core.log().endOffset());
        try {
            ownership.update().put(existing.deleting(cause, identified)).write();
        } catch (ProtocolException e) {
            if (e.code() != ErrorCode.LIMIT_REACHED) throw e;
            ownership.update().put(existing.deleting("")).write();
        }
    }

    /** Counts the messages of a durable subscription, used or not; empty if one of its shards does not answer. */
    public CompletableFuture<OptionalLong> countMessages(SubscriptionName name) {
        SubscriptionDefinition defined = ownership.definition(name);
        if (defined == null) {
            Subscription local = name.findIn(state);
            return CompletableFuture.completedFuture(OptionalLong.of(local == null ? 0 : local.unsettled()));
        }
        CompletableFuture<OptionalLong> result = new CompletableFuture<>();
        queries.ask(
                shardsOf(defined),
                new ShardQuery(ShardQuery.Kind.SUBSCRIPTION_USE, name.key()),
                report -> result.complete(
                        report.isComplete() ? OptionalLong.of(messagesIn(report)) : OptionalLong.empty()));
        return result;
    }

    private static long messagesIn(ShardReport use) {
        return use.items().stream().mapToLong(Long::parseLong).sum();
    }

    @Nullable
    SubscriptionDefinition current(SubscriptionName name) {
        SubscriptionDefinition defined = ownership.definition(name);
        Subscription local = name.findIn(state);
        return defined != null || local == null ? defined : SubscriptionDefinition.of(local);
    }

    /** Includes main, where a forgotten copy would count as a subscription of its own. */
    private Set<String> shardsOf(SubscriptionDefinition definition) {
        Set<String> shards = new TreeSet<>(definition.shards(ownership.routes()));
        shards.add(Routes.MAIN);
        return shards;
    }

    private void resume(SubscriptionName name) {
        if (!ownership.isMain() || transitions.containsKey(name)) return;
        Transition transition = new Transition();
        transitions.put(name, transition);
        poll(name, transition, 0);
    }

    private void poll(SubscriptionName name, Transition transition, long delayMillis) {
        SubscriptionDefinition definition = ownership.definition(name);
        if (definition == null || definition.state() == State.ACTIVE) {
            transitions.remove(name);
            List.copyOf(transition.waiting).forEach(Runnable::run);
            return;
        }
        Set<String> shards = shardsOf(definition);
        queries.ask(shards, new ShardQuery(ShardQuery.Kind.SUBSCRIPTION_STATE, name.key()), report -> {
            transition.obstacles = report.obstacles();
            boolean isCurrent =
                    definition.equals(ownership.definition(name)) && shards.containsAll(shardsOf(definition));
            if (report.isClear() && isCurrent)
                Retries.attempt(() -> complete(definition))
                        .ifPresent(refusal -> transition.obstacles = List.of(refusal.why()));
            if (transition.obstacles.isEmpty()) {
                poll(name, transition, 0);
                return;
            }
            long nextMillis = Retries.nextDelayMillis(delayMillis, report);
            cycle.runLater(nextMillis, () -> poll(name, transition, nextMillis));
        });
    }

    private void complete(SubscriptionDefinition definition) {
        if (definition.state() == State.DELETING)
            ownership.update().remove(definition).write();
        else ownership.update().put(definition.withState(State.ACTIVE)).write();
    }

    /** Other requests may change the subscription while this one waits, so each step looks at it again. */
    private final class Request {
        final CompletableFuture<Long> result = new CompletableFuture<>();
        final SubscriptionName name;
        long deletedMessages;
        Requester requester = Requester.UNKNOWN;
        boolean isReplacing;
        boolean widens;
        String remedyOfUse = TRY_AGAIN;
        /** Set if only an empty subscription may be deleted. */
        @Nullable
        ProtocolException refusalOfBacklog;

        SelectorChange selectorChange = NarrowingPreview.read(ShardReport.CLEAR, Result.UNCHANGED);

        Request(SubscriptionName name) {
            this.name = name;
            if (!ownership.isMain())
                fail(ErrorCode.ILLEGAL_STATE, "durable subscriptions are created and deleted through shard 'main'");
        }

        void define(SubscriptionDefinition wanted, Authorizer authorizer) {
            Runnable again = () -> define(wanted, authorizer);
            SubscriptionDefinition existing = current(name);
            if (existing != null) authorizer.checkUse(existing);
            if (existing != null && (existing.state() == State.DELETING || existing.admits(wanted, widens))) {
                inventory.markUsed(name);
                if (existing.state() != State.ACTIVE) afterTransition(again);
                else ask(shardsOf(existing), ShardQuery.Kind.APPLIED, "", report -> finish());
                return;
            }
            if (existing != null && existing.terms().shared() != wanted.terms().shared()) {
                throw new ProtocolException(
                        ErrorCode.SUBSCRIPTION_CONFLICT,
                        "the durable " + name + " is " + (existing.terms().shared() ? "shared" : "not shared")
                                + "; use it as such, choose another name, or unsubscribe it, which deletes its backlog");
            }
            if (existing != null && wanted.isGroup()) {
                changeSelector(existing, wanted);
                return;
            }
            if (existing != null && widens && existing.differsOnlyInSelector(wanted)) {
                SubscriptionDefinition widened =
                        existing.widenedBy(wanted.terms().selector());
                preview(existing, widened, again, report -> changeInPlace(widened));
                return;
            }
            if (existing != null && widens) throw SelectorChanges.refusalOfReplacement(existing);
            ask(wanted.shards(ownership.routes()), ShardQuery.Kind.TOPIC, wanted.topic(), report -> {
                if (!Objects.equals(existing, current(name))) {
                    again.run();
                    return;
                }
                if (!report.isComplete())
                    report.requireClear(ErrorCode.SHARD_UNAVAILABLE, name + " cannot be created", TRY_AGAIN);
                // a new topic or pattern takes heap too, and a refusal must come before the old backlog is deleted
                if (!isReplacing && (existing == null || !existing.topic().equals(wanted.topic())))
                    report.requireClear(ErrorCode.LIMIT_REACHED, name + " cannot be created", HeapLimit.REMEDY);
                authorizer.checkCreate(wanted, !report.items().isEmpty(), existing != null || isReplacing);
                if (existing == null && !isReplacing) inventory.checkRoom();
                checkNoCycle(wanted);
                if (existing != null) {
                    String cause = BacklogDeletion.replaced(
                            existing.topic(), existing.terms(), wanted.topic(), wanted.terms());
                    if (existing.differsOnlyInSelector(wanted) && !existing.isGroup())
                        remedyOfUse = SelectorChanges.remedy(existing, wanted);
                    if (subscriptions.selectorChanges().protectsBacklog(existing))
                        refusalOfBacklog = SelectorChanges.refusal(existing, wanted);
                    delete(cause, false, () -> {
                        isReplacing = true;
                        authorizer.deleted(existing);
                        again.run();
                    });
                } else if (!ownership.isSharded()) {
                    finish();
                } else {
                    ownership.update().put(wanted).write();
                    afterTransition(again);
                }
            });
        }

        void setSelector(SubscriptionDefinition wanted, boolean mayDrop, boolean dryRun) {
            SubscriptionDefinition existing = current(name);
            if (existing == null
                    || existing.state() == State.DELETING
                    || !existing.topic().equals(wanted.topic()))
                throw new ProtocolException(
                        ErrorCode.SUBSCRIPTION_UNKNOWN, "topic://" + wanted.topic() + " has no durable " + name);
            SubscriptionDefinition changed = existing.changedTo(wanted.terms().selector());
            if (changed.equals(existing)) {
                finishWhenFollowed(existing);
                return;
            }
            preview(existing, changed, () -> setSelector(wanted, mayDrop, dryRun), report -> {
                selectorChange = NarrowingPreview.read(report, Result.CHANGED);
                if (selectorChange.needsConsent() && !mayDrop)
                    selectorChange = NarrowingPreview.read(report, Result.NEEDS_CONSENT);
                if (dryRun || selectorChange.result() != Result.CHANGED) {
                    finish();
                    return;
                }
                changeInPlace(changed);
                if (selectorChange.mayDrop())
                    LOG.warn(
                            "LMQ288 An operator has narrowed the selector of the durable {} on topic://{}, which drops {}",
                            name,
                            existing.topic(),
                            selectorChange.describeDropped());
            });
        }

        /** Continues if every shard is reachable and can make the change, and starts again if the subscription has changed meanwhile. */
        private void preview(
                SubscriptionDefinition existing,
                SubscriptionDefinition changed,
                Runnable again,
                Consumer<ShardReport> then) {
            if (existing.state() != State.ACTIVE) {
                afterTransition(again);
                return;
            }
            subscriptions.checkChange(existing.terms(), changed.terms());
            queries.ask(
                    shardsOf(existing),
                    NarrowingPreview.query(name, changed.terms().selector()),
                    report -> run(() -> {
                        report.requireClear(
                                ErrorCode.SHARD_UNAVAILABLE,
                                "the selector of " + name + " cannot be changed",
                                TRY_AGAIN);
                        if (existing.equals(current(name))) then.accept(report);
                        else again.run();
                    }));
        }

        private void changeInPlace(SubscriptionDefinition changed) {
            if (ownership.definition(name) != null)
                ownership.update().put(changed).write();
            else subscriptions.changeSelector(Objects.requireNonNull(name.findIn(state)), changed.terms());
            finishWhenFollowed(changed);
        }

        private void finishWhenFollowed(SubscriptionDefinition definition) {
            ask(shardsOf(definition), ShardQuery.Kind.SUBSCRIPTION_STATE, name.key(), report -> {
                report.requireClear(
                        ErrorCode.SHARD_UNAVAILABLE,
                        "the new selector of " + name
                                + " has not reached all of its shards, and they take it when they can",
                        SEE_SHARDS);
                finish();
            });
        }

        private void changeSelector(SubscriptionDefinition existing, SubscriptionDefinition wanted) {
            if (!existing.topic().equals(wanted.topic()))
                throw new ProtocolException(ErrorCode.SUBSCRIPTION_IN_USE, name + " belongs to another topic");
            if (ownership.definition(name) != null)
                ownership.update().put(wanted.withState(existing.state())).write();
            afterTransition(() -> ask(shardsOf(wanted), ShardQuery.Kind.APPLIED, "", report -> finish()));
        }

        private void checkNoCycle(SubscriptionDefinition wanted) {
            if (WaitCycles.find(ownership.routes().sources(DestinationKind.TOPIC, wanted.topic()))
                    .isEmpty()) return;
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE,
                    "the topics of '" + wanted.topic()
                            + "' are being exchanged between shards; subscribe when 'larchmq placement list' shows no change");
        }

        void delete(String cause, boolean dryRun, Runnable then) {
            SubscriptionDefinition existing = ownership.definition(name);
            if (existing == null) {
                Subscription unused = subscriptions.findUnused(name.owner(), name.name());
                deletedMessages = unused.unsettled();
                checkBacklog(state.hasBacklog(unused));
                if (!dryRun) subscriptions.unsubscribe(name.owner(), name.name(), cause, requester);
                then.run();
                return;
            }
            ask(shardsOf(existing), ShardQuery.Kind.SUBSCRIPTION_USE, name.key(), report -> {
                report.requireClear(
                        ErrorCode.SUBSCRIPTION_IN_USE, name + " cannot be deleted or replaced", remedyOfUse);
                deletedMessages = messagesIn(report);
                checkBacklog(deletedMessages > 0 || report.items().contains(TopologyReconciler.HAS_BACKLOG));
                SubscriptionDefinition now = current(name);
                if (dryRun || now == null || !now.matches(existing)) {
                    then.run();
                    return;
                }
                markDeleting(existing, cause, requester);
                afterTransition(then);
            });
        }

        private void checkBacklog(boolean hasBacklog) {
            if (refusalOfBacklog != null && hasBacklog) throw refusalOfBacklog;
        }

        private void ask(Collection<String> shards, ShardQuery.Kind kind, String subject, Consumer<ShardReport> step) {
            queries.ask(shards, new ShardQuery(kind, subject), report -> run(() -> step.accept(report)));
        }

        private void afterTransition(Runnable step) {
            resume(name);
            Transition transition = transitions.get(name);
            if (transition == null) {
                step.run();
                return;
            }
            Runnable waiter = () -> run(step);
            transition.waiting.add(waiter);
            cycle.runLater(TIMEOUT_MILLIS, () -> {
                if (!transition.equals(transitions.get(name))) return;
                transition.waiting.remove(waiter);
                fail(
                        ErrorCode.SHARD_UNAVAILABLE,
                        "the change of " + name
                                + " has not reached all of its shards, and continues in the background: "
                                + String.join("; ", transition.obstacles) + ". Remedy: " + SEE_SHARDS);
            });
        }

        void run(Runnable step) {
            if (!result.isDone()) Retries.attempt(step).ifPresent(refusal -> fail(refusal.code(), refusal.why()));
        }

        void finish() {
            cycle.whenCommitted(null, () -> result.complete(deletedMessages));
            cycle.schedule();
        }

        private void fail(ErrorCode code, String why) {
            result.completeExceptionally(new ProtocolException(code, why));
        }
    }
}
