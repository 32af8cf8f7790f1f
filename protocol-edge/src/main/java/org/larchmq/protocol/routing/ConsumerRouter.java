package org.larchmq.protocol.routing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.Deliveries;

/** A session's consumers. A closed one stays until its deliveries are settled. */
@NullMarked
final class ConsumerRouter {
    private final ShardLinks links;
    private final Predicate<ShardLink> isUnsynced;
    private final Map<Integer, RoutedConsumer> consumers = new HashMap<>();

    /** Some of the client's deliveries, in the numbers of their shards. */
    final class Split {
        final Map<ShardLink, Deliveries> byShard = new LinkedHashMap<>(2);
        private final Deliveries original;

        /** False if some are no longer held. */
        boolean isComplete = true;

        private Split(Deliveries original) {
            this.original = original;
        }

        /** Forgets the deliveries, because their shards have settled or requeued them. */
        void forget(Predicate<ShardLink> on) {
            for (int group = 0; group < original.groups(); group++) {
                RoutedConsumer consumer = consumers.get(original.consumerId(group));
                if (consumer == null) continue;
                consumer.reportProgress();
                forEachSequence(
                        original,
                        group,
                        sequence -> consumer.unsettled()
                                .computeIfPresent(
                                        sequence, (same, origin) -> on.test(origin.partition().link) ? null : origin));
                forgetIfDone(original.consumerId(group), consumer);
            }
        }
    }

    /** @param isUnsynced whether a shard has yet to confirm some of the session's acknowledgements */
    ConsumerRouter(ShardLinks links, Predicate<ShardLink> isUnsynced) {
        this.links = links;
        this.isUnsynced = isUnsynced;
    }

    void open(ConsumerRequest request, Consumer<Answer> done) {
        RoutedConsumer consumer = new RoutedConsumer(links, request, isUnsynced, this::confirmRoutes, answer -> {
            if (answer instanceof Answer.Refused) consumers.remove(request.consumerId());
            done.accept(answer);
        });
        consumers.put(request.consumerId(), consumer);
        consumer.attachments().reconcile();
    }

    @Nullable
    RoutedConsumer find(int consumerId) {
        return consumers.get(consumerId);
    }

    void close(int consumerId, long lastSeen, Consumer<Answer> done) {
        RoutedConsumer consumer = consumers.get(consumerId);
        if (consumer == null) {
            done.accept(Answer.DONE);
            return;
        }
        consumer.close(lastSeen, done);
        forgetIfDone(consumerId, consumer);
        confirmRoutes();
    }

    private void forgetIfDone(int consumerId, RoutedConsumer consumer) {
        if (consumer.attachments().isClosed() && consumer.unsettled().isEmpty()) consumers.remove(consumerId);
    }

    void reconcile() {
        List.copyOf(consumers.values())
                .forEach(consumer -> consumer.attachments().reconcile());
        confirmRoutes();
    }

    private void confirmRoutes() {
        if (links.hasUnconfirmedRoutes()
                && consumers.values().stream()
                        .noneMatch(consumer -> consumer.attachments().blocksRoutes())) links.confirmRoutes();
    }

    boolean holdsDeliveriesOf(ShardLink link) {
        return consumers.values().stream()
                .flatMap(consumer -> consumer.unsettled().values().stream())
                .anyMatch(origin -> origin.partition().link == link);
    }

    void beforeRequeue(Deliveries deliveries) {
        for (int group = 0; group < deliveries.groups(); group++) {
            RoutedConsumer consumer = consumers.get(deliveries.consumerId(group));
            if (consumer != null) consumer.beforeRequeue();
        }
    }

    /** The split keeps a reference to the deliveries. */
    Split split(Deliveries deliveries) {
        Split split = new Split(deliveries);
        Map<Partition, List<Long>> byPartition = new LinkedHashMap<>(2);
        for (int group = 0; group < deliveries.groups(); group++) {
            RoutedConsumer consumer = consumers.get(deliveries.consumerId(group));
            forEachSequence(deliveries, group, sequence -> {
                RoutedConsumer.Origin origin =
                        consumer == null ? null : consumer.unsettled().get(sequence);
                if (origin == null) split.isComplete = false;
                else
                    byPartition
                            .computeIfAbsent(origin.partition(), absent -> new ArrayList<>())
                            .add(origin.sequence());
            });
        }
        byPartition.forEach((partition, sequences) -> addRanges(
                sequences,
                split.byShard
                        .computeIfAbsent(partition.link, absent -> new Deliveries())
                        .of(partition.id, 0)));
        return split;
    }

    private static void addRanges(List<Long> ascending, Deliveries into) {
        for (int from = 0; from < ascending.size(); ) {
            int count = 1;
            while (from + count < ascending.size() && ascending.get(from + count) == ascending.get(from) + count)
                count++;
            into.add(ascending.get(from), count);
            from += count;
        }
    }

    private static void forEachSequence(Deliveries deliveries, int group, LongConsumer action) {
        for (int range = deliveries.firstRange(group); range < deliveries.rangesEnd(group); range++) {
            for (int i = 0; i < deliveries.count(range); i++) action.accept(deliveries.from(range) + i);
        }
    }

    void sessionEnded() {
        consumers.values().forEach(RoutedConsumer::sessionEnded);
    }
}
