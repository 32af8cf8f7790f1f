package org.larchmq.cluster.member;

import org.larchmq.broker.shard.Host;
import org.larchmq.broker.shard.ShardRuntime;
import org.larchmq.store.io.StoreException;

/** The broker around a member: has clients served here, or sent on. On the shard's loop. */
public interface Front extends Host {
    /** This broker leads: clients are served by a shard of its own, until {@link #follow}. */
    void serve(ShardRuntime shard, Standing standing);

    /** Another broker leads, or nobody. What an earlier shard had promised to its clients is the affair of the next leader. */
    void follow(Standing standing);

    /**
     * Whether a client may still hand over messages that it was sent ahead. That is so while clients are served. After {@link
     * #follow} it ends when they have closed their connections, and after a lease at the latest.
     */
    boolean hasLeaseHolders();

    /** This broker belongs to its cluster no more, and is to be stopped. @param why a sentence with its remedy */
    void removed(String why);

    /** A task has failed. The process has to end, unless the cause is a passing error of the store. */
    void ended(Throwable cause);

    /** A step has failed that nothing tries again, such as opening the store: the process has to end, whatever the cause. */
    default void cannotGoOn(Throwable cause) {
        if (cause instanceof StoreException known) failed(known);
        else ended(cause);
    }
}
