package org.larchmq.cluster.member;

import java.util.function.LongSupplier;
import org.larchmq.broker.commit.AdaptiveFlusher;
import org.larchmq.broker.commit.CommitPolicy;
import org.larchmq.broker.commit.Flusher;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Host;
import org.larchmq.broker.shard.ShardRuntime;
import org.larchmq.broker.shard.Surroundings;
import org.larchmq.broker.sharding.ShardNetwork;
import org.larchmq.broker.upkeep.Checkpointer;
import org.larchmq.broker.upkeep.CleanStop;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.cluster.disk.StoreLog;
import org.larchmq.cluster.quorum.BrokenQuorum;
import org.larchmq.cluster.quorum.Envelope;
import org.larchmq.cluster.quorum.Message;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.core.Quorum;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.RefusedRange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One life of a replica's store: from when it was opened until it is closed. It never goes back, so that there is one way from
 * leading to following: the store is opened again.
 *
 * <pre>
 * | stage     | what happens                                              | ends                                     |
 * | follows   | takes what the leader has, applies what is committed      | elected; or the log was given up: over   |
 * | takes over| its epoch has begun in the log; a majority must have that | it has; or deposed: over                 |
 * | serves    | a shard takes clients                                     | deposed, or handed over: over            |
 * </pre>
 *
 * On the shard's loop.
 */
final class Life implements QuorumDriver {
    private static final Logger LOG = LoggerFactory.getLogger(Life.class);
    /** What is committed is applied so often: more at once costs less, and nobody waits for it. */
    private static final long APPLY_MILLIS = 10;

    /** A follower's loop has nothing else to do that is urgent: two hand-overs between threads cost more. */
    private static final long QUICK_FLUSH_NANOS = 10_000_000;

    private static final long BATCH_DELAY_NANOS = 150_000;
    private static final long TROUBLE_NANOS = 10_000_000_000L;

    private final Workplace place;
    private final BrokerSettings settings;
    private final Host host;
    private final Listener listener;
    private final LongSupplier now;
    private final Runnable mail;
    private final StoreLoop loop;
    private final FollowerStore store;
    private final LogOfLife log;
    private final Flusher flusher;
    private final Runnable flushInTime;
    private final Checkpointer checkpointer;
    private final FollowerCheckpoints checkpoints;
    private final Quorum quorum;
    private final ReplicaLimitWarning replicaLimit = new ReplicaLimitWarning();
    private final ProofKeeper proof;
    private final DamageWatch damage;

    private ShardRuntime shard;
    private Runnable committed = () -> {};
    private long seenMark;
    private long tickAt = Long.MAX_VALUE;
    private long troubleAt = Long.MIN_VALUE;
    private boolean applying;
    private boolean isOver;
    private boolean isClosed;
    private boolean isFrozen;

    /** Is told what the rest of the member has to know. */
    interface Listener {
        /** Another leader, another epoch, or clients can be served now. Called after each step; mostly nothing is new. */
        void stepped();

        /** This life is over: the store is to be closed, and opened again. */
        void over();

        /** The way to the other shards. */
        ShardNetwork network();
    }

    /** Makes the quorum's part of a life. */
    interface QuorumMaker {
        Quorum make(StoreLog log);
    }

    /** Begins as a follower. @param now times as the quorum knows them */
    Life(Workplace place, BrokerSettings settings, Host host, Listener listener, LogOfLife log, QuorumMaker maker) {
        this.place = place;
        this.settings = settings;
        this.host = host;
        this.listener = listener;
        this.now = log.now();
        this.mail = log.mail();
        this.loop = new StoreLoop(place.loop(), this::giveUp);
        this.store = log.store();
        this.log = log;
        Flusher beside = Flusher.beside(place.flush(), loop);
        this.flusher = log.async().isOn()
                ? beside
                : new AdaptiveFlusher(Flusher.inline(), beside, log::unflushedBytes, place.clock(), QUICK_FLUSH_NANOS);
        this.flushInTime = log.async().paced(this::flush, log.forQuorum(), loop);
        this.checkpointer = store.checkpointer(settings.store(), place.clock(), loop, place.files(), this::failed);
        this.quorum = maker.make(log.forQuorum());
        this.checkpoints = new FollowerCheckpoints(log, quorum, checkpointer);
        this.seenMark = quorum.mark();
        checkpointer.keepForOthers(() -> log.keepFrom(quorum));
        this.proof = new ProofKeeper(store.log(), quorum::mark, beside, loop);
        proof.syncEverySecond(checkpoints::takeIfDue); // an idle follower applies nothing
        this.damage = new DamageWatch(this, store, store.scrub(settings.store(), loop, place.clock()));
        log.onDamage((from, to) -> quorum.damaged(from, to, now.getAsLong()));
        damage.start();
        store.log().readAheadOn(place.files());
    }

