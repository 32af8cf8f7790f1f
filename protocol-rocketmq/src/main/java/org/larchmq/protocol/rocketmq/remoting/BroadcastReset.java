package org.larchmq.protocol.rocketmq.remoting;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.GroupMember;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.admin.OffsetAdmin;
import org.larchmq.protocol.rocketmq.client.Pull;

/**
 * The offsets to which one broadcasting client must move. It stores its offsets itself, so it learns them from the responses to its
 * pulls, on whichever connection those arrive. Thread safe.
 */
@NullMarked
final class BroadcastReset {
    static final long NO_MOVE = -1;

    /** Below the tools' timeout of 5 s. */
    private static final long TIMEOUT_SECONDS = 3;

    private final Map<Integer, Long> remaining;
    private final boolean maySkip;
    private final CountDownLatch taken;

    private BroadcastReset(OffsetAdmin.Targets targets) {
        this.remaining = new ConcurrentHashMap<>(targets.offsets());
        this.maySkip = targets.maySkip();
        this.taken = new CountDownLatch(remaining.size());
    }

    /** Blocks until every member has been redirected in every queue. */
    static void run(ConnectedClients clients, List<GroupMember> members, OffsetAdmin.Targets targets) {
        List<ConnectedClients.Client> connections = members.stream()
                .map(member -> clients.findMember(targets.group(), member).orElseThrow(() -> unreachable(member)))
                .toList();
        Map<String, BroadcastReset> resets = new TreeMap<>();
        try {
            for (ConnectedClients.Client client : connections) {
                BroadcastReset reset = resets.computeIfAbsent(client.id(), id -> new BroadcastReset(targets));
                Runnable start = () -> client.consumers().reset(targets.group(), targets.topic(), reset);
                client.connection().execute(() -> client.connection().run(start));
            }
            awaitAll(resets);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ProtocolException(ErrorCode.STOPPING, "the broker is stopping; repeat the request");
        } finally {
            resets.values().forEach(reset -> reset.remaining.clear()); // a refused reset must not apply later
        }
    }

    private static ProtocolException unreachable(GroupMember member) {
        return new ProtocolException(
                ErrorCode.UNSUPPORTED,
                "nothing was reset, because the broadcasting consumer '" + member.clientId()
                        + "' has just left or dials"
                        + " another shard; give the tool and all the group's consumers addresses of the same shard");
    }

    private static void awaitAll(Map<String, BroadcastReset> resets) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        List<String> late = new ArrayList<>();
        for (var each : resets.entrySet()) {
            if (!each.getValue().taken.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS))
                late.add(each.getKey());
        }
        if (late.isEmpty()) return;
        throw new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                "the broadcasting consumers " + late + " did not pull every queue within " + TIMEOUT_SECONDS
                        + " s, and only the pulled queues were reset; repeat the request, or first restart them");
    }

    /** Returns the offset at which the consumer must continue, once for each queue; otherwise {@link #NO_MOVE}. */
    long take(Pull pull) {
        Long target = remaining.remove(pull.queueId());
        if (target == null) return NO_MOVE;
        taken.countDown();
        return maySkip || target < pull.offset() ? target : NO_MOVE;
    }
}
