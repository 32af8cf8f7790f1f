package org.larchmq.cluster.member;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.link.Exchange;
import org.larchmq.cluster.link.News;
import org.larchmq.cluster.link.Peers;
import org.larchmq.cluster.link.Refusal;
import org.larchmq.cluster.link.Vitals;
import org.larchmq.cluster.quorum.Envelope;
import org.larchmq.cluster.quorum.ReplicaId;

/**
 * The links of one simulated process. Cards, news and vitals arrive in order unless the network is partitioned; the quorum's
 * messages are also lost, delayed and repeated by {@link BrokerCluster}.
 */
final class SimulatedPeers implements Peers {
    private static final double LATENCY_MILLIS = 0.5;
    private static final double SILENCE_MILLIS = 3_000;

    private final BrokerCluster cluster;
    private final SimulatedMember owner;
    private final Map<SimulatedPeers, Card> connected = new LinkedHashMap<>();
    private final Map<SimulatedPeers, Long> deadlineNanos = new HashMap<>();
    private Exchange exchange; // null while the port is closed

    SimulatedPeers(BrokerCluster cluster, SimulatedMember owner) {
        this.cluster = cluster;
        this.owner = owner;
    }

    void open(Exchange receiver) {
        exchange = receiver;
    }

    /** Ends the process. Peers notice at once only if its machine still runs. */
    void close(boolean resetsConnections) {
        exchange = null;
        if (resetsConnections) toAll(other -> other.disconnect(this));
    }

    /** Drops silent links and dials all brokers that are not connected. */
    void connect() {
        for (SimulatedPeers other : List.copyOf(connected.keySet())) {
            if (deadlineNanos.get(other) < cluster.time.nowNanos()) disconnect(other);
        }
        for (SimulatedMember other : cluster.others(owner)) {
            if (other.machine.isUp() && !connected.containsKey(other.peers) && !cluster.isCut(other, owner))
                greet(other.peers, true);
        }
    }

    private void greet(SimulatedPeers other, boolean expectsReply) {
        Card card = exchange.card();
        News news = exchange.news();
        carry(other, () -> other.greeted(this, card, news, expectsReply));
    }

    private void greeted(SimulatedPeers from, Card card, News news, boolean expectsReply) {
        Refusal refusal = exchange.refusal(card);
        if (refusal != null) {
            String address = exchange.card().address();
            carry(from, () -> from.exchange.refused(address, refusal));
            disconnect(from);
            return;
        }
        for (SimulatedPeers older : List.copyOf(connected.keySet())) {
            if (older != from && older.owner == from.owner) disconnect(older);
        }
        connected.put(from, card);
        if (expectsReply) greet(from, false);
        exchange.met(card);
        exchange.told(card, news);
    }

    private void disconnect(SimulatedPeers other) {
        Card card = connected.remove(other);
        if (card != null) exchange.lost(card);
    }

    private void toAll(Consumer<SimulatedPeers> arrival) {
        for (SimulatedPeers other : connected.keySet()) {
            carry(other, () -> {
                if (other.connected.containsKey(this)) arrival.accept(other);
            });
        }
    }

    private void carry(SimulatedPeers to, Runnable arrival) {
        if (cluster.isCut(owner, to.owner)) return;
        cluster.time.at(
                owner.machine.nowNanos() + SimulatedTime.nanos(LATENCY_MILLIS),
                () -> to.owner.post(() -> {
                    to.deadlineNanos.put(this, cluster.time.after(SILENCE_MILLIS));
                    if (to.exchange != null) arrival.run();
                }));
    }

    void receive(Envelope envelope) {
        if (exchange != null) exchange.received(envelope);
    }

    @Override
    public void send(Envelope envelope) {
        cluster.send(owner, envelope);
    }

    @Override
    public Card card(ReplicaId replica) {
        for (Card card : connected.values()) if (card.replica().equals(replica)) return card;
        return null;
    }

    @Override
    public List<Card> cards() {
        if (cluster.addsVoters || !owner.isOpen()) return List.copyOf(connected.values());
        return connected.values().stream()
                .filter(card -> owner.quorum().voters().contains(card.replica()))
                .toList();
    }

    @Override
    public void tell(News news) {
        toAll(other -> other.exchange.told(other.connected.get(this), news));
    }

    @Override
    public void tell(Vitals vitals) {
        toAll(other -> other.exchange.told(other.connected.get(this), vitals));
    }

    @Override
    public void introduce() {
        connected.keySet().forEach(other -> greet(other, false));
    }

    @Override
    public void reach(String address) {
        // connect() dials all brokers
    }

    @Override
    public void flush() {
        // nothing is buffered
    }

    @Override
    public void cutOff(ReplicaId replica, String why) {
        throw cluster.watch.violation(owner.name + " cuts off a correct peer: " + why);
    }
}
