package org.larchmq.protocol.rocketmq.client;

import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.protocol.connection.DetachableSession;
import org.larchmq.protocol.routing.ReceiptHandle;
import org.larchmq.protocol.routing.ReceiptRequest;
import org.larchmq.protocol.session.EdgeDelivery;

/** The messages that a client holds, by the numbers of their receipt handles, each until its invisible duration ends. */
@NullMarked
final class Receipts {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final OnReturn EXPIRED = new OnReturn(0, "", "not acknowledged within the invisible duration");

    private record Held(EdgeDelivery delivery, boolean isPush, Future<?> timeout) {}

    private final DetachableSession host;
    private final Map<Long, Held> held = new LinkedHashMap<>(2);
    private long lastNumber = RANDOM.nextLong() >>> 2;
    /** Every later number that is not held was acknowledged, so repeating that acknowledgement succeeds. */
    private long lastRequeued = lastNumber;

    Receipts(DetachableSession host) {
        this.host = host;
    }

    /** The handle of the delivery that is added next. */
    ReceiptHandle nextHandle() {
        return host.handle(lastNumber + 1);
    }

    /** Returns the number of the delivery's handle. */
    long add(EdgeDelivery delivery, ReceiveRequest request) {
        hold(++lastNumber, delivery, request.isPush(), request.invisibleMillis());
        return lastNumber;
    }

    private void hold(long number, EdgeDelivery delivery, boolean isPush, long millis) {
        Runnable expire = () -> {
            fail(number, EXPIRED);
            host.endIfIdle();
        };
        held.put(number, new Held(delivery, isPush, host.schedule(expire, millis)));
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** Returns false if the handle is stale. */
    boolean apply(ReceiptRequest request) {
        long number = request.handle().number();
        return switch (request.action()) {
            case ACKNOWLEDGE -> acknowledge(number);
            case CHANGE_INVISIBLE_DURATION -> changeInvisibleDuration(number, request.invisibleMillis());
            case DEAD_LETTER -> fail(number, new OnReturn(OnReturn.AS_SET, "rejected by the consumer", ""));
        };
    }

    private boolean acknowledge(long number) {
        Held found = take(number);
        if (found != null) found.delivery.acknowledge();
        return found != null || (number > lastRequeued && number <= lastNumber);
    }

    /** A push consumer reports a failure in this way. Its duration is ignored in favour of {@code redelivery.delays}. */
    private boolean changeInvisibleDuration(long number, long millis) {
        Held found = held.get(number);
        if (found == null) return false;
        if (found.isPush) return fail(number, OnReturn.causedBy("the listener failed"));
        if (take(number) == null) return false;
        hold(number, found.delivery, false, millis);
        return true;
    }

    /** Counts as an attempt, since the client may be unable to read this message. */
    void lost(long number) {
        fail(number, OnReturn.causedBy("the response did not reach the consumer"));
    }

    /**
     * Requeues the messages of a push consumer that has gone.
     *
     * @param hasVanished whether the oldest counts as failed, so that one which kills its consumers is dead-lettered in the end
     */
    void requeuePushed(boolean hasVanished) {
        List<Long> pushed = held.entrySet().stream()
                .filter(each -> each.getValue().isPush)
                .map(Map.Entry::getKey)
                .toList();
        if (hasVanished && !pushed.isEmpty()) fail(pushed.get(0), new OnReturn(0, "", "the consumer has vanished"));
        pushed.forEach(number -> requeue(number, EdgeDelivery::releaseFlagged));
    }

    /** Forgets the messages that were requeued when their consumer ended. */
    void dropRequeued() {
        Map.copyOf(held).forEach((number, each) -> {
            if (!each.delivery.isHeld()) take(number);
        });
    }

    private boolean fail(long number, OnReturn how) {
        return requeue(number, delivery -> delivery.fail(how));
    }

    private boolean requeue(long number, Consumer<EdgeDelivery> how) {
        Held found = take(number);
        if (found == null) return false;
        lastRequeued = Math.max(lastRequeued, number);
        how.accept(found.delivery);
        return true;
    }

    private @Nullable Held take(long number) {
        Held found = held.remove(number);
        if (found == null) return null;
        found.timeout.cancel(false);
        if (found.delivery.isHeld()) return found;
        lastRequeued = Math.max(lastRequeued, number);
        return null;
    }

    void clear() {
        held.values().forEach(each -> each.timeout.cancel(false));
        held.clear();
    }
}
