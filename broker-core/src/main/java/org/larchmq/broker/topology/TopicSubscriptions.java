package org.larchmq.broker.topology;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.larchmq.broker.delivery.Feed;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.PositionEntry.GroupQueuesSet;
import org.larchmq.broker.journal.PositionEntry.GroupStartLimited;
import org.larchmq.broker.journal.TopologyEntry.GroupCreated;
import org.larchmq.broker.journal.TopologyEntry.SelectorChanged;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionCreated;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionDeleted;
import org.larchmq.broker.journal.TopologyEntry.Terms;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.redelivery.BranchKeys;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.selector.SelectorSyntaxException;
import org.larchmq.broker.selector.Selectors;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.ClientPolicy;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.Requester;
import org.larchmq.broker.session.ReservedSubscriptionNames;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.PreparedBranch;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.SubscriptionPolicy;
import org.larchmq.broker.state.SubscriptionTerms;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;

/**
 * Finds, makes and ends the subscriptions of topics by the rules of specification 8.3: what a name means, who may use it
 * with whom, and when other terms make it a new subscription. Shard thread only.
 */
public final class TopicSubscriptions {
    /** Selectors of durable subscriptions take heap without a consumer too, and are in the head of each segment. */
    private static final long MAX_DURABLE_SELECTOR_CHARS = 20_000_000;

    static final String END_THE_TRANSACTION =
            "commit it or roll it back first. If 'larchmq transactions list' does not show it,"
                    + " it is not prepared: close its connection, which has TRANSACTIONS in 'larchmq connection list'";
    static final String HELD_BY_A_BRANCH = "a distributed transaction has received from it; " + END_THE_TRANSACTION;

    private final BrokerSettings settings;
    private final DestinationPolicy policy;
    private final ShardState state;
    private final Journal journal;
    private final Feeds feeds;
    private final Selectors selectors;
    private final BranchKeys branchKeys;
    private final LongSupplier logEnd;
    private final RemovalRecorder recorder;
    private final ResumableSubscriptions resumable;
    private final SelectorChanges selectorChanges;
    private Consumer<SubscriptionName> durableUsed = name -> {};
    private Runnable roomCheck = () -> {};

    public TopicSubscriptions(
            BrokerSettings settings,
            DestinationPolicy policy,
            ShardState state,
            Journal journal,
            Feeds feeds,
            Selectors selectors,
            BranchKeys branchKeys,
            LongSupplier logEnd,
            RemovalRecorder recorder) {
        this.recorder = recorder;
        this.settings = settings;
        this.policy = policy;
        this.state = state;
        this.journal = journal;
        this.feeds = feeds;
        this.selectors = selectors;
        this.branchKeys = branchKeys;
        this.logEnd = logEnd;
        this.resumable = new ResumableSubscriptions(state, journal, feeds);
        this.selectorChanges = new SelectorChanges(policy, journal, feeds);
    }

    public SelectorChanges selectorChanges() {
        return selectorChanges;
    }

    DestinationPolicy policy() {
        return policy;
    }

    public ResumableSubscriptions resumable() {
        return resumable;
    }

    /** Sets the listener that runs before a durable subscription is opened, created, changed or deleted. It must not append. */
    public void onDurableUsed(Consumer<SubscriptionName> listener) {
        durableUsed = listener;
    }

    /** Sets a check that may refuse a consumer's new durable subscription with {@link ProtocolException}. */
    public void checkRoomWith(Runnable check) {
        roomCheck = check;
    }

    /** After recovery: durable subscriptions say what they want before they have a consumer. */
    public void recovered() {
        for (Destination destination : state.destinations()) {
            if (!destination.isTopic()) continue;
            for (Subscription subscription : destination.subscriptions()) feeds.feed(subscription);
        }
    }

