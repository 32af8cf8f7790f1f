package org.larchmq.broker.query;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.commit.Slices;
import org.larchmq.broker.delivery.Consumer;
import org.larchmq.broker.delivery.Feed;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.delivery.UnacknowledgedCounts;
import org.larchmq.broker.door.OpenSession;
import org.larchmq.broker.door.Rooms;
import org.larchmq.broker.door.Sessions;
import org.larchmq.broker.exclusive.ExclusiveRole;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.redelivery.FailureStatus;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.GroupMember;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.session.Views.ConnectionView;
import org.larchmq.broker.session.Views.ConsumerView;
import org.larchmq.broker.session.Views.Counts;
import org.larchmq.broker.session.Views.DestinationView;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.SubscriptionView;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.SubscriptionPolicy;
import org.larchmq.broker.state.SubscriptionTerms;
import org.larchmq.broker.state.Traffic.Event;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Wildcards;

/** Lists what clients have made: filtered, sorted and paged here, in slices. Shard thread only. */
public final class Listings {
    /** What destinations are sorted by; the highest figure comes first. */
    public enum Order {
        NAME,
        UNSETTLED,
        DELAYED,
        CONSUMERS,
        IN,
        OUT,
        IN_PER_SECOND,
        OUT_PER_SECOND,
        ACKNOWLEDGED_PER_SECOND
    }

    /** What subscriptions are sorted by. Only by topic do the pages of a busy broker have each of them once. */
    public enum SubscriptionOrder {
        LAG,
        TOPIC
    }

    /** What retentions are sorted by. Only by name do the pages of a busy broker have each of them once. */
    public enum RetentionOrder {
        SIZE,
        NAME
    }

    /** Chooses destinations. */
    public interface Filter {
        boolean accepts(boolean isTopic, String name);
    }

    private final ShardState state;
    private final DestinationPolicy policy;
    private final Ownership ownership;
    private final Sessions sessions;
    private final Feeds feeds;
    private final FailureStatus failureStatus;
    private final Slices slices;
    private final Ages ages;
    private final DestinationRates rates;

    public Listings(
            Rooms rooms,
            Sessions sessions,
            Feeds feeds,
            FailureStatus failureStatus,
            Slices slices,
            Ages ages,
            long startedNanos) {
        this.state = rooms.shard().state();
        this.policy = rooms.settings().policy();
        this.ownership = rooms.topology().ownership();
        this.sessions = sessions;
        this.feeds = feeds;
        this.failureStatus = failureStatus;
        this.slices = slices;
        this.ages = ages;
        this.rates = new DestinationRates(rooms.shard(), slices, startedNanos);
    }

    /** @throws ProtocolException INVALID_DESTINATION */
    public static Destination find(ShardState state, boolean isTopic, String name) {
        Destination found = state.find(isTopic, name);
        Destination pattern = isTopic ? state.patterns().find(name) : null;
        if (pattern != null && (found == null || found.subscriptions().isEmpty())) return pattern;
        if (found != null) return found;
        throw new ProtocolException(
                ErrorCode.INVALID_DESTINATION, "there is no " + (isTopic ? "topic" : "queue") + " '" + name + "'");
    }

    /** Like {@link #find}, but prefers a topic to the pattern of the same name, which has neither delayed messages nor deduplication IDs. */
    public static Destination findLiteral(ShardState state, boolean isTopic, String name) {
        Destination found = state.find(isTopic, name);
        return found != null ? found : find(state, isTopic, name);
    }

    static String address(Destination destination) {
        return Views.address(destination.isTopic(), destination.name());
    }

    public static Counts counts(ToLongFunction<Event> of) {
        return new Counts(
                of.applyAsLong(Event.IN),
                of.applyAsLong(Event.OUT),
                of.applyAsLong(Event.ACKNOWLEDGED),
                of.applyAsLong(Event.REDELIVERED),
                of.applyAsLong(Event.DEAD_LETTERED),
                of.applyAsLong(Event.EXPIRED),
                of.applyAsLong(Event.DROPPED),
                of.applyAsLong(Event.DUPLICATE),
                of.applyAsLong(Event.SUPERSEDED),
                of.applyAsLong(Event.CONSUMER_TIMEOUT),
                of.applyAsLong(Event.EXCUSED));
    }

