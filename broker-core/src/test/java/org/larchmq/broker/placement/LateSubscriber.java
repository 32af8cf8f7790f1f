package org.larchmq.broker.placement;

import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.Routes;

/** Defines a durable subscription at a random time. It must get every message that is sent after the answer. */
final class LateSubscriber extends RoutedClient {
    private static final String NAME = "late";

    private final PlacementRun run;
    private final String topic;
    private int pauseSteps;
    private Link awaited;
    private boolean isDefined;

    LateSubscriber(PlacementRun run, String topic) {
        super(run.shards);
        this.run = run;
        this.topic = topic;
        this.pauseSteps = shards.random.nextInt(1_000);
    }

    @Override
    public boolean isIdle() {
        return isDefined;
    }

    @Override
    protected void work() {
        Link main = link(Routes.MAIN);
        if (isDefined || --pauseSteps > 0 || main == null || main == awaited) return;
        awaited = main;
        int request = main.client.request(reply -> {
            awaited = null;
            isDefined = succeeded(reply.code(), ErrorCode.SHARD_UNAVAILABLE);
            if (isDefined)
                run.clients.add(new PartitionConsumer(
                        shards, run.history.reader(NAME, topic).fromNow(), topic, NAME));
        });
        main.post(() -> main.client.session.defineSubscription(
                request,
                new ConsumerRequest.Source(DestinationKind.TOPIC, topic, ""),
                new ConsumerRequest.Terms(NAME, true, true, false)));
    }
}
