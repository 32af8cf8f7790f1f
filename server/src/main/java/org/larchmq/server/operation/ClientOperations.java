package org.larchmq.server.operation;

import static org.larchmq.server.operation.Operation.*;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.larchmq.broker.Inspection;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.query.Listings;
import org.larchmq.broker.session.Views.ConnectionView;
import org.larchmq.broker.session.Views.ConsumerView;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.SubscriptionView;
import org.larchmq.broker.sharding.BrokerEndpoints;
import org.larchmq.routing.Routes;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.monitor.Words;
import org.larchmq.server.security.Security;
import org.larchmq.wire.BrokerAddress;

/** Operations on connections, consumers and subscriptions. */
public final class ClientOperations {
    private static final Parameter<Optional<Address>> OF = Parameter.address(
                    "destination", "Only those of this queue, or topic://NAME.")
            .optional();
    private static final Parameter<Optional<Address>> OF_TOPIC = Parameter.address(
                    "destination", "Only those of this topic, written as topic://NAME.")
            .map(ClientOperations::checkTopic)
            .optional();
    private static final Parameter<String> SEARCH = Parameter.text(
                    "search", "Only those with this text in user, application, client id or address.")
            .or("");
    private static final Parameter<String> NAME_SEARCH = Parameter.text(
                    "search", "Only names or client ids that contain this text.")
            .or("");
    private static final Parameter<Listings.SubscriptionOrder> SORT = Parameter.choice(
                    "sort", "Sort order.", Listings.SubscriptionOrder.class)
            .or(Listings.SubscriptionOrder.LAG);
    private static final Parameter<Long> ID = Parameter.id("id", "The connection ID.");
    private static final Parameter<Optional<Long>> CONNECTION =
            Parameter.id("connection", "Only those of this connection.").optional();
    private static final Parameter<String> NAME = Parameter.text("name", "The name of the subscription.");
    private static final Parameter<String> CLIENT = Parameter.text(
                    "client", "The client id that it belongs to, if any.")
            .or("");

    private static final Parameter<String> LOGIN = Parameter.text("id", "A unique name for the login.", 64);
    private static final Parameter<String> VERIFIER =
            Parameter.text("verifier", "The SCRAM verifier of its password.", 256);

    /** @param tlsAddress where one of the leaders takes TLS clients; empty without TLS */
    public record Admission(String tlsAddress, List<LeaderAddress> leaders) {}

    /**
     * @param advertised where clients are redirected to
     * @param direct the leader's host as the other brokers know it, and the port that it has bound
     */
    public record LeaderAddress(String advertised, String direct) {}

    /** A connection with its first hundred consumers. */
    public record ConnectionDetails(ConnectionView connection, List<ConsumerView> consumers) {}

    private static final RowOrder ORDER = RowOrder.chosenBy(SORT, sort -> switch (sort) {
        case LAG -> RowOrder.highestFirst("lag");
        case TOPIC -> RowOrder.BY_DESTINATION;
    });

    private static final RecordMerge SUBSCRIPTION = RecordMerge.of(SubscriptionView.class)
            .first("destination", "name", "client", "selector", "earlierSelectors")
            .anyTrue("durable", "shared", "noLocal", "consumerGroup", "wildcard", "paused")
            .sum("lag", "unacknowledged")
            .sum("dropped")
            .sumRates("consumedPerSecond")
            .max("lagSeconds", "consumers")
            .build();

    private ClientOperations() {}

    static List<Operation> all() {
        return List.of(
                reading(
                                "subscription list",
                                "List topic subscriptions, highest lag first. With shards, the largest partition decides the page.")
                        .shards(ShardPlan.totals(ORDER, ClientOperations::identity, SUBSCRIPTION))
                        .with(OF_TOPIC, NAME_SEARCH, SORT)
                        .paged()
                        .lists(
                                SubscriptionView.class,
                                call -> call.list(all -> all.subscriptions(
                                        ShardedTotals.restrict(call, filter(call.get(OF_TOPIC))),
                                        call.get(NAME_SEARCH),
                                        call.get(SORT),
                                        call.after(),
                                        call.limit()))),
                destroying("subscription delete", "Delete a durable subscription without consumers, and its messages.")
                        .shards(ShardPlan.SUBSCRIPTION)
                        .with(NAME, CLIENT)
                        .does(ClientOperations::unsubscribe),
                reading("consumer list", "List consumers with their unacknowledged message counts.")
                        .shards(ShardPlan.rows(RowOrder.BY_SHARD))
                        .with(OF, CONNECTION)
                        .paged()
                        .lists(
                                ConsumerView.class,
                                call -> consumers(call, call.get(CONNECTION).orElse(0L))),
                reading("connection list", "List the connections of messaging clients.")
                        .shards(ShardPlan.rows(RowOrder.BY_SHARD))
                        .with(SEARCH)
                        .paged()
                        .lists(
                                ConnectionView.class,
                                call -> call.list(
                                        all -> all.connections(call.get(SEARCH), call.after(), call.limit()))),
                reading("connection show", "Show a connection and up to 100 of its consumers.")
                        .shards(ShardPlan.BY_ID)
                        .with(ID)
                        .answers(
                                ConnectionDetails.class,
                                call -> new ConnectionDetails(
                                        connection(call),
                                        consumers(call, call.get(ID)).items())),
                destroying(
                                "connection close",
                                "Close a connection. Its unacknowledged messages are redelivered or dead-lettered, unless their subscription or temporary queue ends with it.")
                        .shards(ShardPlan.BY_ID)
                        .with(ID)
                        .does(ClientOperations::close),
                Operation.changing(
                                "connection admit",
                                "Give the owner of a data directory a messaging login on all leaders for an hour; used by send and receive.")
                        .shards(new ShardPlan(Scope.ANY_HOLDER, Admission.class, ClientOperations::admitOnAllShards))
                        .by(ConsoleRole.ADMIN)
                        .with(LOGIN, VERIFIER)
                        .answers(Admission.class, ClientOperations::admit));
    }

