package org.larchmq.cluster.member;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.larchmq.broker.journal.EntryKinds;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.ShardRuntime;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedLoad;
import org.larchmq.broker.sharding.ShardNetwork;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.Scrub;
import org.larchmq.cluster.disk.QuorumFile;
import org.larchmq.cluster.disk.StoreLog;
import org.larchmq.cluster.quorum.Envelope;
import org.larchmq.cluster.quorum.Message;
import org.larchmq.cluster.quorum.Outbox;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.core.Quorum;
import org.larchmq.store.io.StoreException;

/**
 * Stands for {@link Member}, which needs sockets. All below it is what a broker runs: {@link Directory}, {@link Life},
 * {@link Departure}, the quorum, the store and the shard.
 */
final class SimulatedMember implements Life.Listener, Front {
    private static final long CLUSTER = 7;
    private static final long SEGMENT_BYTES = 64 << 10;
    private static final long LOOK_MILLIS = 200;
    /** The scrub is off, since it would start a thread: {@link #scrub} does its work. */
    private static final BrokerSettings.Store STORE =
            new BrokerSettings.Store(BrokerSettings.Flush.SYNC, 100, 1 << 20, 1 << 20, 1, 300, 1 << 20, 0);

    final String name;
    final SimulatedMachine machine;
    ReplicaId id;
    /** Whether a bit has flipped on its disk, and may not be mended yet. */
    boolean isDamaged;
    /** No scrub finds damage before this time: a real one needs a while to get there. */
    long scrubsFromNanos;
    /** Runs when a planned move sends the clients away. */
    Runnable sendsClientsOn = () -> {};
    /** Whether a client that was sent away may still hand over what it has prefetched. */
    boolean hasLeaseHolders;

    private final BrokerCluster cluster;
    private BrokerSettings settings;
    private Workplace place;
    private Directory directory;
    private QuorumFile membership;
    private Roster roster;
    private FollowerStore store;
    private Life life; // null while no store was opened in this process
    private Departure departure;
    private Envelope missedVoteRequest;
    private Message.LeaderKnown lastNews;
    private Message.LeaderKnown toldNews;
    private boolean isScrubbed;
    private RuntimeException failure;

    SimulatedMember(String name, BrokerCluster cluster) {
        this.name = name;
        this.cluster = cluster;
        this.machine = new SimulatedMachine(cluster.time, cluster.random);
        this.id = new ReplicaId(cluster.random.nextLong());
    }

    // ---- the process

    /** Starts a process, which joins the cluster if its disk is empty. */
    void start() {
        start(false);
    }

    /** Starts the first process of all. */
    void found() {
        start(true);
    }

    private void start(boolean founds) {
        if (machine.isUp()) return;
        // the first start with async needs room for one more file
        boolean keepsSetting = settings != null && machine.disk().usableBytes() < SEGMENT_BYTES;
        if (!keepsSetting) settings = SimulatedLoad.SETTINGS.with(STORE.with(cluster.flush.get()));
        place = machine.startProcess(this::run);
        directory = new Directory(place, settings, new SimulatedBroker.SmallLog(SEGMENT_BYTES, cluster.random));
        roster = new Roster(CLUSTER, EntryKinds.featureLevel());
        place.files().execute(() -> {
            if (directory.isMember()) membership = directory.membership();
            else if (founds) membership = directory.found(roster, CLUSTER, id, cluster.settingsInLog);
            else membership = directory.join(CLUSTER, id);
            openStore();
            place.loop().execute(this::look);
        });
    }

    void kill(boolean losesPower) {
        if (!machine.isUp()) return;
        machine.endProcess(losesPower);
        life = null;
        store = null;
        departure = null;
        missedVoteRequest = null;
        lastNews = toldNews = null;
        failure = null;
    }

    /** Closes the store as an orderly stop does, and then turns the machine off. */
    void shutDown() {
        if (shard() != null) cluster.runUntil("the leader has stopped", 5_000, handOver(null)::isDone);
        life.end();
        life.close();
        kill(true);
    }

    /** Ends the process, and gives the machine an empty disk: it is another replica from now on. */
    void empty() {
        kill(false);
        machine.replaceDisk();
        id = new ReplicaId(cluster.random.nextLong());
        isDamaged = false;
    }

