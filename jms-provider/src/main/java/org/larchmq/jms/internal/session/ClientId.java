package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.function.BiConsumer;
import org.larchmq.jms.internal.closing.CloseTime;
import org.larchmq.jms.internal.closing.Ending;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.error.Unchecked;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.Routes;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.Protocol;

/**
 * A connection's client identifier. The application may set it once, before it uses the connection (specification
 * 6.1.2); asking for information and setting an exception listener do not count as use. Safe from any thread.
 */
final class ClientId {
    private volatile String value;
    private volatile boolean used;
    private volatile boolean isClaimed;

    /** @param configured by the connection factory; empty for none */
    ClientId(String configured) {
        value = configured.isEmpty() ? null : configured;
    }

    /** Null for none. */
    String value() {
        return value;
    }

    /** Takes note that main has accepted the id. Until then it is unique only on the shards that the connection uses. */
    void claimed() {
        isClaimed = true;
    }

    /** Whether a failed login on main shows that the id is another's. After a claim, the holder may be the lost transport. */
    boolean isRefusedBy(JMSException failure) {
        return !isClaimed && JmsErrors.is(ErrorCode.INVALID_CLIENT_ID, failure);
    }

    /** Takes note that the application has used the connection. */
    void markUsed() {
        used = true;
    }

    /** Does work that does not count as using the connection. */
    <T> T keepingUnused(Unchecked.Call<T> work) throws JMSException {
        boolean before = used;
        T made = work.run();
        used = before;
        return made;
    }

    void set(String id, ShardConnections shards, int timeoutMillis) throws JMSException {
        if (value != null) throw JmsErrors.illegalState("the connection already has the client id '" + value + "'");
        if (used) throw JmsErrors.illegalState("the client id must be set before the connection is used");
        if (id == null || id.isEmpty()) {
            throw JmsErrors.refused(ErrorCode.INVALID_CLIENT_ID, "the client id is null or empty");
        }
        check(id);
        BiConsumer<Integer, ByteWriter> frame = request(id);
        ShardConnection first = shards.isReachable(Routes.MAIN) ? shards.get(Routes.MAIN) : shards.any();
        first.link().callOrThrow(timeoutMillis, frame);
        if (first.name().equals(Routes.MAIN)) claimed();
        value = id;
        for (ShardConnection shard : shards.all()) {
            if (shard == first) continue;
            shard.ifConnected(on -> {
                Frames.Reply reply = on.call(timeoutMillis, frame);
                // The shard has not yet dropped the id's former holder. Each new login states the id again.
                if (reply.code() != ErrorCode.OK) on.fail(JmsErrors.refused(reply.code(), reply.text()));
                else if (shard.name().equals(Routes.MAIN)) claimed();
            });
        }
    }

    /** Frees the id on the shards whose transports outlive the closed connection. An older broker keeps it until they end. */
    void release(ShardConnections shards, CloseTime time) throws JMSException {
        if (value == null) return;
        value = null; // a login that is under way must not keep it
        Ending ending = new Ending();
        for (ShardConnection shard : shards.all()) {
            if (shard.link().end() != null) continue;
            ending.step(() -> shard.ifConnected(on -> {
                if (on.supports(Protocol.RELEASE_CLIENT_ID_VERSION))
                    on.callOrThrow(time.forBrokerMillis(), request(""));
            }));
        }
        ending.end();
    }

    private static BiConsumer<Integer, ByteWriter> request(String id) {
        return (requestId, out) -> {
            int mark = FrameType.SET_CLIENT_ID.begin(out);
            out.putInt(requestId).putShortString(id);
            FrameType.end(out, mark);
        };
    }

    private static void check(String id) throws JMSException {
        try {
            Names.checkClientId(id);
        } catch (ProtocolException e) {
            throw JmsErrors.refused(e.code(), e.getMessage());
        }
    }
}
