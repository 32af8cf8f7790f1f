package org.larchmq.protocol.rocketmq.grpc;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;

/**
 * A decoded {@code ReceiveMessageRequest}.
 *
 * @param isPush whether the broker keeps the messages invisible until the client reports their outcome
 * @param attemptId repeated by a client that did not get the response; may be empty
 */
@NullMarked
record ReceiveRequest(
        String group,
        String topic,
        Filter filter,
        int batchSize,
        boolean isPush,
        long invisibleMillis,
        long pollingMillis,
        String attemptId) {
    private static final int GROUP = 1,
            QUEUE = 2,
            FILTER = 3,
            BATCH_SIZE = 4,
            INVISIBLE_DURATION = 5,
            AUTO_RENEW = 6,
            POLLING_TIMEOUT = 7,
            ATTEMPT_ID = 8;
    private static final int FILTER_TYPE = 1, FILTER_EXPRESSION = 2, SQL = 2;
    private static final int MAX_BATCH_SIZE = 1024;
    private static final long PUSH_INVISIBLE_MILLIS = TimeUnit.HOURS.toMillis(3);
    private static final long MIN_POLLING_MILLIS = 200, MAX_POLLING_MILLIS = 60_000;
    /** Early SDKs send no polling time. This is below their shortest deadline. */
    private static final long DEFAULT_POLLING_MILLIS = 2_500;

    static ReceiveRequest decode(ProtoMessage request) {
        long batchSize = request.number(BATCH_SIZE);
        if (batchSize < 1) throw ProtocolException.malformed("the batch size must be at least 1, not " + batchSize);
        boolean isPush = request.number(AUTO_RENEW) != 0;
        long pollingMillis = request.has(POLLING_TIMEOUT) ? request.millis(POLLING_TIMEOUT) : DEFAULT_POLLING_MILLIS;
        return new ReceiveRequest(
                GrpcMessages.name(request.message(GROUP)),
                GrpcMessages.name(request.message(QUEUE).message(Routes.TOPIC)),
                filter(request.message(FILTER)),
                (int) Math.min(batchSize, MAX_BATCH_SIZE),
                isPush,
                isPush ? PUSH_INVISIBLE_MILLIS : Receipts.checkInvisible(request.millis(INVISIBLE_DURATION), 1),
                Math.max(MIN_POLLING_MILLIS, Math.min(MAX_POLLING_MILLIS, pollingMillis)),
                Trail.cut(request.string(ATTEMPT_ID), 128));
    }

    static Filter filter(ProtoMessage expression) {
        return new Filter(
                expression.number(FILTER_TYPE) == SQL ? Filter.Type.SQL92 : Filter.Type.TAG,
                expression.string(FILTER_EXPRESSION));
    }
}