    // ---- destinations

    public CompletableFuture<Page<DestinationView>> destinations(Filter filter, Order order, String after, int limit) {
        Ranking<Destination> ranking = new Ranking<>(after, limit);
        return slices.each(state.inventory().iterator(), each -> {
                    if (!each.isTraceTopic() && filter.accepts(each.isTopic(), each.name()))
                        ranking.offer(figure(each, order), each.name(), each.id(), each);
                })
                .thenCompose(done -> describe(ranking, this::view));
    }

    /** Updates the message rates of all destinations, and returns the addresses of the busiest. */
    public CompletableFuture<List<String>> sampleRates(int limit) {
        return rates.sample(limit)
                .thenApply(busiest -> busiest.page().map(Listings::address).items());
    }

    public DestinationView destination(boolean isTopic, String name) {
        return view(find(state, isTopic, name));
    }

    /** Lists the destinations with retention, the largest first. */
    public CompletableFuture<Page<Views.RetentionView>> retentions(
            Filter filter, RetentionOrder order, String after, int limit) {
        Ranking<Retention> ranking = new Ranking<>(after, limit);
        return slices.each(state.retentions().iterator(), each -> {
                    Destination of = each.destination();
                    long figure = order == RetentionOrder.SIZE ? each.bytes() : 0;
                    if (filter.accepts(of.isTopic(), of.name())) ranking.offer(figure, of.name(), of.id(), each);
                })
                .thenCompose(done -> describe(ranking, Listings::view));
    }

    private static Views.RetentionView view(Retention retention) {
        return new Views.RetentionView(
                address(retention.destination()),
                retention.messages(),
                retention.bytes(),
                Instant.ofEpochMilli(retention.sinceMillis()),
                retention.isTruncated(),
                retention.destination().isPattern());
    }

    /** Returns the message lists of permanent destinations from a key on. The total counts the messages of all those lists. */
    public CompletableFuture<Page<MessageList>> messageLists(Filter filter, long fromKey, int limit) {
        Ranking<MessageList> ranking = new Ranking<>("", limit);
        long[] messages = {0};
        return slices.each(state.inventory().iterator(), each -> {
                    if (each.kind().isTemporary() || each.isTraceTopic()) return;
                    if (!filter.accepts(each.isTopic(), each.name())) return;
                    for (MessageList list : MessageList.of(each)) {
                        if (list.key() < fromKey) continue;
                        ranking.offer(-list.key(), "", 0, list);
                        messages[0] += list.messages();
                    }
                })
                .thenApply(done -> {
                    Page<MessageList> page = ranking.page();
                    return new Page<>(page.items(), page.next(), Optional.of(messages[0]));
                });
    }

    /**
     * Whether a wildcard subscription receives from a rule's topics without taking the rule's settings. Of those on other shards,
     * only the durable ones are known.
     */
    public boolean hasWiderSubscription(DestinationPattern rule) {
        Stream<String> local = state.patterns().match(rule.name()).stream()
                .filter(each -> !each.subscriptions().isEmpty())
                .map(Destination::name);
        Stream<String> remote = ownership.definitions().stream()
                .filter(SubscriptionDefinition::isPattern)
                .map(SubscriptionDefinition::topic)
                .filter(pattern -> Wildcards.matches(pattern, rule.name()));
        return Stream.concat(local, remote)
                .anyMatch(pattern -> !Wildcards.isCoveredBy(pattern, name -> rule.matches(true, name)));
    }

