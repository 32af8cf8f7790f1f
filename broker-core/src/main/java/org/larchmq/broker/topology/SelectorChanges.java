package org.larchmq.broker.topology;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.delivery.SubscriptionSweep;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.TopologyEntry.SelectorSet;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.selector.SelectorHistory;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.SubscriptionTerms;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.WideningSelector;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the selectors of this shard's durable subscriptions in place, and protects backlogs from replacement. Shard thread only. */
@NullMarked
public final class SelectorChanges {
    private static final Logger LOG = LoggerFactory.getLogger(SelectorChanges.class);
    private static final int MAX_SWEEP_STEPS = 4;
    private static final String FEATURE = "changing a selector in place";

    private final DestinationPolicy policy;
    private final Journal journal;
    private final Feeds feeds;
    /** Some containers open a consumer for each message. */
    private final Set<Subscription> warned = Collections.newSetFromMap(new WeakHashMap<>());

    private ObjIntConsumer<String> levelOfShards = (feature, level) -> {};

    SelectorChanges(DestinationPolicy policy, Journal journal, Feeds feeds) {
        this.policy = policy;
        this.journal = journal;
        this.feeds = feeds;
    }

    /** @param check throws {@link ProtocolException} if another shard lacks a feature level */
    public void requireLevelOfShards(ObjIntConsumer<String> check) {
        levelOfShards = check;
    }

    /** To be called on main before a change. An older broker would take the new selector for a replacement. */
    public void requireFeatureLevel() {
        journal.require(FeatureLevel.V5, FEATURE);
        levelOfShards.accept(FEATURE, FeatureLevel.V5);
    }

    /** Gives a subscription the selectors of these terms, unless it has them. */
    public void apply(Subscription subscription, SubscriptionTerms next) {
        SubscriptionTerms before = subscription.terms();
        boolean isSame = Selector.isSame(before.selector(), next.selector());
        if (isSame && before.earlierSelectors().equals(next.earlierSelectors())) return;
        journal.require(FeatureLevel.V5, FEATURE);
        sweep(subscription);
        journal.append(new SelectorSet(subscription.id(), next.selector(), next.earlierSelectors()));
        if (isSame) return;
        warned.remove(subscription);
        feeds.feed(subscription).selectorChanged();
        sweep(subscription);
        LOG.info(
                "LMQ287 The durable {} on {} has changed its {} in place",
                SubscriptionName.of(subscription),
                subscription.destination(),
                BacklogDeletion.change("selector", before.selector(), next.selector()));
    }

    /** Settles now what the selector rejects, so that a wider one does not bring it back. The rest of a long backlog follows later. */
    private void sweep(Subscription subscription) {
        SubscriptionSweep sweep = feeds.sweepOf(subscription);
        try {
            for (int step = 0; sweep != null && step < MAX_SWEEP_STEPS; step++)
                if (sweep.advance(new SubscriptionSweep.Step())) return;
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e; // the scheduled sweep repeats it
        }
    }

    /** Warns of a consumer that attaches with an earlier selector, which asks for messages that are no longer kept. */
    void warnIfWider(Subscription subscription, String stated) {
        if (SelectorHistory.includes(subscription.terms().selector(), stated) || !warned.add(subscription)) return;
        LOG.warn(
                "LMQ289 A consumer of the durable {} on {} states an earlier selector, and gets only what the current one keeps."
                        + " Remedy: update the consumer, or run: {}",
                SubscriptionName.of(subscription),
                subscription.destination(),
                SubscriptionDefinition.of(subscription).widenCommand(stated));
    }

    /**
     * Whether a consumer may replace a subscription only while that is empty. Protocols replace those of their sessions freely.
     * A consumer group is always protected, because its RocketMQ consumers have given it a selector that no application has written.
     */
    public boolean protectsBacklog(SubscriptionDefinition existing) {
        if (existing.isGroup()) return true;
        return !existing.terms().isManaged()
                && policy.of(true, existing.topic(), DestinationSettings.REPLACE_SUBSCRIPTIONS)
                        == DestinationSettings.Replacement.IF_EMPTY;
    }

    /** The refusal of a widening consumer, which replaces no subscription: even an empty one may be another application's. */
    public static ProtocolException refusalOfReplacement(SubscriptionDefinition existing) {
        return new ProtocolException(
                ErrorCode.SUBSCRIPTION_CONFLICT,
                "the durable " + existing.name() + " exists on topic://" + existing.topic()
                        + ", and this consumer's topic or noLocal differs; choose another name, or delete that subscription"
                        + " and its backlog with: " + existing.deleteCommand());
    }

    /** The refusal of a consumer that would delete a protected backlog. */
    public static ProtocolException refusal(SubscriptionDefinition existing, SubscriptionDefinition wanted) {
        String remedy = existing.differsOnlyInSelector(wanted)
                ? remedy(existing, wanted)
                : "its topic or noLocal differs, so consume the backlog first, choose another name, or run: "
                        + existing.deleteCommand();
        return new ProtocolException(
                ErrorCode.SUBSCRIPTION_CONFLICT,
                "this consumer would replace the durable " + existing.name() + " of topic://" + existing.topic()
                        + " and delete its backlog, which includes the topic's scheduled messages; " + remedy);
    }

    public static String remedy(SubscriptionDefinition existing, SubscriptionDefinition wanted) {
        if (existing.isGroup()) {
            String selector = existing.terms().selector();
            return "it is a RocketMQ consumer group, so first consume the backlog "
                    + (selector.isEmpty() ? "without a selector" : "with the selector \"" + selector + "\"")
                    + ", choose another name, or run: " + existing.deleteCommand();
        }
        return "to change the selector in place, put " + WideningSelector.PREFIX + " before it, or run: "
                + existing.widenCommand(wanted.terms().selector());
    }
}
