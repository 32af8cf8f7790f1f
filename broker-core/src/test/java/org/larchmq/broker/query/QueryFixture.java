package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.administration.Changes;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A simulated broker with one client, and its administrator. */
public abstract class QueryFixture {
    protected final SimulatedClock clock = new SimulatedClock();
    protected final SimulatedDisk disk = new SimulatedDisk(1);
    protected final SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    protected final SimulatedClient client = broker.connect("shop");
    protected final Administrator administrator = broker.shard.administrator();
    protected final Listings listings = administrator.listings();
    protected final Changes changes = administrator.changes();
    private long sequence;

    /** Makes a message that is sent now. The first has the id ID:7-1. */
    protected byte[] message(boolean persistent, int priority) {
        byte[] message = SimulatedClient.message(7, ++sequence, new byte[100], persistent, priority, 0);
        return with(MessageLayout.TIMESTAMP, clock.currentTimeMillis(), message);
    }

    protected byte[] message() {
        return message(true, 4);
    }

    protected byte[] delayedBy(long millis) {
        return with(MessageLayout.DELIVERY_TIME, clock.currentTimeMillis() + millis, message());
    }

    protected static byte[] with(int field, long millis, byte[] message) {
        return ByteBuffer.wrap(message).putLong(field, millis).array();
    }

    protected void send(String queue, byte[] message) {
        assertThat(broker.receipt(then -> client.send(client.queue(queue), message, then)))
                .isEqualTo(ErrorCode.OK);
    }

    protected void publish(String topic, byte[] message) {
        int handle = client.handle(DestinationKind.TOPIC, topic);
        assertThat(broker.receipt(then -> client.send(handle, message, then))).isEqualTo(ErrorCode.OK);
    }

    protected void createQueues(int count) {
        for (int i = 0; i < count; i++) client.queue("q" + i);
        broker.run();
    }

    protected <T> T await(CompletableFuture<T> result) {
        return broker.administer(shard -> result);
    }

    protected void assertRefused(CompletableFuture<?> result, ErrorCode code) {
        assertThatThrownBy(() -> await(result))
                .cause()
                .isInstanceOfSatisfying(
                        ProtocolException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
