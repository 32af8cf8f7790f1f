package org.larchmq.broker.placement;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.larchmq.broker.session.HalfRequest;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.Slots;

/** Sends one group, each message as a half message or in an XA branch that may stay undecided across a seal. */
final class TwoPhaseProducer extends RoutedClient {
    private enum State {
        ROUTING,
        PREPARING,
        COMMITTING,
        ROLLING_BACK
    }

    private final GroupHistory history;
    private final int id;
    private final DestinationKind kind;
    private final String name;
    private State state = State.ROUTING;
    private GroupHistory.Item item;
    private String shard;
    private long routeVersion;
    private long attempt;
    private boolean isHalf;
    private int pauseSteps;

    /** The connection that owes an answer. */
    private Link awaited;

    TwoPhaseProducer(SimulatedShards shards, GroupHistory history, int id, DestinationKind kind, String name) {
        super(shards);
        this.history = history;
        this.id = id;
        this.kind = kind;
        this.name = name;
    }

    @Override
    public boolean isIdle() {
        return item == null;
    }

    @Override
    protected void work() {
        if (--pauseSteps > 0 || (awaited != null && !awaited.isLost())) return;
        if (awaited != null) enter(state == State.PREPARING && !isHalf ? State.ROLLING_BACK : state);
        if (state == State.ROUTING) {
            route();
            return;
        }
        Link link = link(shard);
        Integer handle = link == null ? null : link.handle(kind, name, routeVersion);
        if (handle == null) return;
        awaited = link;
        link.post(() -> {
            if (isHalf) continueHalf(link.client, handle);
            else continueBranch(link.client, handle);
        });
    }

    private void route() {
        if (item == null && isFinishing) return;
        if (item == null) item = history.next(name, id + "-t");
        shard = routes.route(name).owner(Slots.of(item.group()));
        routeVersion = routes.route(name).version();
        isHalf = shards.oneIn(2);
        attempt++;
        if (shard != null) enter(State.PREPARING);
    }

    private void continueHalf(SimulatedClient client, int handle) {
        if (state == State.PREPARING)
            client.prepareHalf("g", handle, List.of(item.encode(100L * id, attempt)), this::prepared);
        else
            client.half(
                    new HalfRequest.Decide(
                            "g",
                            new ScheduleRequest.MessageId(100L * id, attempt),
                            HalfRequest.Knowledge.COMMITTED,
                            false),
                    this::committed);
    }

    private void continueBranch(SimulatedClient client, int handle) {
        BranchId branch = new BranchId(id, Long.toString(attempt).getBytes(StandardCharsets.UTF_8), new byte[1]);
        if (state == State.COMMITTING) {
            client.commitBranch(branch, false, this::committed);
        } else if (state == State.ROLLING_BACK) {
            client.rollbackBranch(branch, reply -> enter(State.ROUTING));
        } else {
            client.startBranch(branch, false, attempt, 0, reply -> {});
            client.endBranch(branch, false, List.of(handle), List.of(item.encode(100L * id, attempt)), reply -> {});
            client.prepareBranch(branch, this::prepared);
        }
    }

    private void prepared(Reply reply) {
        enter(
                succeeded(reply.code(), ErrorCode.STALE_ROUTE, ErrorCode.XA_ROLLED_BACK)
                        ? State.COMMITTING
                        : State.ROUTING);
        pauseSteps = shards.oneIn(3) ? shards.random.nextInt(150) : 0;
    }

    private void committed(Reply reply) {
        succeeded(reply.code(), ErrorCode.XA_UNKNOWN);
        item = null;
        enter(State.ROUTING);
    }

    private void enter(State next) {
        state = next;
        awaited = null;
    }
}
