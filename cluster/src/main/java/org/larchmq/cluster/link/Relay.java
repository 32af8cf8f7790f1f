package org.larchmq.cluster.link;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.larchmq.message.ByteReader;

/**
 * Carries administrative calls from one broker of a cluster to another, and their results back. It does not look into them.
 * A member is believed about who calls: it could write that user into the log anyway. On the shard's loop.
 */
public final class Relay {
    /** The largest call or result, so that replication does not wait for long behind one. */
    public static final int MOST_BYTES = 2 << 20;

    private static final int PATIENCE_SECONDS = 30;

    private final Links links;
    private final io.netty.channel.EventLoop loop;
    private final Map<Long, Waiting> waiting = new HashMap<>();
    private long lastNumber;
    private volatile Function<byte[], CompletableFuture<byte[]>> server =
            call -> CompletableFuture.completedFuture(new byte[0]);

    private record Waiting(Link link, CompletableFuture<byte[]> result) {}

    Relay(Links links, io.netty.channel.EventLoop loop) {
        this.links = links;
        this.loop = loop;
    }

    /** Names who answers calls; it must neither block nor throw. Any thread. */
    public void serve(Function<byte[], CompletableFuture<byte[]>> answering) {
        server = answering;
    }

    /**
     * Calls another broker, once. The result has no bytes when the call was not taken, and fails with an {@link IOException} when
     * nobody knows whether it was.
     *
     * @param to null for nobody
     */
    public CompletableFuture<byte[]> call(Card to, byte[] call) {
        Link link = to == null ? null : links.to(to.replica());
        if (link == null || !link.isKnownAsMember() || call.length > MOST_BYTES)
            return CompletableFuture.completedFuture(new byte[0]);
        long number = ++lastNumber;
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        waiting.put(number, new Waiting(link, result));
        var timeout = loop.schedule(
                () -> result.completeExceptionally(new IOException("the call timed out")),
                PATIENCE_SECONDS,
                TimeUnit.SECONDS);
        send(link, FrameType.CALL, number, call);
        return result.whenComplete((bytes, failure) -> {
            waiting.remove(number);
            timeout.cancel(false);
        });
    }

    /** Answers a call that has come from another shard. */
    public CompletableFuture<byte[]> answer(byte[] call) {
        return server.apply(call);
    }

    void received(Link link, FrameType type, ByteReader in) {
        long cluster = links.exchange().card().clusterId();
        if (link.card() == null || cluster == 0 || link.card().clusterId() != cluster)
            throw new BadMessage("it sent an administrative call but is not a member", null);
        long number = in.getLong();
        if (in.remaining() > MOST_BYTES)
            throw new BadMessage("a call or result has " + in.remaining() + " bytes", null);
        byte[] bytes = in.getBytes(in.remaining());
        if (type == FrameType.CALL)
            server.apply(bytes).thenAcceptAsync(result -> send(link, FrameType.RESULT, number, result), loop);
        else if (waiting.containsKey(number) && waiting.get(number).link == link)
            waiting.get(number).result.complete(bytes);
    }

    void closed(Link link) {
        for (Waiting each : List.copyOf(waiting.values())) {
            if (each.link == link) each.result.completeExceptionally(new IOException("the connection has ended"));
        }
    }

    private static void send(Link link, FrameType type, long number, byte[] bytes) {
        link.send(
                type,
                ByteBuffer.allocate(Long.BYTES + bytes.length)
                        .putLong(number)
                        .put(bytes)
                        .flip());
    }
}
