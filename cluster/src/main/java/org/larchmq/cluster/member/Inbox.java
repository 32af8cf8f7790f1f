package org.larchmq.cluster.member;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.link.Links;
import org.larchmq.cluster.link.News;
import org.larchmq.cluster.quorum.Envelope;
import org.larchmq.cluster.quorum.Message;
import org.larchmq.cluster.quorum.ReplicaId;

/**
 * Passes what other brokers say to the current life, and keeps what the next life must not miss. A life is null while the store
 * has not been opened. On the shard's loop.
 */
final class Inbox {
    private final Links links;
    private final ShardLoop loop;
    private final CatchUpPace pace;
    private final Map<ReplicaId, Envelope> delayed = new HashMap<>();
    private News lastNews = new News(0, null, List.of());
    private Envelope missedVoteRequest; // a successor asks just while its predecessor's store is closed

    Inbox(Links links, ShardLoop loop, CatchUpPace pace) {
        this.links = links;
        this.loop = loop;
        this.pace = pace;
    }

    void told(News news, Life life, ReplicaId self) {
        if (news.leader() == null || news.leader().equals(self)) return;
        if (news.epoch() >= lastNews.epoch()) lastNews = news;
        for (Card card : news.members()) {
            if (card.replica().equals(news.leader())) links.reach(card.address());
        }
        if (life != null) life.hear(news.epoch(), news.leader());
    }

    /** Returns the latest news that named another broker as the leader; before any, news of nobody. */
    News lastNews() {
        return lastNews;
    }

    void received(Envelope envelope, Life life) {
        if (life != null && !life.isOver()) pass(envelope, life);
        else if (envelope.message() instanceof Message.VoteRequest) missedVoteRequest = envelope;
    }

    /** Holds back a request for entries as long as the pace says. To the quorum that is a slow network. */
    private void pass(Envelope envelope, Life life) {
        ReplicaId from = envelope.from();
        if (envelope.message() instanceof Message.Fetch fetch) {
            if (delayed.replace(from, envelope) != null) return; // only the newest request counts
            long millis =
                    pace.delayMillis(from, life.quorum().mark() - fetch.end().offset(), life.now());
            if (millis > 0 && life.replicas().commitsWithout(from)) {
                delayed.put(from, envelope);
                loop.executeLater(() -> life.receive(delayed.remove(from)), millis);
                return;
            }
        }
        life.receive(envelope);
    }

    void lost(ReplicaId replica) {
        pace.forget(replica);
    }

    /** JGroups believes that the broker at an address is gone. */
    void suspected(String address, Life life) {
        if (life != null) life.replicas().suspect(address);
    }

    /** Tells a new life what came before it began. */
    void repeatTo(Life life, ReplicaId self) {
        told(lastNews, life, self);
        if (missedVoteRequest != null) life.receive(missedVoteRequest);
        missedVoteRequest = null;
    }
}
