package org.larchmq.broker.group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.SettingEntry;
import org.larchmq.broker.session.GroupRequest;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;

/**
 * Expiring locks on the queues of a group. A client trusts its lock without a connection, so a lock outlives its session, and each
 * change of holder is logged as a text record. Renewals are not logged: a new leader gives every lock a full term.
 * <pre>
 * key: "lock/", then group, topic and queue as lines; value: user and client id as lines
 * </pre>
 */
@NullMarked
final class QueueLocks {
    /** Clients renew every 20 s and stop after 30 s. The rest is for a listener that is still running. */
    static final long TERM_MILLIS = 60_000;

    private static final long SWEEP_MILLIS = 5_000;
    /** Every segment head holds all records. One user may take half. */
    private static final int MAX_CHARS = 2 << 20;

    private static final String PREFIX = "lock/";

    private static final class Lock {
        final String holder;
        long renewedAtNanos;
        boolean isWanted;

        Lock(String holder, long renewedAtNanos) {
            this.holder = holder;
            this.renewedAtNanos = renewedAtNanos;
        }
    }

    private final Foundation shard;
    private final Consumer<String> freed;
    private final Map<String, Lock> locks = new HashMap<>();
    private final Map<String, Integer> charsByUser = new HashMap<>();
    private int chars;
    private boolean isSweepScheduled;

    /** @param freed gets the group of a released lock that another client has asked for */
    QueueLocks(Foundation shard, Consumer<String> freed) {
        this.shard = shard;
        this.freed = freed;
        shard.state().settings().access().under(PREFIX).forEach(this::add);
    }

    /** Returns the queues that the client holds once the log is committed. */
    List<Integer> lock(String user, GroupRequest.Lock request) {
        List<Integer> held = new ArrayList<>();
        for (int queue : request.queues()) {
            if (tryLock(key(request.group(), request.topic(), queue), holder(user, request.clientId())))
                held.add(queue);
        }
        return held;
    }

    void unlock(String user, GroupRequest.Unlock request) {
        for (int queue : request.queues()) {
            String key = key(request.group(), request.topic(), queue);
            Lock lock = locks.get(key);
            if (lock != null && lock.holder.equals(holder(user, request.clientId()))) release(key, lock);
        }
    }

    private static String key(String group, String topic, int queue) {
        return PREFIX + group + "\n" + topic + "\n" + queue;
    }

    private static String holder(String user, String clientId) {
        return user + "\n" + clientId;
    }

    private static String firstLine(String text) {
        return text.substring(0, text.indexOf('\n'));
    }

    private boolean tryLock(String key, String holder) {
        Lock lock = locks.get(key);
        if (lock == null) {
            checkRoom(firstLine(holder));
            log(key, holder);
            add(key, holder);
            scheduleSweep();
            return true;
        }
        boolean isOwn = lock.holder.equals(holder);
        if (isOwn) lock.renewedAtNanos = shard.clock().nanoTime();
        else lock.isWanted = true;
        return isOwn;
    }

    private void checkRoom(String user) {
        if (chars < MAX_CHARS && charsByUser.getOrDefault(user, 0) < MAX_CHARS / 2) return;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "the names in queue locks may take 1 MiB for one user and 2 MiB in total; use fewer orderly groups, or"
                        + " lower rocketmq.queues");
    }

    private void log(String key, String holder) {
        shard.journal().append(new SettingEntry.AccessChanged(key, holder));
        shard.cycle().schedule();
    }

    private void add(String key, String holder) {
        locks.put(key, new Lock(holder, shard.clock().nanoTime()));
        count(holder, key.length() + holder.length());
    }

    private void release(String key, Lock lock) {
        log(key, "");
        locks.remove(key);
        count(lock.holder, -key.length() - lock.holder.length());
        if (lock.isWanted) freed.accept(firstLine(key).substring(PREFIX.length()));
    }

    private void count(String holder, int moreChars) {
        chars += moreChars;
        String user = firstLine(holder);
        if (charsByUser.merge(user, moreChars, Integer::sum) == 0) charsByUser.remove(user);
    }

    void scheduleSweep() {
        if (isSweepScheduled || locks.isEmpty()) return;
        isSweepScheduled = true;
        shard.cycle().runLater(SWEEP_MILLIS, this::sweep);
    }

    private void sweep() {
        isSweepScheduled = false;
        long nowNanos = shard.clock().nanoTime();
        try {
            new HashMap<>(locks).forEach((key, lock) -> {
                if (TimeUnit.NANOSECONDS.toMillis(nowNanos - lock.renewedAtNanos) >= TERM_MILLIS) release(key, lock);
            });
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e; // on a full disk, the next sweep tries again
        }
        scheduleSweep();
    }
}
