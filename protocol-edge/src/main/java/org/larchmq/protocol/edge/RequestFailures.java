package org.larchmq.protocol.edge;

import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides who ends when a request has failed: its connection, or the broker. */
public final class RequestFailures {
    private static final Logger LOG = LoggerFactory.getLogger(RequestFailures.class);

    private RequestFailures() {}

    public static void end(ClientConnection connection, Endpoint endpoint, Throwable failure) {
        if (failure instanceof ProtocolException refused) {
            connection.fatal(refused.code(), refused.getMessage());
        } else if (!(failure instanceof StoreException store)) {
            // neither the peer's fault nor the disk's: the state is in doubt, and carrying on would make it worse
            endpoint.shardFailed(failure);
            LOG.error("LMQ302 A request of {} broke an invariant", connection, failure);
            connection.fatal(ErrorCode.INTERNAL, "the broker failed to handle the request and stops; its log says why");
        } else if (store.error().isPassing()) {
            connection.fatal(
                    ErrorCode.DISK_FULL,
                    "not enough disk space for the request: " + store.error().cause() + "; "
                            + store.error().remedy());
        } else {
            endpoint.shardFailed(failure);
        }
    }
}
