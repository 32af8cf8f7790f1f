package org.larchmq.broker.placement;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

/** Reads all partitions of a queue or shared durable subscription, each at its own changing pace. */
public final class PartitionConsumer extends RoutedClient {
    private final GroupHistory.Reader reader;
    private final ConsumerRequest.Source source;
    private final ConsumerRequest.Terms terms;
    private final Map<String, Partition> partitions = new TreeMap<>();
    private int lastConsumerId;
    private boolean neglectsOldOwners;

    private final class Partition {
        final int id = ++lastConsumerId;
        final Link link;
        final Deque<Delivery> inbox = new ArrayDeque<>();
        int pauseSteps;

        Partition(String shard) {
            link = link(shard);
            link.client.onDelivery = delivery -> {
                if (delivery.consumerId() == id) inbox.add(delivery);
            };
            link.client.onRecall = consumerId -> {
                if (consumerId == id) returnPrefetched();
            };
            int request = link.client.request(reply -> {
                if (!succeeded(reply.code(), ErrorCode.STALE_ROUTE, ErrorCode.SUBSCRIPTION_UNKNOWN))
                    partitions.remove(shard, this);
            });
            link.post(() -> link.client.session.consume(
                    request,
                    new ConsumerRequest(
                            id,
                            source,
                            terms,
                            ConsumerRequest.Handling.ACKNOWLEDGED,
                            new ConsumerRequest.Credit(8, Integer.MAX_VALUE))));
        }

        private void returnPrefetched() {
            int count = inbox.size();
            long first = count == 0 ? 0 : inbox.element().sequence();
            inbox.clear();
            link.post(() -> {
                link.client.answerRecall(id, first, count);
                link.client.session.credit(id, 8, Integer.MAX_VALUE);
            });
        }

        void process() {
            if (--pauseSteps > 0) return;
            if (!isFinishing && shards.oneIn(40)) pauseSteps = shards.random.nextInt(40);
            while (!inbox.isEmpty() && !shards.oneIn(4)) {
                Delivery delivery = inbox.remove();
                reader.process(delivery);
                link.post(() -> {
                    link.client.acknowledge(
                            true, reply -> reader.acknowledged(delivery), new long[] {id, delivery.sequence(), 1});
                    link.client.credit(id, 1);
                });
            }
        }
    }

    /** With the name of a subscription it reads a topic or pattern, and otherwise a queue. */
    public PartitionConsumer(SimulatedShards shards, GroupHistory.Reader reader, String name, String subscription) {
        super(shards);
        boolean isTopic = !subscription.isEmpty();
        this.reader = reader;
        this.source =
                new ConsumerRequest.Source(isTopic ? DestinationKind.TOPIC : DestinationKind.QUEUE, name, "", true);
        this.terms = new ConsumerRequest.Terms(subscription, isTopic, isTopic, false);
    }

    /** Leaves the backlog on the old owners for a while, so that a change waits in its last phase. */
    void neglectOldOwners() {
        neglectsOldOwners = true;
    }

    private boolean neglects(String shard) {
        return neglectsOldOwners
                && !isFinishing
                && routes.sources(source.kind(), source.name()).stream()
                        .anyMatch(route -> route.givers().contains(shard))
                && !shards.oneIn(30);
    }

    @Override
    public boolean isIdle() {
        return partitions.values().stream().allMatch(partition -> partition.inbox.isEmpty());
    }

    @Override
    protected void work() {
        partitions.values().removeIf(partition -> partition.link.isLost());
        List<String> readers = routes.readers(source.kind(), source.name());
        for (String shard : shards.names) {
            if (!readers.contains(shard)) close(partitions.remove(shard));
            else if (link(shard) != null && !neglects(shard))
                partitions.computeIfAbsent(shard, Partition::new).process();
        }
    }

    private void close(Partition partition) {
        if (partition != null)
            partition.link.post(() -> partition.link.client.closeConsumer(partition.id, 0, reply -> {}));
    }
}
