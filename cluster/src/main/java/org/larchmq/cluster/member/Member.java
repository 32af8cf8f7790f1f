package org.larchmq.cluster.member;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.ShardRuntime;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.cluster.disk.QuorumFile;
import org.larchmq.cluster.disk.StoreLog;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.link.Exchange;
import org.larchmq.cluster.link.Links;
import org.larchmq.cluster.link.News;
import org.larchmq.cluster.link.Refusal;
import org.larchmq.cluster.link.Relay;
import org.larchmq.cluster.link.Release;
import org.larchmq.cluster.link.Tunnels;
import org.larchmq.cluster.link.Vitals;
import org.larchmq.cluster.quorum.Envelope;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.core.Quorum;
import org.larchmq.cluster.status.ClusterStatus;
import org.larchmq.tls.Tls;
import org.larchmq.tls.TlsException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker as a member of its cluster, from the start of the process to its end. Any thread for what is public, except
 * what the links call: that is on the shard's loop, as everything else.
 */
public final class Member implements Exchange, Life.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Member.class);

    private final ClusterSettings cluster;
    private final BrokerSettings settings;
    private final Workplace place;
    private final Front front;
    private final Links links;
    private final Inbox inbox;
    private final Contacts contacts;
    private final Directory directory;
    private final Joining joining;
    private final Health health;
    private final Voting voting;
    private final Operator operator;
    private final Looks looks;
    private final DuplicateClusterDetector duplicates;
    private final LongSupplier now;
    private final CompletableFuture<Void> joined = new CompletableFuture<>();

    private Card self;
    private QuorumFile membership; // null until this broker belongs to a cluster
    private Roster roster;
    private Life life; // null until the store is open
    private Departure departure; // null unless this broker makes room for another leader
    private final Reports reports = new Reports();
    private int toldEpoch = -1;
    private ReplicaId toldLeader;
    private ShardRuntime toldShard;
    private boolean leaves;
    private boolean closed;

    public Member(ClusterSettings cluster, BrokerSettings settings, Workplace place, EventLoop loop, Front front) {
        this.cluster = cluster;
        this.settings = settings;
        this.place = place;
        this.front = front;
        this.links = new Links(loop, this, front::ended);
        this.inbox = new Inbox(links, place.loop(), new CatchUpPace(cluster.catchUpRateBytes()));
        this.directory = new Directory(place, settings);
        this.joining = new Joining(cluster);
        this.contacts = new Contacts(cluster, settings, links);
        this.health = new Health(place, contacts::groupPort);
        this.voting = new Voting(cluster, links);
        this.operator = new Operator(cluster, health, voting, links, this::handOver);
        this.looks = new Looks(place.loop(), this::sayHowItIs, this::look, () -> contacts.isCalm(life, self, health));
        this.duplicates = new DuplicateClusterDetector(
                cluster, settings.tls().files(), place.loop(), this::status, front::failed);
        long originNanos = place.clock().nanoTime();
        this.now = () -> place.clock().nanoTime() - originNanos;
    }

    // ---- the beginning

    /**
     * Takes the address that other brokers connect to.
     *
     * @param clientPort where clients connect to this broker
     * @param tlsPort    where they do with TLS, if it is on
     * @throws IOException when the address cannot be taken
     */
    public void listen(int clientPort, int tlsPort, Release release) throws IOException, InterruptedException {
        self = contacts.listen(new ReplicaId(place.randomness().nextLong()), clientPort, tlsPort, release);
    }

    /** Where other brokers reach this one. */
    public String address() {
        return self.address();
    }

    /**
     * Opens the store of a member, or makes this broker one: by founding a cluster, or by joining the one of its seeds.
     *
     * @return ends when this broker belongs to a cluster and its store is open, or with a {@link CannotJoin}
     */
    public CompletableFuture<Void> begin() {
        onFiles(() -> {
            QuorumFile found = joining.begin(directory, self, settings, place.randomness());
            directory.leaveAddress(self.address());
            place.loop().execute(() -> {
                if (found != null) belongTo(found);
                contacts.open(address -> place.loop().execute(() -> inbox.suspected(address, life)));
                looks.run();
            });
        });
        return joined;
    }

    private void belongTo(QuorumFile file) {
        membership = file;
        long clusterId = file.identity().clusterId();
        self = self.of(clusterId, file.identity().replica());
        roster = new Roster(clusterId, self.release().featureLevel());
        Reports.joined(self);
        links.introduce();
        onFiles(this::openStore);
    }

    private void onFiles(Runnable task) {
        place.files().execute(() -> {
            try {
                task.run();
            } catch (Throwable e) {
                place.loop().execute(() -> failed(e));
            }
        });
    }

    private void failed(Throwable cause) {
        joined.completeExceptionally(cause);
        if (!joined.isCompletedExceptionally()) front.cannotGoOn(cause); // a start that fails says its first reason
    }

    // ---- lives

    private void openStore() {
        FollowerStore store = directory.openReplica(membership);
        place.loop().execute(() -> live(store));
    }

    private void live(FollowerStore store) {
        if (closed) {
            store.close();
            return;
        }
        int keptSegments = cluster.keepForReplicas();
        try {
            var log = new LogOfLife(store, directory.async(), roster, now, keptSegments, links::flush);
            life = new Life(place, settings, front, this, log, this::nextQuorum);
        } catch (RuntimeException e) {
            failed(e); // first, since closing may fail too
            store.close();
            return;
        }
        joined.complete(null);
        life.begin();
        OlderCopy.check(life, health, membership); // before a request for its vote is repeated
        inbox.repeatTo(life, self);
    }

    private Quorum nextQuorum(StoreLog log) {
        if (life != null) return new Quorum(life.quorum(), log, now.getAsLong());
        var outbox = new HandOverGate(links, front, place.loop());
        return new Quorum(
                membership.identity(), log, membership, outbox, place.randomness()::nextLong, now.getAsLong());
    }

    @Override
    public void over() {
        Life ended = life;
        tell(); // clients first: nothing is done for them any more
        if (departure != null) departure.over();
        if (leaves) return;
        Runnable reopen = () -> {
            ended.close();
            openStore();
        };
        place.flush().execute(() -> onFiles(reopen)); // what these threads had to do for it is done then
    }

    // ---- now and then

    private void look() {
        contacts.look(
                life == null
                        ? List.of()
                        : roster.addresses(life.quorum().voters().without(self.replica())),
                health);
        if (membership == null) joining.sayIfLate();
        if (life == null || life.isOver()) return;
        Standing.members(self, links).forEach(roster::met); // the log may name older addresses
        reports.look(life.leader() == null, () -> standing().missing());
        if (life.replicas().isRemoved(self.replica())) removed(Joining.removed(cluster.name(), self.address()));
        reports.settings(self, life.replicas().settingsText());
        boolean isUnwilling = health.isUnwilling(life.quorum().voters());
        if (life.shard() == null || departure != null) return;
        life.shard()
                .shard()
                .replicaFreeBytes(health.leastFreeBytes(life.quorum().voters()));
        voting.update(life, self);
        boolean wantsToGo = isUnwilling || life.damage().hasFailedRead();
        new Succession(life, self, links, health).better(wantsToGo).ifPresent(this::handOver);
    }

    private void sayIfSettingsChanged() {
        String shared = contacts.sharedSettings();
        if (shared.equals(self.settings())) return;
        self = self.withSettings(shared);
        links.introduce();
        for (Card other : links.cards()) reports.differences(self, other);
    }

    private void sayHowItIs() {
        sayIfSettingsChanged();
        links.tell(health.own(life));
    }

    // ---- what others are told

    @Override
    public void stepped() {
        Quorum quorum = life.quorum();
        boolean isSameLeader = quorum.epoch() == toldEpoch && Objects.equals(quorum.leader(), toldLeader);
        if (!isSameLeader || life.shard() != toldShard) tell();
    }

    private void tell() {
        ReplicaId leader = life.leader();
        toldEpoch = life.quorum().epoch();
        if (leader != null && !leader.equals(toldLeader)) Reports.leader(leader, self, links.card(leader), toldEpoch);
        toldLeader = leader;
        toldShard = life.shard();
        front(standing());
        links.tell(news());
    }

    private void front(Standing standing) {
        looks.hasten();
        boolean departs = departure != null && (leaves || departure.isOf(life) || standing.leader() == null);
        if (!departs) departure = null;
        boolean isSucceeded = life.isOver() && standing.leader() != null; // perhaps not by the one that was to lead
        if (departs && !isSucceeded) departure.tellIfSuccessorIsGone(front, standing);
        else if (toldShard != null && !life.isOver()) front.serve(toldShard, standing);
        else front.follow(standing);
    }

    /** How the cluster stands, as far as this broker knows. On the shard's loop. */
    public Standing standing() {
        return Standing.of(cluster.name(), life, self, toldShard != null, links, inbox.lastNews());
    }

    /** The feature level that the cluster has committed; 0 while it is not known. On the shard's loop. */
    public int committedFeatureLevel() {
        return life == null || life.isOver() || life.replicas().isChanging()
                ? 0
                : life.replicas().featureLevel();
    }

    /** On the shard's loop. */
    public ClusterStatus status() {
        return StatusCollector.collect(cluster, new Operator.View(life, standing(), self), health);
    }

    /** Rejects changed TLS files with which this broker could not reach its cluster. Blocks. */
    public void checkRenewal(Tls candidate) throws TlsException {
        contacts.checkRenewal(candidate);
    }

    public Tunnels tunnels() {
        return links.tunnels();
    }

    public Relay relay() {
        return links.relay();
    }

    @Override
    public Card card() {
        return self;
    }

    @Override
    public News news() {
        List<Card> members = Standing.members(self, links);
        if (life == null) return new News(0, null, members);
        return new News(life.quorum().epoch(), life.leader(), members);
    }

    // ---- what others say

    @Override
    public Refusal refusal(Card other) {
        Refusal refusal = joining.refusal(self, other, life == null || life.isOver() ? null : life.replicas());
        if (refusal != null && !refusal.isFinal()) duplicates.linkRejected(other.address());
        return refusal;
    }

    @Override
    public void met(Card other) {
        links.tell(health.own(life));
        if (membership == null) return; // it joins when the clocks are known to agree
        if (roster.address(other.replica()).isEmpty()) LOG.info("Connected to the broker at {}", other.address());
        reports.differences(self, other);
        roster.met(other);
        if (life != null && !Standing.servesCutOff(life, self, links)) front(standing());
    }

    private void join(Card host) {
        try {
            if (!joining.mayJoin(self, host, health)) return;
        } catch (CannotJoin e) {
            failed(e);
            return;
        }
        ReplicaId replica = self.replica();
        self = self.of(host.clusterId(), replica); // asked once
        onFiles(() -> {
            QuorumFile file = directory.join(host.clusterId(), replica);
            place.loop().execute(() -> belongTo(file));
        });
    }

    @Override
    public void lost(Card other) {
        health.lost(other);
        inbox.lost(other.replica());
        looks.hasten();
        if (closed || membership == null) return;
        LOG.warn("LMQ513 Lost the connection to the broker at {}", other.address());
        if (life != null && !Standing.servesCutOff(life, self, links)) front(standing());
    }

    @Override
    public void told(Card other, News news) {
        inbox.told(other, news, life, self);
        if (life != null && life.isOver()) front(standing());
    }

    @Override
    public void told(Card other, Vitals vitals) {
        health.heard(other, vitals, life);
        if (membership == null) join(other);
        else if (life != null) OlderCopy.check(life, health, membership);
    }

    @Override
    public void received(Envelope envelope) {
        inbox.received(envelope, life);
    }

    @Override
    public void refused(String address, Refusal refusal) {
        if (membership == null) failed(new CannotJoin(refusal.why()));
        else if (refusal.isFinal()) removed(refusal.why());
        else {
            reports.refused(address, refusal.why());
            duplicates.linkRejected(address);
        }
    }

    @Override
    public String answer(String question) {
        return operator.answer(question, new Operator.View(life, standing(), self));
    }

    // ---- the end

    /** Has another broker lead, and goes on as its follower. */
    private void handOver(ReplicaId next) {
        if (departure != null && departure.isOf(life)) return; // commands are repeated until they are done
        departure = new Departure(place, life, next);
        departure.begin(front, standing(), links.card(next));
    }

    /** Its replica has no place in the cluster any more: whatever it did next would be of no use. */
    private void removed(String why) {
        if (leaves) return;
        leaves = true;
        onFiles(() -> {
            directory.leaveRemoved(why);
            place.loop().execute(() -> front.removed(why));
        });
    }

    /**
     * Has another broker lead, if this one does: what is in memory goes with it. Clients are sent on.
     *
     * @return ends when this broker leads no more, or could not find another leader in time; whether all was kept
     */
    public CompletableFuture<Boolean> leave() {
        CompletableFuture<Boolean> left = new CompletableFuture<>();
        place.loop().execute(() -> {
            leaves = true;
            new Leaving(place, life, this::handOverToAny, left).begin();
        });
        return left;
    }

    private Departure handOverToAny() {
        handOver(new Succession(life, self, links, health).best().orElse(null));
        return departure;
    }

    /** Ends the connections to others, and what this broker does with its store. Then {@link #closeFiles} is to be called. */
    public CompletableFuture<Void> close() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        place.loop().execute(() -> {
            closed = true;
            looks.stop();
            duplicates.close();
            links.close();
            try {
                if (life != null) life.end();
            } finally {
                done.complete(null); // also when the disk has failed
            }
        });
        return done;
    }

    /** Closes the store, when none of the threads does anything any more. */
    public void closeFiles() {
        contacts.close();
        if (life != null) life.close();
    }
}
