package org.larchmq.protocol.larch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.HalfRequest;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.Compression;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.wire.ClientIdentity;
import org.larchmq.wire.ClientSecret;

/** Many connections together cannot fill the heap with what each of them may have open. */
class OpenObjectsTest {
    private static final String BUDGET = "open objects of connections";

    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final List<SimulatedClient> hogs = new ArrayList<>();

    private static Producers producersOf(SimulatedClient client) {
        var identity = new ClientIdentity("", ClientSecret.random());
        return new LarchSession(client.session(), identity, Compression.ALL).producers();
    }

    private static void declare(SimulatedClient client, int count) {
        Producers producers = producersOf(client);
        for (int i = 0; i < count; i++) producers.declare(i);
    }

    private void declareHalfOfTheHeap() {
        for (long bytes = 0; bytes < Runtime.getRuntime().maxMemory() / 2; bytes += 10 << 20) {
            SimulatedClient hog = broker.connect();
            hogs.add(hog);
            declare(hog, 65_536);
        }
    }

    private List<ErrorCode> openOneOfEach(SimulatedClient client, String name) {
        var branch = new BranchId(1, name.getBytes(), new byte[1]);
        List<Consumer<Consumer<Reply>>> requests = List.of(
                then -> client.open(DestinationKind.QUEUE, name, then),
                then -> client.consume(1, DestinationKind.QUEUE, name, "", 0, then),
                then -> client.half(new HalfRequest.Listen(name, true), then),
                then -> client.startBranch(branch, false, 1, 0, then));
        return requests.stream().map(broker::answer).map(Reply::code).toList();
    }

    @Test
    @Tag("slow")
    void hogsAreRefusedWhileAModestClientIsServedAndTheirEndFreesEverything() {
        assertThatThrownBy(this::declareHalfOfTheHeap).hasMessageContaining("no memory for more sending sessions");
        SimulatedClient modest = broker.connect();
        declare(modest, 1_000);
        assertThat(openOneOfEach(modest, "orders")).containsOnly(ErrorCode.OK);
        assertThat(openOneOfEach(hogs.get(0), "more")).containsOnly(ErrorCode.LIMIT_REACHED);
        assertThat(broker.used("destinations")).isEqualTo(1);

        hogs.forEach(SimulatedClient::disconnect);
        broker.answer(modest::leave);
        modest.disconnect();
        broker.run();
        assertThat(broker.used(BUDGET)).isZero();
    }

    @Test
    void shortLivedProducersDoNotAddUp() {
        Producers producers = producersOf(broker.connect());
        for (int i = 0; i < 100_000; i++) {
            producers.declare(i);
            producers.close(i);
        }
        assertThat(broker.used(BUDGET)).isZero();
    }
}
