package org.larchmq.broker.session;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.BranchId;
import org.larchmq.message.CrossShardId;
import org.larchmq.message.CrossShardId.Part;
import org.larchmq.message.CrossShardId.Participant;

/** One step of a two-phase commit across shards, which the client drives. */
@NullMarked
public sealed interface CrossShardRequest {
    CrossShardId id();

    /** Registers the transaction with its coordinator. No part may be prepared before the answer. */
    record Begin(CrossShardId id) implements CrossShardRequest {}

    /** Prepares a participant's work. Answered with {@link Answer.PreparedParts}. */
    record Prepare(CrossShardId id, Work work) implements CrossShardRequest {}

    /**
     * Commits the transaction, with the coordinator's own work. Answered with {@link Answer.PreparedParts}; after a refusal it stays open.
     *
     * @param namedBy the producer that may ask for the {@link BrokerSession#outcome} of its {@link LocalWork}
     */
    record Decide(CrossShardId id, @Nullable Long namedBy, List<Participant> others, Work work)
            implements CrossShardRequest {}

    /** Commits a part after the decision. */
    record Commit(CrossShardId id, Part part) implements CrossShardRequest {}

    /** Ends a transaction that is known not to be committed. */
    record Rollback(CrossShardId id) implements CrossShardRequest {}

    /** The client does not know the outcome, so the participant must ask the coordinator. */
    record Abandon(CrossShardId id) implements CrossShardRequest {}

    /** What the transaction did on one shard. */
    sealed interface Work {}

    /** The arguments of {@link BrokerSession#commit}. */
    record LocalWork(long transactionId, Deliveries acknowledged, Messages messages) implements Work {}

    /** An ended XA branch that its transaction manager commits in one phase. */
    record BranchWork(BranchId branch) implements Work {}
}
