package org.larchmq.server.operation;

import static org.larchmq.server.operation.MessageReader.PREVIEW_BYTES;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.query.MessageListing;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.session.Views.DestinationView;
import org.larchmq.broker.session.Views.ScheduledView;
import org.larchmq.broker.session.Views.StoredView;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;

/** Finds the first messages that a dry run would destroy. */
final class Samples {
    static final int MOST = 10;

    private Samples() {}

    /** Returns waiting messages, then delayed ones. The permission to browse covers only the waiting ones. */
    static List<MessageView> ofDestination(Call call, Address address) {
        boolean isOperator = call.hasRole(ConsoleRole.OPERATOR);
        DestinationView figures = call.destination(address);
        List<MessageView> sample = new ArrayList<>();
        if (!address.isTopic() && (isOperator || call.may(Permission.BROWSE, address))) {
            var search = new MessageListing.Search(address.name(), MessageFilter.ALL, 0, PREVIEW_BYTES);
            sample.addAll(
                    first((from, most) -> call.read(shard -> shard.messages().page(search, from, most))));
        }
        if (isOperator) {
            String kind = Json.word(address.kind());
            var filter = new ScheduleRequest.Filter(kind, address.name(), Long.MIN_VALUE, Long.MAX_VALUE);
            Scan.Source<ScheduledView> delayed = (from, most) -> call.read(shard -> shard.schedule(filter, from, most));
            sample.addAll(ofSchedule(call, delayed, Math.min(MOST - sample.size(), figures.delayed())));
        }
        return sample;
    }

    /** For operators only. */
    static List<MessageView> ofSubscription(Call call, String client, String name) {
        return first((from, most) ->
                call.read(shard -> shard.messages().ofSubscription(client, name, from, most, PREVIEW_BYTES)));
    }

    /** For operators only. The search ends when it has found as many messages as are expected. */
    static List<MessageView> ofSchedule(Call call, Scan.Source<ScheduledView> source, long expected) {
        if (expected <= 0) return List.of();
        return Scan.page(source, "", (int) Math.min(MOST, expected)).items().stream()
                .flatMap(message -> ofDelayed(call, MessageId.parse(message.id())).stream())
                .toList();
    }

    /** For operators only. Returns the one message, or none when it cannot be read. */
    static List<MessageView> ofDelayed(Call call, MessageId id) {
        Optional<StoredView> found = call.services().node().read(shard -> shard.delayedMessage(id, PREVIEW_BYTES));
        return found.stream().map(Samples::view).toList();
    }

    private static List<MessageView> first(Scan.Source<StoredView> source) {
        return Scan.page(source, MessageListing.FIRST, MOST).map(Samples::view).items();
    }

    private static MessageView view(StoredView stored) {
        return new MessageReader(stored).view();
    }
}
