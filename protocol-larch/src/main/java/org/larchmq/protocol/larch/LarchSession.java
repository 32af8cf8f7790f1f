package org.larchmq.protocol.larch;

import org.larchmq.broker.session.BrokerSession;
import org.larchmq.message.Compression;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.edge.GroupIdLimit;
import org.larchmq.protocol.edge.TagClaim;
import org.larchmq.wire.ClientIdentity;

/**
 * A session of the broker, with what this protocol knows of its client beside: the producers it has declared, how it may
 * compress, and how far a long frame was taken. Shard thread only.
 */
final class LarchSession {
    private final BrokerSession broker;
    private final Producers producers;
    private final int compressions;
    private int takenOfFrame;
    private int takenUpTo;

    /** @param compressions how the client was told that it may compress, a set of {@link Compression} */
    LarchSession(BrokerSession broker, ClientIdentity identity, int compressions) {
        this.broker = broker;
        this.producers = new Producers(identity, broker::reserveProducers);
        this.compressions = compressions;
    }

    BrokerSession broker() {
        return broker;
    }

    Producers producers() {
        return producers;
    }

    /**
     * Checks what a message says of itself and its producer.
     *
     * @throws ProtocolException when it is not true, or was not permitted
     */
    void check(MessageRef message) {
        checkCompression(message);
        boolean isFoundById = message.isTracked() || message.deliveryTimeMillis() > 0;
        if (isFoundById) producers.check(message.producerId());
        TagClaim.check(message.buffer(), message.at());
        GroupIdLimit.check(message.buffer(), message.at());
    }

    /** The client was told what is permitted, so that anything else breaks the protocol. */
    private void checkCompression(MessageRef message) {
        if (!message.isCompressed()) return;
        Compression compression = message.compression();
        if (compression.isIn(compressions)) return;
        throw new ProtocolException(
                ErrorCode.UNSUPPORTED,
                "a message is compressed with " + compression.text() + "; this connection allows: "
                        + Compression.text(compressions) + " (network.compression)");
    }

    /** So many messages, ranges of deliveries or bytes of the frame that is being handled were taken, up to a place in it. */
    void frameTaken(int messages, int upTo) {
        takenOfFrame = messages;
        takenUpTo = upTo;
    }

    int takenOfFrame() {
        return takenOfFrame;
    }

    int takenUpTo() {
        return takenUpTo;
    }
}
