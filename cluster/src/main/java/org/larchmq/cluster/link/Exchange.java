package org.larchmq.cluster.link;

import org.larchmq.cluster.quorum.Envelope;

/** Takes what other brokers say, and says what they are to know. On the shard's loop. */
public interface Exchange {
    /** What this broker says of itself. */
    Card card();

    /** What it knows of the cluster. */
    News news();

    /** Why another broker has no place here; null when it is welcome. */
    Refusal refusal(Card other);

    /** Another broker is connected, or has a new card. */
    void met(Card other);

    /** The last connection to a broker has ended. */
    void lost(Card other);

    /** Another broker says what it knows of its cluster, which need not be this broker's. */
    void told(Card other, News news);

    /** Another broker says how it is. */
    void told(Card other, Vitals vitals);

    void received(Envelope envelope);

    /**
     * Another broker wants nothing of this one, or is none.
     *
     * @param address that was dialled
     */
    void refused(String address, Refusal refusal);

    /** Answers a question of a command line. */
    String answer(String question);
}