    /** As in a broker, a task may fail for want of room. Any other failure is a fault, unless the power has gone. */
    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            boolean isPassing =
                    e instanceof StoreException known && known.error().isPassing();
            if (!isPassing && failure == null) failure = e;
        }
        if (!diesIfPowerIsLost() && failure != null)
            throw new AssertionError(name + " has failed: " + failure, failure);
        if (!isOpen()) return;
        cluster.watch.check(this);
    }

    /** Ends the process if its disk has lost power in the middle of something; returns whether it did. */
    boolean diesIfPowerIsLost() {
        if (!machine.disk().hasLostPower()) return false;
        if (life != null) cluster.watch.lostPower(this);
        kill(true);
        cluster.powerLost.accept(this);
        return true;
    }

    // ---- lives

    private void openStore() {
        FollowerStore opened;
        try {
            opened = directory.openReplica(membership);
        } catch (RuntimeException e) {
            failed(e); // nothing tries it again
            return;
        }
        cluster.watch.opened(this, opened);
        place.loop().execute(() -> live(opened));
    }

    private void live(FollowerStore opened) {
        Quorum earlier = life == null ? null : life.quorum();
        store = opened;
        var log = new LogOfLife(store, directory.async(), roster, machine::nanoTime, cluster.keptSegments, () -> {});
        life = new Life(place, settings, this, this, log, forQuorum -> quorum(earlier, forQuorum));
        life.begin();
        if (lastNews != null) hear(lastNews);
        if (missedVoteRequest != null) life.receive(missedVoteRequest);
        missedVoteRequest = null;
        isScrubbed = false;
        if (isDamaged) scrub(life);
        if (earlier == null) cluster.exchangeNews();
    }

    private Quorum quorum(Quorum earlier, StoreLog log) {
        if (earlier != null) return new Quorum(earlier, log, machine.nanoTime());
        Outbox outbox = new HandOverGate(envelope -> cluster.send(this, envelope), this, place.loop());
        return new Quorum(membership.identity(), log, membership, outbox, cluster.random::nextLong, machine.nanoTime());
    }

    private void scrub(Life of) {
        long waitMillis = (scrubsFromNanos - cluster.time.nowNanos()) / SimulatedTime.MILLI;
        if (waitMillis > 0) {
            whileLasting(of).executeLater(() -> scrub(of), waitMillis);
            return;
        }
        Scrub scrub = store.scrub(settings.store(), whileLasting(of), machine);
        scrub.mendedBy(of.damage()::damaged);
        place.files().execute(() -> {
            if (of.isOver()) return;
            scrub.run(bytes -> {});
            place.loop().execute(() -> isScrubbed = life == of);
        });
    }

    private ShardLoop whileLasting(Life of) {
        return new ShardLoop() {
            @Override
            public void execute(Runnable task) {
                place.loop().execute(() -> {
                    if (!of.isOver()) task.run();
                });
            }

            @Override
            public void executeLater(Runnable task, long delayMillis) {
                place.loop().executeLater(() -> execute(task), delayMillis);
            }
        };
    }

    @Override
    public void over() {
        Life ended = life;
        cluster.watch.ended(this, store);
        stepped();
        if (departure != null) departure.over();
        place.flush()
                .execute(() -> place.files().execute(() -> {
                    ended.close();
                    openStore();
                }));
    }

    private void look() {
        place.loop().executeLater(this::look, LOOK_MILLIS);
        if (!isOpen()) return;
        if (isScrubbed && quorum().damagedPlaces() == 0 && !quorum().isRepairing()) isDamaged = false;
        if (shard() != null) cluster.lookAfterVoters(this);
        if (shard() != null && life.damage().hasFailedRead()) cluster.moveLeader();
    }

    /** Begins a planned move; the result says whether everything in memory was kept. Only while it has a {@link #shard}. */
    CompletableFuture<Boolean> handOver(ReplicaId next) {
        departure = new Departure(place, life, next);
        departure.begin(this, new Standing(CLUSTER, quorum().epoch(), null, List.of(), ""), null);
        return departure.left();
    }

    // ---- other brokers

    /** Has the loop do something, if a process runs. */
    void post(Runnable task) {
        if (machine.isUp()) place.loop().execute(task);
    }

    void receive(Envelope envelope) {
        if (isOpen()) life.receive(envelope);
        else if (envelope.message() instanceof Message.VoteRequest) missedVoteRequest = envelope;
    }

    void hear(Message.LeaderKnown news) {
        if (lastNews == null || news.epoch() >= lastNews.epoch()) lastNews = news;
        if (life != null && !news.leader().equals(id)) life.hear(news.epoch(), news.leader());
    }

    /** Returns who leads as far as this broker knows; null for nobody. */
    Message.LeaderKnown news() {
        return life == null || life.leader() == null ? null : new Message.LeaderKnown(quorum().epoch(), life.leader());
    }

    @Override
    public void stepped() {
        Message.LeaderKnown news = news();
        if (Objects.equals(news, toldNews)) return;
        toldNews = news;
        cluster.tellNews(this);
    }

    @Override
    public ShardNetwork network() {
        return ShardNetwork.NONE;
    }

    // ---- the front

    @Override
    public void follow(Standing standing) {
        sendsClientsOn.run();
    }

    @Override
    public boolean hasLeaseHolders() {
        return hasLeaseHolders;
    }

    @Override
    public void failed(RuntimeException cause) {
        if (failure == null) failure = cause;
    }

    @Override
    public void serve(ShardRuntime shard, Standing standing) {
        throw new UnsupportedOperationException("simulated clients look for the shard themselves");
    }

    @Override
    public void removed(String why) {
        throw new UnsupportedOperationException("the simulated operator stops a removed replica");
    }

    @Override
    public void ended(Throwable cause) {
        throw new AssertionError(cause);
    }

    // ---- to look at

    boolean isOpen() {
        return life != null && !life.isOver();
    }

    /** Whether the store is open and the loop can do something right now. */
    boolean isReady() {
        return isOpen() && machine.readyAtNanos() <= cluster.time.nowNanos();
    }

    Life life() {
        return life;
    }

    Quorum quorum() {
        return life.quorum();
    }

    FollowerStore store() {
        return store;
    }

    RuntimeException failure() {
        return failure;
    }

    /** Returns the shard that takes clients; null while there is none. */
    ShardRuntime shard() {
        return isOpen() && (departure == null || !departure.isOf(life)) ? life.shard() : null;
    }

    boolean mayServe() {
        return isOpen() && quorum().mayServe(machine.nanoTime());
    }

    @Override
    public String toString() {
        if (!isOpen()) return name + (machine.isUp() ? " opens its store" : " is down");
        return "%s (%s) %s epoch %d, log %d..%d..%d, mark %d, applied %d, %d voters%s%s"
                .formatted(
                        name,
                        id,
                        quorum().isLeader() ? "leads" : "is in",
                        quorum().epoch(),
                        store.log().startOffset(),
                        store.log().flushedOffset(),
                        store.log().endOffset(),
                        quorum().mark(),
                        store.appliedOffset(),
                        quorum().voters().size(),
                        quorum().isRepairing() ? ", repairing" : "",
                        isDamaged ? ", damaged" : "");
    }
}