    /** Whether a rule's topics have a consumer that sends no acknowledgements, so that the broker never learns of its failures. */
    public boolean hasUntrackedConsumer(DestinationPattern rule) {
        return state.destinations().stream()
                .filter(each -> each.isTopic() && !each.subscriptions().isEmpty())
                .filter(each -> each.isPattern()
                        ? Wildcards.isCoveredBy(each.name(), name -> rule.matches(true, name))
                        : rule.matches(true, each.name()))
                .flatMap(each -> each.subscriptions().stream())
                .map(feeds::find)
                .anyMatch(feed -> feed != null && feed.openConsumers().stream().anyMatch(Consumer::isUntracked));
    }

    /** Counts a topic's scheduled messages on this shard if a wildcard subscription matches the topic; otherwise 0. */
    public long scheduledForWildcards(String name) {
        Destination topic = state.find(true, name);
        boolean isMatched = state.patterns().matching(topic).stream()
                .anyMatch(each -> !each.subscriptions().isEmpty());
        return topic != null && isMatched ? topic.delayedMessages() : 0;
    }

    /** Whether a topic that feeds a durable subscription has scheduled messages on this shard. */
    public boolean hasScheduledFor(String clientId, String name) {
        Subscription subscription = state.findSubscription(true, clientId, name);
        return subscription != null && state.scheduledFor(subscription.destination()) > 0;
    }

    /** Whether a name stands for the wildcard subscriptions of this shard, and not for a topic. */
    public boolean isOnlyPattern(String name) {
        return state.patterns().find(name) != null && state.find(true, name) == null;
    }

    /** Whether this shard has a topic of this name, but no queue. */
    public boolean hasOnlyTopic(String name) {
        return state.find(true, name) != null && state.find(false, name) == null;
    }

    public boolean isTemporary(boolean isTopic, String name) {
        Destination found = state.find(isTopic, name);
        return found != null && found.kind().isTemporary();
    }

    /** The names of the existing queues for dead letters and expired messages, sorted. */
    public List<String> deadLetterQueues() {
        return state.destinations().stream()
                .filter(policy::isDeadLetterQueue)
                .map(Destination::name)
                .sorted()
                .toList();
    }

    private long figure(Destination destination, Order order) {
        return switch (order) {
            case NAME -> 0;
            case UNSETTLED -> destination.unsettledMessages();
            case DELAYED -> destination.delayedMessages();
            case CONSUMERS -> consumers(destination);
            case IN -> destination.counted(Event.IN);
            case OUT -> destination.counted(Event.OUT);
            case IN_PER_SECOND -> Math.round(10 * DestinationRates.inPerSecond(destination));
            case OUT_PER_SECOND -> Math.round(10 * DestinationRates.outPerSecond(destination));
            case ACKNOWLEDGED_PER_SECOND -> Math.round(10 * DestinationRates.acknowledgedPerSecond(destination));
        };
    }

    private int consumers(Destination destination) {
        int sum = 0;
        for (Subscription each : destination.subscriptions()) sum += feeds.consumers(each);
        return sum;
    }

    private DestinationView view(Destination destination) {
        var unacknowledgedCounts = new UnacknowledgedCounts(state, feeds);
        FailureStatus failures = failureStatus;
        Optional<String> circuit = Optional.empty();
        long postponed = 0;
        long ready = 0;
        long unacknowledged = 0;
        for (Subscription each : destination.subscriptions()) {
            postponed += failures.postponed(each);
            if (circuit.isEmpty())
                circuit = failures.openCircuit(each)
                        .map(open -> each.terms().name().isEmpty()
                                ? open
                                : each.terms().name() + ": " + open);
            long held = unacknowledgedCounts.of(each);
            ready = Math.max(ready, each.unsettled() - held);
            unacknowledged = Math.max(unacknowledged, held);
        }
        return new DestinationView(
                address(destination),
                destination.unsettledMessages(),
                destination.delayedMessages(),
                consumers(destination),
                destination.isTopic() ? destination.subscriptions().size() : 0,
                ages.seconds(destination),
                policy.isPaused(destination) || (!destination.isTopic() && isPaused(destination.onlySubscription())),
                destination.kind().isTemporary(),
                policy.isDeadLetterQueue(destination),
                counts(destination::counted),
                ready,
                unacknowledged,
                DestinationRates.inPerSecond(destination),
                DestinationRates.outPerSecond(destination),
                policy.hasOnDemandLifetime(destination)
                        && !destination.hasDurableSubscriptions()
                        && destination.delayedMessages() == 0
                        && destination.positions() == null
                        && (destination.retention() == null
                                || destination.retention().messages() == 0),
                destination.isOnDemand(),
                postponed,
                circuit,
                DestinationRates.acknowledgedPerSecond(destination),
                hasLiteralTopic(destination) ? Optional.of(true) : Optional.empty());
    }