    /**
     * The subscription that a new consumer of a topic reads; made when it is missing or was asked for differently.
     *
     * @throws ProtocolException when the name is in use otherwise, or cannot be one
     */
    public Subscription open(Client client, Destination topic, ConsumerRequest request) {
        ConsumerRequest.Terms asked = request.terms();
        boolean shared = asked.shared();
        boolean noLocal = asked.noLocal() && !shared;
        String text = request.source().condition();
        String selector = text.isBlank() ? "" : selectors.parse(text).text(); // equal ones have one text
        String token = asked.resumeToken().orElse("");
        if (!asked.durable() && !shared) {
            var own = new SubscriptionTerms(client.publisher(), "", false, false, noLocal, selector);
            Subscription inherited = resumable.reclaim(client, request, topic, own);
            Subscription opened = inherited != null ? inherited : create(topic, own, token);
            if (client.has(ClientPolicy.MANAGES_SUBSCRIPTIONS)) opened.policies(SubscriptionPolicy.MANAGED);
            return opened;
        }
        checkRequest(client, topic.kind(), asked);
        var terms = new SubscriptionTerms(
                client.subscriptionOwner(asked.global()), asked.name(), asked.durable(), shared, noLocal, selector);
        Subscription existing = state.findSubscription(terms.durable(), terms.owner(), terms.name());
        if (terms.durable() && (existing == null || asked.groupStart() != GroupStart.NONE))
            checkSelector(selector, existing);
        if (terms.durable() && existing == null && !topic.isRetryTopic()) roomCheck.run();
        if (asked.groupStart() != GroupStart.NONE) return openGroup(topic, terms, existing, asked.groupStart());
        if (existing == null) {
            if (terms.durable()) checkCount(state.durableSubscriptions());
            return create(topic, terms, token);
        }
        boolean active = feeds.consumers(existing) > 0;
        if (existing.terms().shared() != shared) throw conflict(existing);
        SubscriptionDefinition current = SubscriptionDefinition.of(existing);
        SubscriptionDefinition wanted = SubscriptionDefinition.of(client, request.source(), asked);
        boolean widens = request.source().widens();
        boolean same = existing.destination() == topic
                && (terms.durable()
                        ? current.admits(wanted, widens) || widens && current.differsOnlyInSelector(wanted)
                        : SubscriptionDefinition.isSame(existing.terms(), terms));
        if (same && (shared || !active)) {
            if (widens && !current.admits(wanted, true))
                changeSelector(existing, current.widenedBy(selector).terms());
            selectorChanges.warnIfWider(existing, selector);
            if (terms.durable()) durableUsed.accept(SubscriptionName.of(existing));
            state.resumption().resume(existing, token, false);
            return existing;
        }
        if (active && shared && terms.durable() && !existing.isGroup() && current.differsOnlyInSelector(wanted))
            throw inUse(existing, "it has another selector; " + SelectorChanges.remedy(current, wanted));
        if (active) throw inUse(existing, same ? "it is not shared" : "it has another topic or selector");
        if (widens) throw SelectorChanges.refusalOfReplacement(current);
        checkNotHeldByBranch(existing);
        if (terms.durable()) checkSelector(selector, existing);
        else end(existing);
        if (terms.durable() && selectorChanges.protectsBacklog(current) && state.hasBacklog(existing))
            throw SelectorChanges.refusal(current, wanted);
        return create(topic, terms, token); // one entry ends the durable one that is there, and makes the other
    }

    /** Changes in place a subscription that is only on this shard. */
    public void changeSelector(Subscription existing, SubscriptionTerms next) {
        checkChange(existing.terms(), next);
        durableUsed.accept(SubscriptionName.of(existing));
        selectorChanges.apply(existing, next);
    }

    /** Throws {@link ProtocolException} unless the feature levels and limits allow a change in place. */
    public void checkChange(SubscriptionTerms before, SubscriptionTerms next) {
        selectorChanges.requireFeatureLevel();
        checkSelectorChars(next.selectorChars() - before.selectorChars());
    }

    public Subscription openGroup(Destination topic, SubscriptionTerms terms, Subscription existing, GroupStart start) {
        journal.require(FeatureLevel.V2, "a consumer group");
        durableUsed.accept(new SubscriptionName(terms.owner(), terms.name()));
        if (existing == null) {
            checkCount(state.durableSubscriptions());
            TopicQueues.start(journal, topic);
            int id = state.nextId();
            journal.append(
                    new GroupCreated(id, topic.id(), startsAtRetained(topic, start), terms.name(), terms.selector()));
            Subscription group = made(state.durableSubscription(id));
            if (start == GroupStart.POSITIONS && topic.positions() != null) {
                setUncommitted(group, TopicQueues.readQueues(policy, topic));
                GroupStartLimited limit = topic.positions().startLimit(group);
                if (journal.supports(FeatureLevel.V4)) journal.append(limit);
                else topic.positions().limitStartInMemory(limit);
            }
            return group;
        }
        if (existing.destination() != topic) throw inUse(existing, "it belongs to another topic");
        String previous = existing.terms().selector();
        if (!Selector.isSame(previous, terms.selector())) {
            journal.append(new SelectorChanged(existing.id(), terms.selector()));
            BacklogDeletion.filterChanged(existing, previous, terms.selector());
            feeds.feed(existing).selectorChanged();
        }
        // a later consumer that pulls must continue where the acknowledging ones have stopped
        if (start != GroupStart.POSITIONS) setUncommitted(existing, 0);
        return existing;
    }

