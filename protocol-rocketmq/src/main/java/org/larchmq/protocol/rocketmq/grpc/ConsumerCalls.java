package org.larchmq.protocol.rocketmq.grpc;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.client.ReceiveRequest;
import org.larchmq.protocol.rocketmq.client.Receivers;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;
import org.larchmq.protocol.routing.ReceiptHandle;
import org.larchmq.protocol.routing.ReceiptRequest;

/** The calls of push consumers and simple consumers. Responses wait until an outcome is durable. */
@NullMarked
final class ConsumerCalls {
    /** Fields of ReceiveMessage. */
    private static final int GROUP = 1,
            QUEUE = 2,
            FILTER = 3,
            BATCH_SIZE = 4,
            INVISIBLE_DURATION = 5,
            AUTO_RENEW = 6,
            POLLING_TIMEOUT = 7,
            ATTEMPT_ID = 8;
    /** Fields of AckMessage and its entries. */
    private static final int ENTRIES = 3, RESULTS = 2, ENTRY_ID = 1, ENTRY_HANDLE = 2, ENTRY_STATUS = 3;
    /** Fields of ChangeInvisibleDuration and ForwardMessageToDeadLetterQueue. */
    private static final int HANDLE = 3, DURATION = 4, NEW_HANDLE = 2;

    private static final int FILTER_TYPE = 1, FILTER_EXPRESSION = 2, SQL = 2;
    private static final long PUSH_INVISIBLE_MILLIS = TimeUnit.HOURS.toMillis(3);
    private static final long DEFAULT_REQUEST_TIMEOUT_MILLIS = 3_000;
    /** Left of a deadline for the response to travel. */
    private static final long MARGIN_MILLIS = 1_000;

    private final Receivers receivers;
    private final Sdk sdk;
    private long requestTimeoutMillis = DEFAULT_REQUEST_TIMEOUT_MILLIS;

    ConsumerCalls(Receivers receivers, Sdk sdk) {
        this.receivers = receivers;
        this.sdk = sdk;
    }

    /** Takes the timeout from the client's settings; 0 if they have none. */
    void setRequestTimeout(long millis) {
        if (millis > 0) requestTimeoutMillis = millis;
    }

    void receive(ProtoMessage encoded, GrpcCall call) {
        boolean isPush = encoded.number(AUTO_RENEW) != 0;
        var request = new ReceiveRequest(
                GrpcMessages.name(encoded.message(GROUP)),
                GrpcMessages.name(encoded.message(QUEUE).message(Routes.TOPIC)),
                filter(encoded.message(FILTER)),
                GroupStart.AUTO,
                (int) encoded.number(BATCH_SIZE),
                isPush,
                isPush ? PUSH_INVISIBLE_MILLIS : encoded.millis(INVISIBLE_DURATION),
                pollingMillis(encoded, call.timeoutMillis(), requestTimeoutMillis),
                encoded.string(ATTEMPT_ID));
        receivers.receive(request, new ReceiveStream(request, call, receivers::timeMillis));
    }

    /**
     * Go's simple consumer, C++'s push consumer and early Java SDKs state no polling time: their deadline is that time plus their
     * request timeout. Rust's deadline equals its polling time.
     */
    static long pollingMillis(ProtoMessage request, long deadlineMillis, long requestTimeoutMillis) {
        long wanted = request.has(POLLING_TIMEOUT)
                ? request.millis(POLLING_TIMEOUT)
                : deadlineMillis - requestTimeoutMillis / 2;
        return Math.min(wanted, deadlineMillis - Math.min(MARGIN_MILLIS, deadlineMillis / 4));
    }

    static Filter filter(ProtoMessage expression) {
        return new Filter(
                expression.number(FILTER_TYPE) == SQL ? Filter.Type.SQL92 : Filter.Type.TAG,
                expression.string(FILTER_EXPRESSION));
    }

    void acknowledge(ProtoMessage request, GrpcCall call) {
        List<String> texts = new ArrayList<>(1);
        List<ProtoWriter> results = new ArrayList<>(1);
        for (ByteBuffer encoded : request.repeated(ENTRIES)) {
            ProtoMessage entry = new ProtoMessage(encoded);
            texts.add(entry.string(ENTRY_HANDLE));
            results.add(new ProtoWriter()
                    .bytes(ENTRY_ID, entry.bytes(ENTRY_ID))
                    .bytes(ENTRY_HANDLE, entry.bytes(ENTRY_HANDLE)));
        }
        receivers.acknowledge(texts.stream().map(GrpcHandles::parse).toList(), answers -> {
            ProtoWriter response = new ProtoWriter();
            ProtoWriter overall = Status.OK.encode("OK");
            for (int i = 0; i < answers.size(); i++) {
                ProtoWriter status = status(texts.get(i), answers.get(i));
                response.message(RESULTS, results.get(i).message(ENTRY_STATUS, status));
                if (i == 0) overall = status;
                else if (!answers.get(i).equals(answers.get(0)))
                    overall = Status.MULTIPLE_RESULTS.encode("see the entries");
            }
            call.respond(response.message(GrpcCall.STATUS_FIELD, overall));
        });
    }

    void changeInvisibleDuration(ProtoMessage request, GrpcCall call) {
        String handle = request.string(HANDLE);
        var change = new ReceiptRequest(
                GrpcHandles.parse(handle), ReceiptRequest.Action.CHANGE_INVISIBLE_DURATION, request.millis(DURATION));
        // The SDKs adopt the response's handle even after a failure.
        receivers.settle(
                change,
                answer -> call.respond(new ProtoWriter()
                        .message(GrpcCall.STATUS_FIELD, status(handle, answer))
                        .string(NEW_HANDLE, handle)));
    }

    /** Succeeds for a stale handle too, or the SDKs would repeat the call forever. That message is redelivered. */
    void deadLetter(ProtoMessage request, GrpcCall call) {
        ReceiptHandle handle = GrpcHandles.parse(request.string(HANDLE));
        receivers.settle(new ReceiptRequest(handle, ReceiptRequest.Action.DEAD_LETTER, 0), answer -> {
            if (answer instanceof Answer.Refused refused && !ReceiptRequest.isStale(answer)) call.refuse(refused);
            else call.succeed();
        });
    }

    private ProtoWriter status(String handle, Answer answer) {
        if (!(answer instanceof Answer.Refused refused)) return Status.OK.encode("OK");
        String reason = Failures.text(refused);
        if (!ReceiptRequest.isStale(answer)) return Status.of(refused.code()).encode(reason);
        boolean wouldStall = GrpcHandles.isOfPushConsumer(handle) && !sdk.toleratesStaleHandles();
        return (wouldStall ? Status.OK : Status.INVALID_RECEIPT_HANDLE).encode(reason);
    }
}
