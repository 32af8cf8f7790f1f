package org.larchmq.protocol.session;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.routing.RoutingSession;

/**
 * Passes a session's messages to the broker in order, within its send window. A message waits while its destination is being
 * opened, or while the broker's single upload slot is taken.
 */
@NullMarked
final class SendQueue {
    /** The bookkeeping of a send, so that tiny messages fill the window too. */
    private static final int OVERHEAD_BYTES = 256;

    private final BrokerChannel channel;
    private final DestinationHandles destinations;
    private final ArrayDeque<Send> waiting = new ArrayDeque<>(2);
    private final Runnable retry = this::advance;
    private @Nullable Upload streaming;
    private boolean isOpening;
    private boolean isWindowFull;
    private long unconfirmedBytes;
    private final List<Runnable> awaitingIdle = new ArrayList<>(0);

    private record Send(
            Address to, MessageRef message, @Nullable Upload body, long transactionId, Consumer<Answer> done) {
        int costBytes() {
            return message.size() + OVERHEAD_BYTES;
        }
    }

    SendQueue(BrokerChannel channel, DestinationHandles destinations) {
        this.channel = channel;
        this.destinations = destinations;
    }

    Upload newUpload() {
        return new Upload(channel, this::uploadChanged);
    }

    private void uploadChanged(Upload upload) {
        if (!upload.hasFailed()) {
            if (streaming == null && waiting.isEmpty()) streaming = upload;
            advance();
        } else if (upload == streaming) {
            streaming = null;
            channel.later(retry);
            RoutingSession router = channel.router();
            if (router != null) router.abortUpload();
        }
    }

    void add(
            Address to,
            Supplier<MessageRef> encoder,
            @Nullable Upload body,
            @Nullable EdgeTransaction transaction,
            Consumer<Answer> done) {
        Consumer<Answer> tracked = transaction == null ? done : transaction.track(done);
        try {
            Send send = new Send(to, encoder.get(), body, transaction == null ? 0 : transaction.id(), tracked);
            Integer handle = destinations.find(to);
            if (handle != null && body == null && waiting.isEmpty()) {
                submit(send, handle);
                return;
            }
            Names.checkName(to.name());
            channel.host().memory().reserve(send.costBytes());
            // the streaming upload began before all that wait, and they may be waiting for it
            if (body != null && body == streaming) waiting.addFirst(send);
            else waiting.addLast(send);
            advance();
        } catch (ProtocolException e) {
            if (body != null) body.abort();
            channel.refuse(e, tracked);
        }
    }

    private void advance() {
        while (storeParts() && !isOpening && !waiting.isEmpty()) {
            Send next = waiting.getFirst();
            Integer handle = destinations.find(next.to);
            if (handle == null) {
                open(next);
            } else if (next.body == null || next.body == streaming) {
                remove(next);
                submit(next, handle);
            } else if (streaming == null) {
                streaming = next.body;
            } else {
                return;
            }
        }
    }

    /** Returns false if the broker throttles the upload. */
    private boolean storeParts() {
        while (streaming != null && streaming.hasCompletePart()) {
            if (channel.isHeld(retry)) return false;
            streaming.storePart();
        }
        return true;
    }

    private void open(Send send) {
        isOpening = true;
        channel.pauseReads();
        destinations.open(send.to, answer -> {
            isOpening = false;
            channel.resumeReads();
            if (answer instanceof Answer.Refused) {
                drop(send);
                send.done.accept(answer);
            }
            advance();
            notifyIfIdle();
        });
    }

    private void remove(Send send) {
        waiting.remove(send);
        channel.host().memory().release(send.costBytes());
    }

    private void drop(Send send) {
        remove(send);
        if (send.body != null) send.body.abort();
    }

    private void submit(Send send, int handle) {
        if (send.body != null) streaming = null;
        // the callback must not keep the message in memory
        int costBytes = send.costBytes();
        Address to = send.to;
        Consumer<Answer> done = send.done;
        countUnconfirmed(costBytes);
        channel.send(
                (broker, sequence) -> {
                    if (send.body != null)
                        broker.sendLarge(
                                sequence, send.transactionId, BrokerSession.NOT_SENT_BEFORE, handle, send.message);
                    else if (send.transactionId != 0) broker.stage(sequence, send.transactionId, handle, send.message);
                    else broker.send(sequence, handle, send.message);
                },
                answer -> {
                    countUnconfirmed(-costBytes);
                    if (answer instanceof Answer.Refused refused && refused.code() == ErrorCode.INVALID_DESTINATION)
                        destinations.invalidate(to, handle);
                    done.accept(answer);
                    notifyIfIdle();
                });
    }

    private void countUnconfirmed(int bytes) {
        unconfirmedBytes += bytes;
        boolean isFull = unconfirmedBytes > channel.sendWindowBytes();
        if (isFull && !isWindowFull) channel.pauseReads();
        else if (!isFull && isWindowFull) channel.resumeReads();
        isWindowFull = isFull;
    }

    boolean isIdle() {
        return unconfirmedBytes == 0 && !isOpening;
    }

    void whenIdle(Runnable task) {
        awaitingIdle.add(task);
        notifyIfIdle();
    }

    private void notifyIfIdle() {
        if (awaitingIdle.isEmpty() || !isIdle()) return;
        awaitingIdle.forEach(channel::later);
        awaitingIdle.clear();
    }

    void discard() {
        while (!waiting.isEmpty()) drop(waiting.getFirst());
    }
}
