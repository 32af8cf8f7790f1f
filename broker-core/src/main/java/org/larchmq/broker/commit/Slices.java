package org.larchmq.broker.commit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** Spreads walks over the turns of the loop: one short slice in each turn, however many walks there are. Shard thread only. */
public final class Slices {
    public static final int MOST_OBJECTS = 1_000;
    private static final long MOST_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

    private final Foundation shard;
    private final ArrayDeque<Walk<?>> walks = new ArrayDeque<>();
    private boolean scheduled;

    private record Walk<T>(Iterator<T> rest, Consumer<T> visit, CompletableFuture<Void> done) {}

    public Slices(Foundation shard) {
        this.shard = shard;
    }

    /** Visits objects, beginning in a later turn. The iterator must tolerate changes between turns. */
    public <T> CompletableFuture<Void> each(Iterator<T> objects, Consumer<T> visit) {
        Walk<T> walk = new Walk<>(objects, visit, new CompletableFuture<>());
        walks.add(walk);
        schedule();
        return walk.done;
    }

    /** Visits the subscriptions of the destinations that a test accepts. */
    public CompletableFuture<Void> eachSubscription(Predicate<Destination> which, Consumer<Subscription> visit) {
        List<Subscription> found = new ArrayList<>();
        return each(shard.state().inventory().iterator(), destination -> {
                    if (which.test(destination)) found.addAll(destination.subscriptions());
                })
                .thenCompose(done -> each(found.iterator(), subscription -> {
                    if (!subscription.isGone()) visit.accept(subscription);
                }));
    }

    private void schedule() {
        if (scheduled || walks.isEmpty()) return;
        scheduled = true;
        shard.loop().execute(() -> {
            scheduled = false;
            slice(walks.remove());
            schedule();
        });
    }

    private <T> void slice(Walk<T> walk) {
        try {
            if (shard.cycle().isEnding()) throw new ProtocolException(ErrorCode.STOPPING, "the broker is stopping");
            long began = shard.clock().nanoTime();
            for (int visited = 0; visited < MOST_OBJECTS && walk.rest.hasNext(); visited++) {
                walk.visit.accept(walk.rest.next());
                if (shard.clock().nanoTime() - began > MOST_NANOS) break;
            }
            if (walk.rest.hasNext()) walks.add(walk);
            else walk.done.complete(null);
        } catch (RuntimeException e) {
            walk.done.completeExceptionally(e); // a walk changes nothing, so the shard can go on
        }
    }
}