    FollowerStore store() {
        return store;
    }

    DamageWatch damage() {
        return damage;
    }

    private void failed(RuntimeException cause) {
        throw cause;
    }

    @Override
    public Quorum quorum() {
        return quorum;
    }

    /** The shard that serves clients; null while none does. */
    ShardRuntime shard() {
        return shard;
    }

    @Override
    public ReplicaId leader() {
        return isFrozen || isOver && quorum.isLeader() ? null : quorum.leader();
    }

    /** Returns the epoch of the log's last entry; 0 or less when there is none. Not when this life is over. */
    int loggedEpoch() {
        return log.forQuorum().end().epoch();
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    /** Whether this life has begun an epoch whose log may have non-persistent messages. */
    boolean leadsWithNonPersistent() {
        return log.leads() && CleanStop.mayHaveNonPersistent(store.state());
    }

    /** Whether a step-down without a transfer may lose messages, be they in memory or in the log. */
    boolean mayHaveNonPersistent() {
        return store.state().budget().usedBytes() > 0 || CleanStop.mayHaveNonPersistent(store.state());
    }

    /** Like {@link #shard}, but also null while a promotion waits for its replicas. */
    ShardRuntime shardForClients() {
        return log.sites().promotion().isPending() ? null : shard;
    }

    /** Whether this replica may confirm messages now. */
    boolean serves() {
        return !isOver && shardForClients() != null && quorum.mayServe(now());
    }

    /** Stops fetching and voting for the rest of this life, so that the log and the ballot stay as they are. */
    void freeze() {
        isFrozen = true;
        if (quorum.isLeader()) giveUp();
        else listener.stepped();
    }

    boolean isFrozen() {
        return isFrozen;
    }

    long segmentBytes() {
        return log.leading().logSettings().segmentSizeBytes();
    }

    /** Whether everything in the log is committed. */
    boolean isAllCommitted() {
        return quorum.mark() >= store.log().endOffset();
    }

    @Override
    public long now() {
        return now.getAsLong();
    }

    /** Who has the log. */
    Replicas replicas() {
        return new Replicas(this, log);
    }

    @Override
    public void writtenBeside() {
        committed.run();
    }

    /** Runs a task after a delay, unless this life is over by then. */
    void executeLater(Runnable task, long delayMillis) {
        loop.executeLater(task, delayMillis);
    }

    // ---- steps of the quorum

    void begin(boolean frozen) {
        host.opened(store.state());
        if (frozen) freeze();
        step(() -> quorum.tick(now.getAsLong()));
    }

    void receive(Envelope envelope) {
        step(() -> quorum.receive(envelope, now.getAsLong()));
        if (envelope.message() instanceof Message.Fetch && quorum.hasNoRoomFor(envelope.from()))
            replicaLimit.exceededBy(envelope.from(), now.getAsLong());
    }

    void hear(int epoch, ReplicaId leader) {
        step(() -> quorum.hear(epoch, leader, now.getAsLong()));
    }

    @Override
    public void step(Runnable action) {
        if (isOver || isFrozen) return;
        try {
            action.run();
        } catch (RefusedRange e) {
            report("Rejected entries from the leader", e);
        } catch (BrokenQuorum e) {
            log.giveUpIfPermitted(e);
        } catch (StoreException e) {
            if (e.error().isPassing()) report("This replica cannot append entries", e);
            else log.failIfDamaged(e);
        }
        if (log.isOver(quorum)) {
            end();
            listener.over();
            return;
        }
        if (!log.leads()) follow();
        else if (shard == null) serveWhenCommitted();
        if (isOver) return; // a flush on this thread has told the quorum more
        if (quorum.mark() > seenMark) {
            seenMark = quorum.mark();
            committed.run();
        }
        wake();
        listener.stepped();
        mail.run();
    }

    /** It is tried again, so it is said now and then only. */
    private void report(String what, RuntimeException why) {
        long at = now.getAsLong();
        if (troubleAt != Long.MIN_VALUE && at - troubleAt < TROUBLE_NANOS) return;
        troubleAt = at;
        LOG.warn("LMQ509 {}; retrying: {}", what, why.getMessage());
    }

    private void wake() {
        long at = quorum.wakeAt();
        if (at >= tickAt) return; // an earlier look is due, and sees to this one
        tickAt = at;
        long millis = Math.max(1, (at - now.getAsLong() + 999_999) / 1_000_000);
        loop.executeLater(
                () -> {
                    if (tickAt != at) return;
                    tickAt = Long.MAX_VALUE;
                    step(() -> quorum.tick(now.getAsLong()));
                },
                millis);
    }

    // ---- following

    private void follow() {
        flushInTime.run();
        // a flush on this thread has ended, and was told with the next request; one beside it does not hold that up
        if (quorum.wakeAt() <= now.getAsLong()) step(() -> quorum.tick(now.getAsLong()));
        if (applying || store.appliedOffset() >= quorum.mark()) return;
        applying = true;
        loop.executeLater(this::apply, APPLY_MILLIS);
    }

    private void flush() {
        if (log.leads() || log.isFlushing() || log.unflushedBytes() <= 0) return;
        log.flushing(true);
        flusher.flush(store::force, failure -> {
            log.flushing(false);
            if (failure != null) throw failure;
            proof.flushed(now.getAsLong());
            checkpointer.safeUpTo(log.safeOffset(quorum)); // what others have committed is applied before this flush
            step(() -> quorum.flushed(now.getAsLong()));
        });
    }

    private void apply() {
        applying = false;
        if (log.leads()) return; // all was applied when it began to lead
        boolean more = log.apply(quorum.mark());
        log.learnVoters();
        if (log.isDifferent()) {
            end();
            listener.over();
            return;
        }
        host.applied();
        checkpoints.takeIfDue();
        if (!more) return;
        applying = true;
        loop.execute(this::apply);
    }

    // ---- leading

    /** Its state is that of its log; when all of that is committed, clients may come. */
    private void serveWhenCommitted() {
        if (!quorum.mayServe(now.getAsLong()) || quorum.mark() < store.log().endOffset()) return;
        Surroundings around = new Surroundings(
                place.disk(),
                place.clock(),
                loop,
                Flusher.beside(place.flush(), loop),
                place.space(),
                place.files(),
                listener.network(),
                inLog -> SharedSettings.haveDestinationsOf(inLog, settings));
        var leading = new ShardRuntime.Leading(log.leading(), checkpointer, new ByQuorum());
        log.leading().heedPressure(quorum::pressureOfOthers);
        shard = new ShardRuntime(settings, around, loop.shielding(host), leading);
        shard.scrub().mendedBy(damage::damaged);
    }

    /** Committed is what the quorum says. */
    private final class ByQuorum implements CommitPolicy {
        @Override
        public long committedOffset() {
            long mark = quorum.mark();
            return mark >= store.log().writtenOffset() ? log.leading().log().writtenOffset() : mark;
        }

        @Override
        public void onAdvance(Runnable toldOfIt) {
            committed = toldOfIt;
        }

        @Override
        public boolean mayServe() {
            return quorum.mayServe(now.getAsLong());
        }

        @Override
        public int leaseMillis() {
            return (int) Math.min(Integer.MAX_VALUE, quorum.leaseNanos(now.getAsLong()) / 1_000_000);
        }

        @Override
        public boolean isReplicated() {
            return true;
        }

        @Override
        public void written() {
            quorum.written(now.getAsLong());
            mail.run(); // before this broker's flush, which the others then do meanwhile
            if (log.async().isOn()) quorum.flushed(now.getAsLong()); // the only voter commits by this alone
            wake(); // for the spare followers, if no needed one answers
        }

        @Override
        public long batchDelayNanos() {
            return BATCH_DELAY_NANOS;
        }

        @Override
        public long standbyOffset() {
            long offset = isOver ? 0 : replicas().standbyOffset();
            // as above: the shard counts the header of a new segment, and the quorum does not
            return !isOver && offset == store.log().writtenOffset()
                    ? log.leading().log().writtenOffset()
                    : offset;
        }

        @Override
        public void flushed() {
            proof.flushed(now.getAsLong());
            quorum.flushed(now.getAsLong());
        }
    }

    /** The shard has stored and flushed its last entries: others are to have them. */
    void lastWritten() {
        step(() -> {
            quorum.written(now.getAsLong());
            store.log().keepProof(quorum.mark());
            quorum.flushed(now.getAsLong());
        });
    }

    // ---- the end

    /** Nothing more happens with the store; it can be closed when its other threads have done what they had to do. */
    void end() {
        if (isOver) return;
        isOver = true;
        damage.stop();
        if (!log.isDiscarded() && !loop.hasShardFailed()) store.log().keepProof(quorum.mark());
        if (shard != null) shard.depose();
        loop.end();
    }

    /** Ends this life although it leads: what it could do next is in doubt, and another one begins as a follower. */
    void giveUp() {
        if (isOver) return;
        end();
        place.loop().execute(listener::over); // this closes the store, which the caller may still be using
    }

    /** Closes the files, on the thread that opens them; once. */
    void close() {
        if (isClosed) return;
        isClosed = true;
        if (shard != null) shard.close();
        else store.close();
        log.async().closed(log.forQuorum().flushedOffset());
    }
}