    private void setUncommitted(Subscription group, int queues) {
        if (group.destination().positions() == null) return;
        GroupQueuesSet before = group.destination().positions().queuesOf(group);
        var wanted = new GroupQueuesSet(group.id(), GroupQueuesSet.firstQueues(queues), before.reset());
        if (!wanted.equals(before)) journal.append(wanted);
    }

    private static boolean startsAtRetained(Destination topic, GroupStart start) {
        if (topic.retention() == null) return false;
        return start == GroupStart.EARLIEST
                || start == GroupStart.POSITIONS
                || topic.subscriptions().stream().noneMatch(Subscription::isDurable)
                || (topic.positions() == null
                        ? topic.retainsFirstMessages()
                        : !topic.positions().isTrimmed());
    }

    /** The durable subscriptions of all topics and patterns. */
    public List<Subscription> durable() {
        return state.destinations().stream()
                .filter(Destination::isTopic)
                .flatMap(topic -> topic.subscriptions().stream())
                .filter(Subscription::isDurable)
                .toList();
    }

    /** Returns the topic of a shared non-durable subscription that has consumers. */
    public Optional<String> topicOfShared(String owner, String name) {
        return Optional.ofNullable(state.findSubscription(false, owner, name))
                .filter(found -> feeds.feed(found).hasConsumers())
                .map(found -> found.destination().name());
    }

