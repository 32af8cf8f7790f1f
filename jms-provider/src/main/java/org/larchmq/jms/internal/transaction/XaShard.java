package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.net.Transport;

/** An XA session's part on one shard, across that shard's transports. Guarded by the lock of its {@link SessionXaResource}. */
@NullMarked
public final class XaShard {
    private final Binding binding;
    private final BranchWork work;
    private final Function<Transport, ShardBranches> factory;
    private ShardBranches branches;

    public XaShard(Binding binding, BranchWork work, Function<Transport, ShardBranches> factory) {
        this.binding = binding;
        this.work = work;
        this.factory = factory;
        this.branches = factory.apply(binding.transport());
    }

    String name() {
        return binding.transport().shard();
    }

    BranchWork work() {
        return work;
    }

    /** Redials a lost shard. Needs no lock. */
    void awaitConnected() throws JMSException {
        binding.usable();
    }

    /** The branches of the current transport. Those of earlier transports can only be completed. */
    ShardBranches branches() {
        Transport current = binding.transport();
        if (!branches.transport().equals(current)) branches = factory.apply(current);
        return branches;
    }
}
