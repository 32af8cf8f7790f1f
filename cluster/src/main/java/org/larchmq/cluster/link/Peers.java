package org.larchmq.cluster.link;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.cluster.quorum.Outbox;
import org.larchmq.cluster.quorum.ReplicaId;

/** The connections to the other replicas of a shard. Messages may be lost. Confined to the shard's event loop. */
@NullMarked
public interface Peers extends Outbox {
    /** The broker of a replica, if it is connected. */
    @Nullable
    Card card(ReplicaId replica);

    /** The connected brokers, each once. */
    List<Card> cards();

    /** Connects to an address, unless it is connected. */
    void reach(String address);

    void tell(News news);

    void tell(Vitals vitals);

    /** Sends this broker's card to all peers again. */
    void introduce();

    /** Flushes pending messages immediately. */
    void flush();

    /** Disconnects a replica that has violated the protocol. */
    void cutOff(ReplicaId replica, String why);
}
