package org.larchmq.broker.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A large non-persistent message is logged, but confirmed before its commit makes it visible. */
class ConfirmedMessagesAreVisibleTest {
    private final SimulatedBroker broker =
            new SimulatedBroker(new SimulatedDisk(1), new SimulatedClock(), true, SimulatedBroker.SETTINGS);
    private final SimulatedClient client = broker.connect();

    @ParameterizedTest
    @ValueSource(strings = {"browser", "consumer", "wildcard"})
    void browserAndDrainDoNotEndBeforeAConfirmedMessage(String reader) {
        boolean browses = reader.equals("browser");
        boolean isWildcard = reader.equals("wildcard");
        var source = new ConsumerRequest.Source(DestinationKind.QUEUE, "orders", "");
        int queue = isWildcard ? client.handle(DestinationKind.TOPIC, "orders.eu") : client.queue("orders");
        if (browses) client.session.openBrowser(client.request(reply -> {}), 1, source);
        else if (isWildcard) client.subscribe(1, "orders.*", "", 0, "", 10, reply -> {});
        else client.consume(1, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
        List<Integer> deliveredAtTheEnd = new ArrayList<>();
        // the first delivery waits for a commit anyway
        client.send(queue, SimulatedClient.message(7, 0, new byte[1], true, 4, 0), code -> {});
        broker.run();
        broker.holdFlushes();
        List<ErrorCode> confirmed = new ArrayList<>();
        client.sendLarge(0, queue, SimulatedClient.message(7, 1, new byte[100_000], false, 4, 0), confirmed::add);
        broker.run();
        assertThat(confirmed).containsExactly(ErrorCode.OK);

        int request = client.request(reply -> deliveredAtTheEnd.add(client.deliveries.size()));
        if (browses) client.session.browse(request, 1, 10, Integer.MAX_VALUE);
        else client.session.drain(request, 1, true);
        broker.run();
        broker.releaseFlushes();
        broker.run();

        assertThat(deliveredAtTheEnd).containsExactly(2);
    }
}
