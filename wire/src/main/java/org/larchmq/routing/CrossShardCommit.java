package org.larchmq.routing;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.CrossShardId;
import org.larchmq.message.CrossShardId.Part;
import org.larchmq.message.CrossShardId.Participant;

/**
 * The order of one two-phase commit across shards. Its driver sends the current {@link #step} to all {@link #targets}, waits for
 * every answer, and calls {@link #advance}. The shards finish whatever the driver cannot. Not thread-safe.
 *
 * @param <S> the driver's handle of a shard
 */
@NullMarked
public final class CrossShardCommit<S> {
    /** The steps in their order, and then the two ends. */
    public enum Step {
        BEGIN,
        PREPARE,
        DECIDE,
        COMMIT_SENDS,
        COMMIT_RECEIVES,
        COMMITTED,
        /** The targets must be told to roll back, or to ask the coordinator if the answer to the decision was lost. */
        FAILED
    }

    private final List<S> shards;
    private final Function<S, String> names;
    private final S coordinator;
    private final CrossShardId id;
    private final Map<S, Set<Part>> prepared = new LinkedHashMap<>();
    private Step step = Step.BEGIN;

    /** @param shards at least two, in order of preference as the coordinator */
    public CrossShardCommit(UUID attempt, List<? extends S> shards, Function<S, String> names, Predicate<S> hasSends) {
        this.shards = List.copyOf(shards);
        this.names = names;
        // The coordinator's sends commit with the decision, which saves a round.
        coordinator = this.shards.stream().filter(hasSends).findFirst().orElse(shards.get(0));
        id = new CrossShardId(attempt, names.apply(coordinator));
    }

    public CrossShardId id() {
        return id;
    }

    public S coordinator() {
        return coordinator;
    }

    public Step step() {
        return step;
    }

    /** The shards that get the current step; possibly none. */
    public List<S> targets() {
        return shards.stream().filter(this::isTarget).toList();
    }

    private boolean isTarget(S shard) {
        return switch (step) {
            case BEGIN, DECIDE -> shard.equals(coordinator);
            case PREPARE -> !shard.equals(coordinator);
            case COMMIT_SENDS -> holds(shard, Part.SENDS);
            case COMMIT_RECEIVES -> holds(shard, Part.RECEIVES);
            case COMMITTED -> false;
            case FAILED -> true;
        };
    }

    /** Records a shard's answer to PREPARE or DECIDE: the parts that it still has to commit. */
    public void prepared(S shard, Set<Part> parts) {
        prepared.put(shard, parts);
    }

    /** Whether a shard has prepared a part. */
    public boolean holds(S shard, Part part) {
        return prepared.getOrDefault(shard, Set.of()).contains(part);
    }

    /** Whether a shard has taken over its work, so that a rollback of this commit ends it. */
    public boolean hasPrepared(S shard) {
        return prepared.containsKey(shard);
    }

    /** The prepared parts, which DECIDE names. */
    public List<Participant> participants() {
        List<Participant> all = new ArrayList<>();
        prepared.forEach((shard, parts) -> parts.forEach(part -> all.add(new Participant(names.apply(shard), part))));
        return all;
    }

    /**
     * Goes to the next step. After the decision a failure does not change the outcome, but the receives are then left to the shards,
     * because they must not commit before all sends.
     *
     * @param succeeded whether all targets have confirmed the current step
     */
    public void advance(boolean succeeded) {
        step = switch (step) {
            case BEGIN -> succeeded ? Step.PREPARE : Step.FAILED;
            case PREPARE -> succeeded ? Step.DECIDE : Step.FAILED;
            case DECIDE -> succeeded ? Step.COMMIT_SENDS : Step.FAILED;
            case COMMIT_SENDS -> succeeded ? Step.COMMIT_RECEIVES : Step.COMMITTED;
            case COMMIT_RECEIVES -> Step.COMMITTED;
            case COMMITTED, FAILED -> throw new IllegalStateException("the commit has ended as " + step);
        };
    }
}
