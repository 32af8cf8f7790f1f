package org.larchmq.jms.internal.transaction;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.BranchId;

/** The branches that the sessions of one factory have begun and not completed, by cluster and user. Thread-safe. */
@NullMarked
final class ClusterBranches {
    private static final int ADDITIONS_PER_CLEANUP = 256;

    private final Map<Key, ClusterBranch> all = new ConcurrentHashMap<>();
    private final AtomicInteger additions = new AtomicInteger();

    private record Key(StoreUser.Identity owner, BranchId id) {}

    @Nullable
    ClusterBranch find(StoreUser.Identity owner, BranchId id) {
        return all.get(new Key(owner, id));
    }

    void add(StoreUser.Identity owner, ClusterBranch branch) {
        if (additions.incrementAndGet() % ADDITIONS_PER_CLEANUP == 0)
            all.values().removeIf(ClusterBranch::isObsolete);
        all.put(new Key(owner, branch.id()), branch);
    }

    void remove(StoreUser.Identity owner, BranchId id) {
        all.remove(new Key(owner, id));
    }
}
