package org.larchmq.protocol.rocketmq.grpc;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.session.EdgeDelivery;
import org.larchmq.protocol.session.EdgeSession;

/**
 * The messages that a client holds, by receipt handle, and the calls that settle them. A handle is a random prefix and a number, so
 * one from an earlier session settles nothing. Responses wait until the outcome is durable.
 */
@NullMarked
final class Receipts {
    /** Fields of AckMessage and its entries. */
    private static final int ENTRIES = 3, RESULTS = 2, ENTRY_ID = 1, ENTRY_HANDLE = 2, ENTRY_STATUS = 3;
    /** Fields of ChangeInvisibleDuration and ForwardMessageToDeadLetterQueue. */
    private static final int HANDLE = 3, DURATION = 4, NEW_HANDLE = 2;

    private static final long MAX_INVISIBLE_MILLIS = TimeUnit.HOURS.toMillis(12);
    private static final String STALE =
            "the message was requeued, because its invisible duration or its connection has ended";

    private record Held(EdgeDelivery delivery, boolean isPush, Future<?> timeout) {}

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final String prefix = Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-";
    private final Map<Long, Held> held = new HashMap<>(2);
    private long lastNumber;
    /** Every later number that is not held was acknowledged, so repeating that acknowledgement succeeds. */
    private long lastRequeued;

    Receipts(EdgeConnection connection, EdgeSession session) {
        this.connection = connection;
        this.session = session;
    }

    static long checkInvisible(long millis, long minMillis) {
        if (millis >= minMillis && millis <= MAX_INVISIBLE_MILLIS) return millis;
        throw ProtocolException.malformed(
                "the invisible duration must be from " + minMillis + " ms to 12 h, not " + millis + " ms");
    }

    /** Returns the delivery's handle. */
    String add(EdgeDelivery delivery, ReceiveRequest request) {
        hold(++lastNumber, delivery, request.isPush(), request.invisibleMillis());
        return prefix + lastNumber;
    }

    private void hold(long number, EdgeDelivery delivery, boolean isPush, long millis) {
        held.put(
                number,
                new Held(
                        delivery,
                        isPush,
                        connection.schedule(
                                () -> fail(
                                        number, new OnReturn(0, "", "not acknowledged within the invisible duration")),
                                millis)));
    }

    /** Returns 0 for a handle that is not of this session. */
    private long numberOf(String handle) {
        return handle.startsWith(prefix)
                ? SystemProperties.number("the end of a receipt handle", handle.substring(prefix.length()))
                : 0;
    }

    private @Nullable Held take(long number) {
        Held found = held.remove(number);
        if (found == null) return null;
        found.timeout.cancel(false);
        if (found.delivery.isHeld()) return found;
        lastRequeued = Math.max(lastRequeued, number);
        return null;
    }

    private void fail(long number, OnReturn how) {
        Held found = take(number);
        if (found != null) fail(number, found, how);
    }

    private void fail(long number, Held found, OnReturn how) {
        lastRequeued = Math.max(lastRequeued, number);
        found.delivery.fail(how);
    }

    /** Counts as an attempt, since the client may be unable to read this message. */
    void lost(String handle) {
        fail(numberOf(handle), OnReturn.causedBy("the response did not reach the consumer"));
    }

    void acknowledge(ProtoMessage request, GrpcCall call) {
        ProtoWriter response = new ProtoWriter();
        List<ByteBuffer> entries = request.repeated(ENTRIES);
        int valid = 0;
        for (ByteBuffer encoded : entries) {
            ProtoMessage entry = new ProtoMessage(encoded);
            boolean isValid = acknowledge(numberOf(entry.string(ENTRY_HANDLE)));
            if (isValid) valid++;
            response.message(
                    RESULTS,
                    new ProtoWriter()
                            .bytes(ENTRY_ID, entry.bytes(ENTRY_ID))
                            .bytes(ENTRY_HANDLE, entry.bytes(ENTRY_HANDLE))
                            .message(ENTRY_STATUS, status(isValid)));
        }
        boolean isMixed = valid > 0 && valid < entries.size();
        response.message(
                GrpcCall.STATUS_FIELD,
                isMixed ? Status.MULTIPLE_RESULTS.encode("see the entries") : status(valid == entries.size()));
        session.sync(call.unlessRefused(() -> call.respond(response)));
    }

    private boolean acknowledge(long number) {
        Held found = take(number);
        if (found != null) found.delivery.acknowledge();
        return found != null || (number > lastRequeued && number <= lastNumber);
    }

    private static ProtoWriter status(boolean isValid) {
        return isValid
                ? Status.OK.encode("OK")
                : Status.INVALID_RECEIPT_HANDLE.encode(
                        Failures.text(new Answer.Refused(ErrorCode.ILLEGAL_STATE, STALE)));
    }

    /** A push consumer reports a failure with this call. Its duration is ignored in favour of {@code redelivery.delays}. */
    void changeInvisibleDuration(ProtoMessage request, GrpcCall call) {
        String handle = request.string(HANDLE);
        long millis = checkInvisible(request.millis(DURATION), 0);
        long number = numberOf(handle);
        Held found = take(number);
        if (found == null) {
            call.fail(Status.INVALID_RECEIPT_HANDLE, ErrorCode.ILLEGAL_STATE, STALE);
            return;
        }
        if (found.isPush) fail(number, found, OnReturn.causedBy("the listener failed"));
        else hold(number, found.delivery, false, millis);
        session.sync(call.unlessRefused(() -> call.respond(Status.OK.response().string(NEW_HANDLE, handle))));
    }

    /** Succeeds for a stale handle too, or the Java SDK would repeat the call forever. That message is redelivered. */
    void deadLetter(ProtoMessage request, GrpcCall call) {
        fail(numberOf(request.string(HANDLE)), new OnReturn(OnReturn.AS_SET, "rejected by the consumer", ""));
        session.sync(call.unlessRefused(call::succeed));
    }

    void clear() {
        held.values().forEach(each -> each.timeout.cancel(false));
        held.clear();
    }
}
