package org.larchmq.cluster.member;

import java.util.concurrent.CompletableFuture;
import org.larchmq.broker.shard.ShardRuntime;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.core.Quorum;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The orderly end of a leader's time: clients are sent on, what is in memory goes to the log, a majority has all of that,
 * no client can hand over prefetched messages any more, and then another broker leads. On the shard's loop.
 */
final class Departure {
    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);
    /** Longer than the quorum waits for the one that is to lead. */
    private static final long LONGEST_MILLIS = 5_000;

    private static final long LOOK_MILLIS = 1;

    private final Workplace place;
    private Life life; // null once its store is closed
    private final ReplicaId next;
    private final CompletableFuture<Boolean> left = new CompletableFuture<>();
    private Front clients;
    private boolean isKeeping;
    private boolean kept;
    private boolean isSuccessorGone;
    /** Where the log ends with what was in memory. */
    private long keptUpTo = Long.MAX_VALUE;

    /** @param next the one that is to lead; null for nobody, when this broker stops and no other one can */
    Departure(Workplace place, Life life, ReplicaId next) {
        this.place = place;
        this.life = life;
        this.next = next;
    }

    boolean isOf(Life other) {
        return life == other;
    }

    boolean hasSuccessor() {
        return next != null;
    }

    /** Ends when this broker leads no more, or could not find another leader in time; whether everything was kept. */
    CompletableFuture<Boolean> left() {
        return left;
    }

    /** @param to the broker of the next leader, if it is known */
    void begin(Front front, Standing standing, Card to) {
        clients = front;
        if (next != null) LOG.info("Transferring leadership to the broker at {}", to == null ? next : to.address());
        else if (life.quorum().voters().size() > 1) {
            LOG.warn("LMQ503 No other replica is in sync, so leadership cannot be transferred and clients"
                    + " wait for an election. Non-persistent messages remain only on this disk, and are lost"
                    + " if the others elect a leader without this broker. Remedy: restart this broker first,"
                    + " and until it leads, only as many others as a majority needs");
        }
        if (next != null) life.shard().shard().beginTransfer();
        String missing = "this broker is shutting down, and no in-sync replica can take over";
        front.follow(new Standing(standing.clusterId(), standing.epoch() + 1, to, standing.members(), missing));
        life.shard().shard().quiesce();
        Runnable keep = () -> place.loop().execute(this::keep);
        place.flush().execute(() -> place.files().execute(keep)); // what these threads do for the shard has ended then
        if (next != null) life.executeLater(this::giveUpIfStuck, LONGEST_MILLIS);
    }

    /** Has clients wait here, and learn what is missing, once the broker that they were sent to is gone and nobody leads. */
    void tellIfSuccessorIsGone(Front front, Standing standing) {
        if (next == null) return;
        isSuccessorGone |= standing.members().stream().map(Card::replica).noneMatch(next::equals);
        if (isSuccessorGone && standing.leader() == null) front.follow(standing);
    }

    /** A disk that hangs must not keep this broker in office while it serves nobody. */
    private void giveUpIfStuck() {
        if (!isKeeping) refused("its disk has not finished its work within " + LONGEST_MILLIS + " ms");
    }

    private void keep() {
        isKeeping = true;
        if (life == null || life.isOver()) {
            left.complete(false);
            return;
        }
        ShardRuntime shard = life.shard();
        try {
            kept = shard.keep();
            keptUpTo = life.replicas().logEnd().offset();
            life.lastWritten();
        } catch (RuntimeException e) {
            LOG.error("LMQ504 Could not store the in-memory messages before stepping down", e);
            left.complete(false);
            life.giveUp();
            return;
        }
        if (next == null) {
            shard.end(life.isAllCommitted());
            left.complete(kept);
            return;
        }
        if (kept) awaitCopies(copiedUpTo(), life.now());
        else handOver();
    }

    /** A successor behind a slow link need not be part of the majority. One that has fallen silent is not waited for. */
    private long copiedUpTo() {
        Quorum quorum = life.quorum();
        return quorum.isFetching(next, life.now()) ? Math.min(quorum.mark(), quorum.confirmedBy(next)) : quorum.mark();
    }

    private boolean isCopied() {
        return life.quorum().mark() >= keptUpTo;
    }

    /**
     * Stays in office for as long as the others make progress. The quorum alone would wait for one lease, however much there is
     * to copy.
     */
    private void awaitCopies(long seenMark, long seenAtNanos) {
        if (life.isOver()) return;
        long mark = copiedUpTo();
        long advancedAtNanos = mark > seenMark ? life.now() : seenAtNanos;
        boolean isStuck = (life.now() - advancedAtNanos) / 1_000_000 >= LONGEST_MILLIS;
        if (mark >= keptUpTo || isStuck) handOver();
        else life.executeLater(() -> awaitCopies(mark, advancedAtNanos), LOOK_MILLIS);
    }

    /** The successor is elected at once, so this broker stays in office until the leases that it has given are over. */
    private void handOver() {
        if (!life.isOver() && clients.hasLeaseHolders()) {
            life.executeLater(this::handOver, LOOK_MILLIS);
            return;
        }
        life.step(() -> {
            life.quorum().handOver(next, life.now()).ifPresent(this::refused);
            life.quorum().tick(life.now()); // a successor that has everything says nothing more
        });
        place.loop().executeLater(() -> left.complete(false), LONGEST_MILLIS);
    }

    /** Its shard takes nothing any more, so that this broker cannot go on leading. */
    private void refused(String why) {
        kept = false;
        LOG.warn("LMQ505 The leadership transfer failed; stepping down for an election: {}", why);
        place.loop().execute(life::giveUp);
    }

    /** The store is closed, and its state must become garbage. */
    void release() {
        life = null;
    }

    /** The life of the leader is over. Only what is committed is certain to reach the next one. */
    void over() {
        if (left.isDone()) return;
        // when a whole cluster is stopped, the others may have gone before they had the last entry
        boolean isLoss = !isCopied() && (!kept || life.shard().shard().mayHaveNonPersistent());
        if (isLoss) {
            LOG.error("LMQ504 Lost leadership before in-memory messages were replicated to a majority:"
                    + " non-persistent messages may be lost. Remedy: check the disks and the network, and let"
                    + " consumers drain such messages before the next leadership transfer");
        }
        left.complete(kept && !isLoss);
    }
}
