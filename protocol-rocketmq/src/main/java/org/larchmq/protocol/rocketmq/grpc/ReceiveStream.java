package org.larchmq.protocol.rocketmq.grpc;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.protocol.rocketmq.client.ReceiveReply;
import org.larchmq.protocol.rocketmq.client.ReceiveRequest;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.routing.ReceiptHandle;

/** The response to ReceiveMessage: a status, the messages, and the time of delivery, which the Python push consumer requires. */
@NullMarked
final class ReceiveStream implements ReceiveReply {
    private static final int MESSAGE = 2, DELIVERY_TIMESTAMP = 3;

    private final ReceiveRequest request;
    private final GrpcCall call;
    private final LongSupplier clockMillis;
    private boolean hasMessages;

    ReceiveStream(ReceiveRequest request, GrpcCall call, LongSupplier clockMillis) {
        this.request = request;
        this.call = call;
        this.clockMillis = clockMillis;
    }

    @Override
    public void add(ReceiptHandle handle, PositionAnswer.At position, int attempt, RocketMessage message) {
        ProtoWriter system = GrpcMessages.systemProperties(message)
                .string(GrpcMessages.RECEIPT_HANDLE, GrpcHandles.format(handle, request.isPush()))
                .number(GrpcMessages.QUEUE_ID, position.queue())
                .number(GrpcMessages.QUEUE_OFFSET, position.offset())
                .millis(GrpcMessages.INVISIBLE_DURATION, request.invisibleMillis())
                .number(GrpcMessages.DELIVERY_ATTEMPT, attempt);
        if (!hasMessages) call.write(Status.OK.response());
        hasMessages = true;
        call.write(new ProtoWriter().message(MESSAGE, GrpcMessages.encode(request.topic(), message, system)));
    }

    @Override
    public void finish() {
        if (!hasMessages) call.write(Status.MESSAGE_NOT_FOUND.response());
        call.respond(new ProtoWriter().millis(DELIVERY_TIMESTAMP, clockMillis.getAsLong()));
    }

    @Override
    public void onCancel(Runnable task) {
        if (call.isOver()) task.run();
        else call.onCancel(task);
    }

    @Override
    public void refuse(Answer.Refused why) {
        call.refuse(why);
    }
}