    /** Nothing identifies an unnamed subscription across shards, so each of its partitions remains a row. */
    private static Object identity(Map<String, Object> subscription) {
        return "".equals(subscription.get("name"))
                ? new Object()
                : Stream.of("destination", "name", "client", "durable")
                        .map(subscription::get)
                        .toList();
    }

    private static Address checkTopic(Address address) {
        if (address.isTopic()) return address;
        throw AdminError.BAD_REQUEST.because(
                "'" + address.name() + "' names a queue, and only topics have subscriptions",
                "write " + new Address(true, address.name()));
    }

    private static Listings.Filter filter(Optional<Address> destination) {
        Address only = destination.orElse(null);
        return (isTopic, name) ->
                only == null || only.isTopic() == isTopic && only.name().equals(name);
    }

    private static Page<ConsumerView> consumers(Call call, long connection) {
        return call.list(all -> all.consumers(filter(call.get(OF)), connection, call.after(), call.limit()));
    }

    private static ConnectionView connection(Call call) {
        return call.read(shard -> shard.listings().connection(call.get(ID)));
    }

    private static Outcome unsubscribe(Call call) {
        boolean isSampleOnly = call.isDryRun() && !ShardCall.of(call).self().equals(Routes.MAIN);
        UndoCoverage coverage = UndoCoverage.of(call);
        boolean hasScheduled = call.read(shard -> shard.listings().hasScheduledFor(call.get(CLIENT), call.get(NAME)));
        long messages = isSampleOnly
                ? 0
                : call.change(changes ->
                        changes.unsubscribe(call.get(CLIENT), call.get(NAME), call.isDryRun(), call.requester()));
        String what = "subscription '" + call.get(NAME) + "' with " + Words.count(messages, "message");
        String leftovers = SubscriptionSettings.noteOnLeftovers(call, call.get(CLIENT), call.get(NAME));
        Outcome outcome = call.outcome("delete", "Deleted", what + leftovers, messages);
        if (hasScheduled)
            outcome = outcome.withWarnings(
                    List.of(
                            "it will miss its topic's scheduled messages, which 'larchmq schedule list' shows once their transactions have committed"));
        outcome = coverage.ofDeletion(call.get(NAME), messages).describe(outcome, messages > 0);
        if (!call.isDryRun()) return outcome;
        try {
            List<MessageView> sample = Samples.ofSubscription(call, call.get(CLIENT), call.get(NAME));
            return coverage.describe(outcome, isSampleOnly && !sample.isEmpty()).withSample(sample);
        } catch (AdminException e) {
            if (e.error() != AdminError.NOT_FOUND) throw e;
            return outcome; // its partitions are on other shards
        }
    }

    /** Not for other administrators: such a login would hide their name, and outlast their removal. */
    private static Admission admit(Call call) {
        ScramVerifier verifier = ScramVerifier.parse(call.get(VERIFIER));
        Node node = call.services().node();
        if (!call.caller().user().equals(Caller.OWNER)
                || !(node.settings().authenticator() instanceof Security security)) {
            throw AdminError.FORBIDDEN.because(
                    "only the owner of a data directory may call 'connection admit'", "connect with --url and --user");
        }
        security.ownerLogins().admit(call.get(LOGIN), verifier);
        Inspection broker = node.inspection().orElseThrow();
        List<BrokerEndpoints> leaders = Node.await(broker.shards()).stream()
                .filter(status -> status.shard().name().equals(broker.shardName()))
                .flatMap(status -> status.leader().stream())
                .map(leader -> leader.broker())
                .filter(leader -> !leader.clusterAddress().isEmpty())
                .toList();
        return new Admission(
                leaders.stream().map(BrokerEndpoints::tlsAddress).findFirst().orElse(""),
                leaders.stream()
                        .map(leader -> addressOf(leader, node.clientPort()))
                        .toList());
    }

    private static LeaderAddress addressOf(BrokerEndpoints leader, int boundPort) {
        return new LeaderAddress(
                leader.tlsAddress().isEmpty() ? leader.clientAddress() : leader.tlsAddress(),
                new BrokerAddress(BrokerAddress.parse(leader.clusterAddress()).host(), boundPort).toString());
    }

    /** Leaders of release 0.4 report no addresses. */
    private static Map<String, Object> admitOnAllShards(ShardCall shards) {
        ShardAnswers answers = shards.askHolders();
        Map<String, Object> merged = new LinkedHashMap<>(answers.any());
        merged.put(
                "leaders",
                answers.results().values().stream()
                        .flatMap(answer -> Json.objects(answer.getOrDefault("leaders", List.of())).stream())
                        .toList());
        return merged;
    }

    private static Outcome close(Call call) {
        ConnectionView connection = connection(call);
        if (!call.isDryRun())
            call.change(changes -> changes.close(connection.id(), "an administrator has closed the connection"));
        return call.outcome(
                "close",
                "Closed",
                "connection " + connection.id() + " from " + connection.address() + " with "
                        + Words.count(connection.consumers(), "consumer"),
                0);
    }
}