    private boolean hasLiteralTopic(Destination named) {
        return named.isTopic() && Wildcards.isPattern(named.name()) && state.find(true, named.name()) != null;
    }

    // ---- subscriptions

    /** Lists subscriptions of topics, the one that lags most first. */
    public CompletableFuture<Page<SubscriptionView>> subscriptions(Filter filter, String after, int limit) {
        return subscriptions(filter, "", SubscriptionOrder.LAG, after, limit);
    }

    /** @param search part of the name or the client id */
    public CompletableFuture<Page<SubscriptionView>> subscriptions(
            Filter filter, String search, SubscriptionOrder order, String after, int limit) {
        return rankSubscriptions(
                filter,
                each -> each.terms().name().contains(search) || clientIdOf(each).contains(search),
                order,
                after,
                limit);
    }

    /** Lists the durable subscriptions of topics, the one that lags most first. */
    public CompletableFuture<Page<SubscriptionView>> durableSubscriptions(Filter filter, int limit) {
        return rankSubscriptions(filter, Subscription::isDurable, SubscriptionOrder.LAG, "", limit);
    }

    private CompletableFuture<Page<SubscriptionView>> rankSubscriptions(
            Filter filter, Predicate<Subscription> isListed, SubscriptionOrder order, String after, int limit) {
        Ranking<Subscription> ranking = new Ranking<>(after, limit);
        return slices.eachSubscription(topic -> topic.isTopic() && filter.accepts(true, topic.name()), each -> {
                    if (!isListed.test(each)) return;
                    long figure = order == SubscriptionOrder.LAG ? each.unsettled() : 0;
                    long number = each.id() != 0 ? each.id() : -System.identityHashCode(each);
                    ranking.offer(figure, each.destination().name(), number, each);
                })
                .thenCompose(done -> describe(ranking, this::view));
    }

    private static String clientIdOf(Subscription subscription) {
        SubscriptionTerms terms = subscription.terms();
        return terms.name().isEmpty() && !subscription.has(SubscriptionPolicy.LISTED_BY_CLIENT_ID) ? "" : terms.owner();
    }

    /** Includes the pause that a consumer has asked for. */
    private boolean isPaused(Subscription subscription) {
        Feed feed = feeds.find(subscription);
        return feed == null ? policy.isPaused(subscription) : feed.isPaused();
    }

    private SubscriptionView view(Subscription subscription) {
        SubscriptionTerms terms = subscription.terms();
        return new SubscriptionView(
                address(subscription.destination()),
                terms.name(),
                clientIdOf(subscription),
                terms.durable(),
                terms.shared(),
                subscription.unsettled(),
                ages.seconds(subscription, true),
                feeds.consumers(subscription),
                terms.selector(),
                new UnacknowledgedCounts(state, feeds).of(subscription),
                terms.noLocal(),
                subscription.isGroup(),
                subscription.destination().isPattern(),
                subscription.consumedPerSecond(),
                subscription.dropped(),
                terms.earlierSelectors(),
                isPaused(subscription));
    }

    // ---- connections and their consumers

