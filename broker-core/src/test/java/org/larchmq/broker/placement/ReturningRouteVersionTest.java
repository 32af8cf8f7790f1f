package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.message.DestinationKind.QUEUE;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;

/** Removing the last other shard returns all routes to version 0, and a client of release 0.3 then uses its old handles. */
class ReturningRouteVersionTest {
    private final SimulatedShards shards = new SimulatedShards(1, SimulatedBroker.SETTINGS, "main", "b");
    private SimulatedClient client = connect();
    private long sequence;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldHandleWorksAgain(boolean reconnectsWhileAway) {
        int handle = open(0);
        moveAway();
        if (reconnectsWhileAway) {
            client = connect();
            handle = open(0);
        }
        assertThat(send(handle)).isEqualTo(ErrorCode.STALE_ROUTE);
        run(admin -> admin.drain("b", false, false));
        open(shards.routes().route("q").version());
        assertThat(send(handle)).isEqualTo(ErrorCode.STALE_ROUTE);

        run(admin -> admin.removeShard("b", false));
        assertThat(send(handle)).isEqualTo(ErrorCode.OK);
        client.session.closeDestination(open(0));
        shards.start("c");
        shards.advance(1_000);
        assertThat(send(handle)).isEqualTo(ErrorCode.OK);
        assertThat(shards.broker("main").shard.state().find(false, "q").unsettledMessages())
                .isEqualTo(2);

        run(admin -> admin.set("q", List.of("c"), null, false, false));
        assertThat(send(handle)).isEqualTo(ErrorCode.STALE_ROUTE);
    }

    @Test
    void theHandleOfAMissingDestinationMustBeRenewed() {
        run(admin -> admin.set("q", List.of("b"), null, false, false));
        int handle = open(0);
        assertThat(open(0)).isEqualTo(handle);
        run(admin -> admin.drain("b", false, false));
        run(admin -> admin.removeShard("b", false));

        assertThat(send(handle)).isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(send(open(0))).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aRestartedMainOpensEarlierVersionsForResends() {
        open(0);
        moveAway();
        run(admin -> admin.drain("b", false, false));
        long version = shards.routes().route("q").version();
        run(admin -> admin.removeShard("b", false));
        shards.crash("main");
        shards.start("main");
        client = connect();

        assertThat(send(open(version))).isEqualTo(ErrorCode.OK);
    }

    private void moveAway() {
        run(admin -> admin.set("q", List.of("b"), null, false, false));
        run(admin -> admin.prune("q", false));
        assertThat(shards.broker("main").shard.state().find(false, "q")).isNull();
    }

    private void run(Function<PlacementAdmin, CompletableFuture<PlacementResult>> command) {
        shards.await(shards.submit(command));
        shards.advance(3_000);
    }

    private SimulatedClient connect() {
        SimulatedClient connected = shards.broker("main").connect("").opensItself();
        connected.session.followRoutes();
        connected.session.confirmRoutes(Long.MAX_VALUE);
        return connected;
    }

    private int open(long version) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        client.session.openRouted(client.request(reply::complete), QUEUE, "q", version);
        assertThat(shards.await(reply).code()).isEqualTo(ErrorCode.OK);
        return (int) reply.join().value();
    }

    private ErrorCode send(int handle) {
        CompletableFuture<ErrorCode> answer = new CompletableFuture<>();
        client.send(handle, new Draft().encode(++sequence, 0), answer::complete);
        return shards.await(answer);
    }
}
