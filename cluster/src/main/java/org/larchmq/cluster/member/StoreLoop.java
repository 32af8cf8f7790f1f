package org.larchmq.cluster.member;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.shard.Host;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The shard's loop for as long as a store is open: what was left to be done for it is not done after that. */
final class StoreLoop implements ShardLoop {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLog.NAME);

    private final ShardLoop loop;
    /** Kept here, so that a timer does not keep the state of a closed store on the heap. */
    private final Map<Object, Runnable> delayed = new ConcurrentHashMap<>();

    private Runnable reopen;
    private volatile boolean isOver;
    private boolean hasShardFailed;

    /** @param reopen has the store opened again, when a task has met damage in a file that is derived from the log */
    StoreLoop(ShardLoop loop, Runnable reopen) {
        this.reopen = reopen;
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(() -> run(task));
    }

    @Override
    public void executeLater(Runnable task, long delayMillis) {
        Object key = new Object();
        delayed.put(key, task);
        if (isOver) delayed.clear();
        else loop.executeLater(() -> run(delayed.remove(key)), delayMillis);
    }

    private void run(Runnable task) {
        if (isOver) return;
        try {
            task.run();
        } catch (StoreException e) {
            if (!e.error().isRebuildable()) throw e;
            rebuild(e);
        }
    }

    /** Returns the host for a shard on this loop. A shard catches what its own tasks throw, and tells its host. */
    Host shielding(Host host) {
        return cause -> {
            hasShardFailed = true;
            if (cause instanceof StoreException known && known.error().isRebuildable()) rebuild(known);
            else host.failed(cause);
        };
    }

    /** Whether the shard has failed, after which its log refuses all work. */
    boolean hasShardFailed() {
        return hasShardFailed;
    }

    private void rebuild(StoreException damage) {
        LOG.warn(
                "LMQ524 A derived file is corrupt. This replica reopens its store to rebuild it: {}", damage.finding());
        reopen.run();
    }

    void end() {
        isOver = true;
        delayed.clear();
        reopen = () -> {};
    }
}