    /** @param search part of the user, the application, the client id or the address */
    public CompletableFuture<Page<ConnectionView>> connections(String search, String after, int limit) {
        Ranking<OpenSession> ranking = new Ranking<>(after, limit);
        return slices.each(List.copyOf(sessions.all()).iterator(), session -> {
                    Client client = session.client();
                    if (client.user().contains(search) || client.describe().contains(search))
                        ranking.offer(0, "", client.number(), session);
                })
                .thenCompose(done -> describe(ranking, Listings::view));
    }

    public ConnectionView connection(long id) {
        return view(sessions.find(id));
    }

    private static ConnectionView view(OpenSession session) {
        Client client = session.client();

        return new ConnectionView(
                client.number(),
                client.user(),
                client.clientId(),
                client.caller().address(),
                client.product(),
                client.sent(),
                session.consumers().all().size() + session.groups().consumers().size(),
                session.consumers().browsers(),
                session.transactions().open().size(),
                session.transactions().share().messages(),
                session.destinations().temporaries(),
                client.protocol(),
                Optional.of(client.caller().identity())
                        .filter(Identity::isExternal)
                        .map(identity -> identity.source().toString()),
                client.application(),
                client.producerGroups());
    }

    private record Owned(Client client, int id, Destination from, Supplier<ConsumerView> view) {}

    /** @param connection 0 for all */
    public CompletableFuture<Page<ConsumerView>> consumers(Filter filter, long connection, String after, int limit) {
        Ranking<Owned> ranking = new Ranking<>(after, limit);
        List<OpenSession> chosen = connection == 0 ? List.copyOf(sessions.all()) : List.of(sessions.find(connection));
        Iterator<Owned> all = chosen.stream()
                .flatMap(session -> consumersOf(session).stream())
                .iterator();
        return slices.each(all, each -> {
                    if (!filter.accepts(each.from.isTopic(), each.from.name())) return;
                    ranking.offer(
                            0, each.from.name(), each.client.number() << 32 | Integer.toUnsignedLong(each.id), each);
                })
                .thenCompose(done -> describe(ranking, each -> each.view.get()));
    }

    /** Consumers that read by position hold no messages, and get negative ids. */
    private List<Owned> consumersOf(OpenSession session) {
        Client client = session.client();
        List<Owned> open = new ArrayList<>();
        for (Consumer each : session.consumers().all()) {
            Destination from = each.feed().subscription().destination();
            // a closed one keeps its destination in use until its session settles the messages
            if (!each.isClosed() || each.heldMessages() > 0)
                open.add(new Owned(client, each.id(), from, () -> view(session, each)));
        }
        int id = 0;
        for (GroupMember.Subscription each : session.groups().consumers()) {
            Destination topic = state.find(true, each.name());
            if (topic == null) continue;
            var view = new ConsumerView(
                    address(topic),
                    client.number(),
                    client.user(),
                    client.clientId(),
                    0,
                    0,
                    each.filter(),
                    false,
                    0,
                    client.application());
            open.add(new Owned(client, --id, topic, () -> view));
        }
        return open;
    }

    private static ConsumerView view(OpenSession session, Consumer consumer) {
        Client client = session.client();
        Subscription subscription = consumer.feed().subscription();
        String selector =
                consumer.selectorText().isEmpty() ? subscription.terms().selector() : consumer.selectorText();
        return new ConsumerView(
                address(subscription.destination()),
                client.number(),
                client.user(),
                client.clientId(),
                consumer.heldMessages(),
                consumer.prefetchedMessages(),
                selector,
                ExclusiveRole.isStandby(consumer),
                session.consumers().timeouts().holdOf(consumer).heldMillis() / 1000,
                client.application());
    }

    private <T, V> CompletableFuture<Page<V>> describe(Ranking<T> ranking, Function<T, V> view) {
        Page<T> page = ranking.page();
        List<V> views = new ArrayList<>();
        return slices.each(page.items().iterator(), item -> views.add(view.apply(item)))
                .thenApply(done -> new Page<>(views, page.next(), page.total()));
    }

    public boolean isTraceTopic(boolean isTopic, String name) {
        return Destination.isTraceTopic(isTopic, name);
    }
}
