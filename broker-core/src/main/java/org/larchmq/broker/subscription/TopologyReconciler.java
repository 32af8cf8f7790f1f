package org.larchmq.broker.subscription;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.ownership.ShardQueries;
import org.larchmq.broker.ownership.ShardQuery;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.SubscriptionDefinition.State;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Requester;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.topology.Topology;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and deletes this shard's durable subscriptions as their definitions say, and deletes empty destinations that are
 * no longer placed here. Steps that fail are repeated.
 */
@NullMarked
public final class TopologyReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(TopologyReconciler.class);

    /** Releases before 0.6 add up all items, so it reads as zero. */
    static final String HAS_BACKLOG = "+0";

    private static final long CLEANUP_MILLIS = 1_000;

    private final ShardState state;
    private final CommitCycle cycle;
    private final Topology topology;
    private final Ownership ownership;
    private final Map<SubscriptionName, String> failures = new LinkedHashMap<>();
    private final Set<Destination> unplaced = new LinkedHashSet<>();
    private final BooleanSupplier mayClean;
    private boolean isRetryScheduled;

    /** @param mayClean false while what is not placed here must be kept, until the routes change again */
    public TopologyReconciler(Foundation core, Topology topology, ShardQueries queries, BooleanSupplier mayClean) {
        this.mayClean = mayClean;
        this.state = core.state();
        this.cycle = core.cycle();
        this.topology = topology;
        this.ownership = topology.ownership();
        ownership.onRoutesChanged(this::reconcileAll);
        ownership.onDefinitionChanged(this::reconcile);

        queries.serve(
                ShardQuery.Kind.SUBSCRIPTION_USE,
                (query, reply) -> reply.accept(useOf(SubscriptionName.ofKey(query.subject()))));
        queries.serve(
                ShardQuery.Kind.SUBSCRIPTION_STATE,
                (query, reply) -> reply.accept(
                        ShardReport.ofObstacles(Stream.ofNullable(failures.get(SubscriptionName.ofKey(query.subject())))
                                .toList())));
    }

    /** The items are the number of unsettled messages, and {@link #HAS_BACKLOG} if there are any or some are scheduled. */
    private ShardReport useOf(SubscriptionName name) {
        Subscription local = name.findIn(state);
        if (local == null) return ShardReport.CLEAR;
        List<String> uses = Retries.attempt(() -> topology.subscriptions().findUnused(name.owner(), name.name()))
                .map(Answer.Refused::why)
                .stream()
                .toList();
        String unsettled = Long.toString(local.unsettled());
        return ShardReport.ofObstacles(uses)
                .withItems(state.hasBacklog(local) ? List.of(unsettled, HAS_BACKLOG) : List.of(unsettled));
    }

    /** Describes the active subscriptions that this shard should have but could not create. */
    public List<String> missing() {
        List<String> missing = new ArrayList<>();
        failures.forEach((name, failure) -> {
            SubscriptionDefinition wanted = wantedHere(name);
            if (wanted != null && wanted.state() == State.ACTIVE) missing.add(name + " cannot be created: " + failure);
        });
        return missing;
    }

    public void reconcileAll() {
        unplaced.clear();
        if (!ownership.isSharded()) return;
        Set<SubscriptionName> names = new LinkedHashSet<>();
        ownership.definitions().forEach(definition -> names.add(definition.name()));
        topology.subscriptions().durable().forEach(subscription -> names.add(SubscriptionName.of(subscription)));
        names.forEach(this::reconcile);
        if (!mayClean.getAsBoolean()) return;
        for (Destination destination : state.destinations()) {
            if (!destination.isPattern() && ownership.isPlacedElsewhere(destination)) unplaced.add(destination);
        }
        deleteUnplaced();
    }

    private void deleteUnplaced() {
        unplaced.removeIf(destination -> destination.isGone()
                || Retries.attempt(() -> topology.removal().deleteEmpty(destination))
                        .isEmpty());
        retryLater();
    }

    private void reconcile(SubscriptionName name) {
        String previous = failures.remove(name);
        Retries.attempt(() -> follow(name)).ifPresent(refusal -> {
            failures.put(name, refusal.why());
            if (refusal.code() == ErrorCode.SUBSCRIPTION_CONFLICT
                    && !refusal.why().equals(previous))
                LOG.error(
                        "LMQ285 A subscription misses new messages that only the cluster's definition selects: {}",
                        refusal.why());
        });
        cycle.schedule();
        retryLater();
    }

    private void follow(SubscriptionName name) {
        SubscriptionDefinition wanted = wantedHere(name);
        Subscription local = name.findIn(state);
        if (wanted != null
                && local != null
                && wanted.matches(SubscriptionDefinition.of(local))
                && wanted.terms().earlierSelectors().equals(local.terms().earlierSelectors())) return;
        SubscriptionDefinition defined = ownership.definition(name);
        boolean wasReplaced = state.metadata().get(SubscriptionInventory.REPLACED + name.key()).length > 0;
        if (defined != null && defined.state() != State.DELETING && !wasReplaced)
            defined.requireNoConflict(local, ownership.self());
        if (local != null && (wanted == null ? isObsolete(local) : !wanted.fits(local)))
            topology.subscriptions()
                    .unsubscribe(
                            name.owner(),
                            name.name(),
                            deletionCause(defined),
                            defined == null ? Requester.UNKNOWN : defined.deletedBy());
        if (wanted != null) topology.createSubscription(wanted);
    }

    private static String deletionCause(@Nullable SubscriptionDefinition defined) {
        return defined == null || defined.deletionCause().isEmpty()
                ? "it was unsubscribed or replaced through shard 'main'"
                : defined.deletionCause();
    }

    private @Nullable SubscriptionDefinition wantedHere(SubscriptionName name) {
        SubscriptionDefinition definition = ownership.definition(name);
        return definition != null
                        && definition.state() != State.DELETING
                        && ownership.isReader(DestinationKind.TOPIC, definition.topic())
                ? definition
                : null;
    }

    /** Only an explicit deletion discards messages. */
    private boolean isObsolete(Subscription local) {
        SubscriptionDefinition definition = ownership.definition(SubscriptionName.of(local));
        if (definition == null)
            return !ownership.isMain() && !local.destination().isRetryTopic() && local.unsettled() == 0;
        return definition.state() == State.DELETING || (local.unsettled() == 0 && mayClean.getAsBoolean());
    }

    private void retryLater() {
        if (isRetryScheduled || (failures.isEmpty() && unplaced.isEmpty())) return;
        isRetryScheduled = true;
        cycle.runLater(failures.isEmpty() ? CLEANUP_MILLIS : Retries.MAX_DELAY_MILLIS, () -> {
            isRetryScheduled = false;
            List.copyOf(failures.keySet()).forEach(this::reconcile);
            deleteUnplaced();
            cycle.schedule();
        });
    }
}
