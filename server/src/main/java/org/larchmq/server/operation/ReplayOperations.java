package org.larchmq.server.operation;

import static org.larchmq.server.operation.Operation.destroying;
import static org.larchmq.server.operation.Operation.reading;
import static org.larchmq.server.operation.Parameter.DESTINATION;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.query.Listings;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.message.Wildcards;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Words;

/** Operations on retention, and the parameters that point other operations at a subscription or at retained messages. */
@NullMarked
final class ReplayOperations {
    static final String STOP_CONSUMERS = "first stop its consumers";

    /** Has the name of {@link Parameter#QUEUE}, which released callers use. */
    static final Parameter<Address> SOURCE = Parameter.address("queue", "The name of a queue, or topic://NAME.");

    static final Parameter<String> SUBSCRIPTION = Parameter.text(
                    "subscription", "The name of a durable subscription of the topic.")
            .or("");
    static final Parameter<Optional<String>> CLIENT = Parameter.text(
                    "client", "The client id of the subscription, if several have its name.")
            .optional();
    static final Parameter<Boolean> RETAINED =
            Parameter.flag("retained", "Use the retained messages, consumed or not, instead of the pending ones.");

    static final Parameter<SeekRequest.Position> TO = Parameter.text(
                    "to", "Where to start: beginning, a time such as 2030-01-31T08:00:00Z, or a JMSMessageID.", 100)
            .map(ReplayOperations::position);
    private static final Parameter<Boolean> DISCONNECT = Parameter.flag(
            "disconnect", "Close the connections of its consumers; without this, consumers prevent the seek.");
    private static final Parameter<Optional<Address>> ONLY = Parameter.address(
                    "destination", "Only this queue, or topic://NAME.")
            .optional();

    private static final Parameter<Listings.RetentionOrder> SORT = Parameter.choice(
                    "sort", "Sort order.", Listings.RetentionOrder.class)
            .or(Listings.RetentionOrder.SIZE);
    private static final RowOrder ORDER = RowOrder.chosenBy(SORT, sort -> switch (sort) {
        case SIZE -> RowOrder.highestFirst("sizeBytes");
        case NAME -> RowOrder.BY_DESTINATION;
    });

    private static final RecordMerge RETENTION = RecordMerge.of(Views.RetentionView.class)
            .first("destination")
            .sum("messages", "sizeBytes")
            .latest("since") // a replay is complete only within the range of every partition
            .anyTrue("truncated", "wildcard")
            .build();

    private ReplayOperations() {}

    static List<Operation> all() {
        return List.of(
                reading(
                                "destination retention",
                                "List the destinations that have retention: how much each retains, and how far back.")
                        .shards(ShardPlan.totals(ORDER, ReplayOperations::retentionKey, RETENTION))
                        .with(ONLY, SORT)
                        .paged()
                        .lists(Views.RetentionView.class, ReplayOperations::retentions),
                destroying("seek", "Deliver retained messages again to a queue or durable subscription.")
                        .shards(ShardedSeek.PLAN)
                        .on(DESTINATION, Permission.MANAGE)
                        .with(TO, SUBSCRIPTION, CLIENT, DISCONNECT)
                        .does(ReplayOperations::seek));
    }

    /** The messages that a call with {@link #SOURCE} names. */
    static MessageSource source(Call call) {
        return source(call, call.get(SOURCE));
    }

    private static MessageSource source(Call call, Address address) {
        return new MessageSource(
                address.isTopic(), address.name(), call.get(SUBSCRIPTION), call.get(CLIENT), call.get(RETAINED));
    }

    private static SeekRequest.Position position(String text) {
        if (text.equalsIgnoreCase("beginning")) return new SeekRequest.Beginning();
        try {
            if (text.startsWith("ID:")) return new SeekRequest.AtMessageId(text);
            return new SeekRequest.AtTime(Parameter.time("to", "").in(Map.of("to", text)));
        } catch (IllegalArgumentException | AdminException e) {
            throw AdminError.BAD_REQUEST.because(
                    "'" + text + "' is not a position to seek to",
                    "give 'beginning', a time such as 2030-01-31T08:00:00Z, or a JMSMessageID such as ID:1f3a9c-42."
                            + " Put ID: before a RocketMQ message id");
        }
    }

    /** A topic and the pattern of the same name retain separately. A shard of release 0.5 does not tell them apart. */
    private static Object retentionKey(Map<String, Object> row) {
        Address address = Address.parse(ShardedTotals.destination(row).toString());
        boolean isNamedLikePattern = address.isTopic() && Wildcards.isPattern(address.name());
        return List.of(address, isNamedLikePattern && Boolean.FALSE.equals(row.get("wildcard")));
    }

    private static Page<Views.RetentionView> retentions(Call call) {
        Optional<Address> only = call.get(ONLY);
        Listings.Filter filter = (isTopic, name) -> only.isEmpty() || only.get().equals(new Address(isTopic, name));
        return call.list(listings ->
                listings.retentions(ShardedTotals.restrict(call, filter), call.get(SORT), call.after(), call.limit()));
    }

    /** Whether the summary of a seek's dry run says so. The names in it can contain any text, and are left out. */
    static boolean asksToStopConsumers(Call call, String summary) {
        return summary.replace(source(call, call.get(DESTINATION)).toString(), "")
                .contains(STOP_CONSUMERS);
    }

    private static Outcome seek(Call call) {
        var request = new SeekRequest(
                source(call, call.get(DESTINATION)), call.get(TO), call.isDryRun(), call.get(DISCONNECT));
        SeekRequest.Result result = call.services().node().ask(shard -> shard.seek(request));
        StringJoiner summary = new StringJoiner("; ");
        summary.add(request.source() + " by " + Words.count(result.messages(), "message"));
        String connections = Words.count(result.connections(), "connection");
        if (result.connections() > 0 && request.disconnect()) {
            summary.add((request.dryRun() ? "would close " : "closed ") + connections);
        } else if (result.connections() > 0) {
            summary.add(STOP_CONSUMERS + " (" + connections + "), or use the option 'disconnect'");
        }
        result.warnings().forEach(summary::add);
        return call.outcome("rewind", "Rewound", summary.toString(), result.messages());
    }
}