    /** Validates a request for a durable subscription whose topic may be on other shards. */
    public void checkDefinition(Client client, ConsumerRequest.Source source, ConsumerRequest.Terms asked) {
        if (source.kind() != DestinationKind.TOPIC
                || !asked.durable()
                || TemporaryDestinations.isReserved(Names.checkName(source.name()))) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION, "only a durable subscription of a permanent topic can be defined");
        }
        Destinations.checkNotReserved(true, source.name());
        checkRequest(client, source.kind(), asked);
        try {
            if (!source.condition().isEmpty()) selectors.parse(source.condition());
        } catch (SelectorSyntaxException e) {
            throw new ProtocolException(ErrorCode.INVALID_SELECTOR, e.getMessage());
        }
    }

    static void checkRequest(Client client, DestinationKind kind, ConsumerRequest.Terms asked) {
        String name = asked.name();
        ReservedSubscriptionNames.checkMayUse(client, name);
        if (name.isEmpty() || name.length() > Names.MAX_NAME_BYTES) {
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE,
                    "a subscription name must have 1 to " + Names.MAX_NAME_BYTES + " characters, not " + name.length());
        }
        if (!Names.isText(name)) {
            throw new ProtocolException(ErrorCode.ILLEGAL_STATE, "a subscription name has an unpaired surrogate");
        }
        if (asked.durable() && kind.isTemporary()) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION, "a temporary topic cannot have a durable subscription");
        }
        if (!asked.shared() && client.subscriptionOwner(asked.global()).isEmpty()) {
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE, "an unshared durable subscription needs a connection with a client id");
        }
    }

    /** @param existing the subscription of the same name; null for none */
    public void checkSelector(String selector, Subscription existing) {
        if (selector.startsWith(Selector.CONVERT_STRINGS))
            journal.require(FeatureLevel.V2, "a durable selector with " + Selector.CONVERT_STRINGS);
        checkSelectorChars(
                selector.length() - (existing == null ? 0 : existing.terms().selectorChars()));
    }

    private void checkSelectorChars(int more) {
        if (more <= 0 || state.durableSelectorChars() + more <= MAX_DURABLE_SELECTOR_CHARS) return;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "the selectors of all durable subscriptions have " + state.durableSelectorChars()
                        + " characters, of at most " + MAX_DURABLE_SELECTOR_CHARS
                        + "; unsubscribe some, or use shorter selectors");
    }

    /** Throws LIMIT_REACHED if there cannot be another durable subscription. */
    public void checkCount(int existing) {
        settings.limits().heap().checkBelow(HeapLimit.Level.NEARLY_FULL);
        int most = settings.limits().maxDestinations();
        if (existing < most) return;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "there are already " + most
                        + " durable subscriptions, the maximum (limits.maxDestinations); unsubscribe some or raise it");
    }

    Subscription create(Destination topic, SubscriptionTerms terms, String resumeToken) {
        if (!terms.durable()) {
            Subscription subscription = state.subscribe(topic, terms, logEnd.getAsLong());
            state.resumption().resume(subscription, resumeToken, true);
            return made(subscription);
        }
        durableUsed.accept(new SubscriptionName(terms.owner(), terms.name()));
        var created = new SubscriptionCreated(
                state.nextId(),
                topic.id(),
                new Terms(terms.owner(), terms.name(), terms.shared(), terms.noLocal(), terms.selector()));
        Subscription replaced = state.findSubscription(true, terms.owner(), terms.name());
        if (replaced == null) {
            journal.append(created);
        } else {
            String cause =
                    BacklogDeletion.replaced(replaced.destination().name(), replaced.terms(), topic.name(), terms);
            BacklogDeletion.runDurable(state, replaced, cause, () -> journal.append(created));
        }
        Subscription subscription = made(state.findSubscription(true, terms.owner(), terms.name()));
        selectorChanges.apply(subscription, terms); // an import or a new partition brings earlier selectors
        return subscription;
    }

    /** Its feed says from the first message on what it wants. */
    private Subscription made(Subscription subscription) {
        feeds.feed(subscription);
        return subscription;
    }

    /** The last consumer of one that is not durable has gone. */
    public void end(Subscription subscription) {
        resumable.ended(subscription);
        BacklogDeletion.run(subscription, "its last consumer has left", () -> state.unsubscribe(subscription));
    }

    /**
     * Deletes a durable subscription with its messages.
     *
     * @param clientId whose it is; empty for one of clients without an id
     * @param cause is logged if there were messages
     * @throws ProtocolException SUBSCRIPTION_UNKNOWN or SUBSCRIPTION_IN_USE
     */
    public void unsubscribe(String clientId, String name, String cause) {
        unsubscribe(clientId, name, cause, Requester.UNKNOWN);
    }

    public void unsubscribe(String clientId, String name, String cause, Requester requester) {
        Subscription unused = findUnused(clientId, name);
        durableUsed.accept(SubscriptionName.of(unused));
        recorder.beforeDeletion(unused, requester);
        BacklogDeletion.runDurable(state, unused, cause, () -> journal.append(new SubscriptionDeleted(unused.id())));
    }

    /**
     * Returns a durable subscription that {@link #unsubscribe} would delete.
     *
     * @throws ProtocolException SUBSCRIPTION_UNKNOWN or SUBSCRIPTION_IN_USE
     */
    public Subscription findUnused(String clientId, String name) {
        Subscription subscription = state.findSubscription(true, clientId, name);
        if (subscription == null) {
            throw new ProtocolException(
                    ErrorCode.SUBSCRIPTION_UNKNOWN, "there is no durable subscription " + text(clientId, name));
        }
        Feed feed = feeds.feed(subscription);
        if (feeds.consumers(subscription) > 0) throw inUse(subscription, "close its consumers first");
        if (feed.isInUse())
            throw inUse(
                    subscription,
                    "messages received from it are not acknowledged or committed; do that first, or close the session that holds them");
        checkNotHeldByBranch(subscription);
        return subscription;
    }

    /** What a distributed transaction has received comes back when it is rolled back, and needs somewhere to go. */
    private void checkNotHeldByBranch(Subscription subscription) {
        PreparedBranch holder = state.branches().holderOf(subscription);
        if (holder != null) {
            throw inUse(
                    subscription,
                    "the prepared transaction " + holder.id()
                            + " has received from it; commit it or roll it back first");
        }
        if (branchKeys.holdsUnloggedOf(subscription)) throw inUse(subscription, HELD_BY_A_BRANCH);
    }

    private static String text(String clientId, String name) {
        return "'" + name + "' " + (clientId.isEmpty() ? "without client id" : "of client id '" + clientId + "'");
    }

    private static ProtocolException inUse(Subscription existing, String why) {
        return new ProtocolException(
                ErrorCode.SUBSCRIPTION_IN_USE,
                "the subscription '" + existing.terms().name() + "' of " + existing.destination() + " is in use: "
                        + why);
    }

    private static ProtocolException conflict(Subscription existing) {
        return new ProtocolException(
                ErrorCode.SUBSCRIPTION_CONFLICT,
                "the durable subscription '" + existing.terms().name() + "' of " + existing.destination() + " is "
                        + (existing.terms().shared() ? "shared" : "not shared")
                        + "; use it as such, choose another name, or unsubscribe it, which deletes its backlog");
    }
}
