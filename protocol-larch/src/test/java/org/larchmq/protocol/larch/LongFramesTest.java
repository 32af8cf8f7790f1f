package org.larchmq.protocol.larch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.door.BatchLimit;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.Compression;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.wire.ClientIdentity;
import org.larchmq.wire.ClientSecret;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Protocol;

/** A long frame does not keep the connections that wait for their turn. */
class LongFramesTest {
    private static final int MESSAGES = 1000;

    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient client = broker.connect();
    private final ClientIdentity identity = new ClientIdentity("", ClientSecret.random());
    private final LarchSession session = new LarchSession(client.session(), identity, Compression.ALL);
    private final Requests requests = new Requests();

    @Test
    void aLongFrameOfMessagesIsTakenInSeveralTurns() {
        byte[] frame = frameTo(client.queue("orders"));
        int turns = 1;
        while (!handle(frame, () -> true)) turns++;
        assertThat(turns).isBetween(25, 40);
        assertThat(handle(frame, () -> false)).isTrue();
        client.consume(1, DestinationKind.QUEUE, "orders", "", 10_000, reply -> {});
        broker.run();
        assertThat(client.deliveries).hasSize(2 * MESSAGES);
        for (int i = 0; i < 2 * MESSAGES; i++) {
            assertThat(client.deliveries.get(i).messageSequence()).isEqualTo(1 + i % MESSAGES);
        }
    }

    @Test
    void aLongFrameOfMessagesSentAgainIsTakenInSeveralTurns() {
        session.producers().declare(0);
        byte[] frame = frameOf(FrameType.RESEND, client.queue("orders"), identity.producerId(0));
        int turns = 1;
        while (!handle(FrameType.RESEND, frame, () -> true)) turns++;
        assertThat(turns).isBetween(25, 40);
        client.consume(1, DestinationKind.QUEUE, "orders", "", 10_000, reply -> {});
        broker.run();
        assertThat(client.deliveries).hasSize(MESSAGES);
    }

    @Test
    void aLongFrameOfAcknowledgementsIsTakenInSeveralTurns() {
        int orders = client.queue("orders");
        for (int i = 0; i < 10; i++) handle(frameTo(orders), () -> false);
        client.consume(1, DestinationKind.QUEUE, "orders", "", 100_000, reply -> {});
        broker.run();
        int parts = 1;
        while (!handle(FrameType.ACK, everySecondOf(10 * MESSAGES), () -> true)) parts++;
        assertThat(parts).isBetween(5, 20);
        client.disconnect();
        broker.run();
        SimulatedClient next = broker.connect();
        next.consume(1, DestinationKind.QUEUE, "orders", "", 100_000, reply -> {});
        broker.run();
        assertThat(next.deliveries).hasSize(5 * MESSAGES).allMatch(delivery -> delivery.messageSequence() % 2 == 0);
    }

    @Test
    void aLongPartOfABodyAddsNoMoreToABatchThanItsClientMay() {
        int size = 20 * Protocol.PART_BYTES + 10;
        ByteWriter out = new ByteWriter(size + 100);
        int mark = FrameType.PART.begin(out);
        out.putInt(0).putInt(size).putBytes(new byte[size]);
        FrameType.end(out, mark);
        byte[] frame = out.toByteArray();
        int batches = 1;
        for (; !handle(FrameType.PART, frame, () -> client.isHeld); batches++) {
            assertThat(broker.used("bytes of the batch that is not written"))
                    .isLessThan(BatchLimit.USUAL_BYTES + 2 * Protocol.PART_BYTES);
            broker.run();
        }
        assertThat(batches).isGreaterThan(2);
        assertThat(handle(FrameType.PART, partAt(size), () -> false))
                .as("the body is whole so far")
                .isTrue();
    }

    private static byte[] partAt(int bodyAt) {
        ByteWriter out = new ByteWriter(100);
        int mark = FrameType.PART.begin(out);
        out.putInt(bodyAt).putInt(1).putByte(0);
        FrameType.end(out, mark);
        return out.toByteArray();
    }

    private static byte[] everySecondOf(int deliveries) {
        ByteWriter out = new ByteWriter(1024);
        int mark = FrameType.ACK.begin(out);
        out.putInt(0).putByte(0).putShort(2);
        out.putInt(9).putLong(0).putInt(1).putLong(1).putInt(5); // no such consumer
        out.putInt(1).putLong(0).putInt(deliveries / 2);
        for (int sequence = 1; sequence <= deliveries; sequence += 2)
            out.putLong(sequence).putInt(1);
        FrameType.end(out, mark);
        return out.toByteArray();
    }

    private boolean handle(byte[] frame, Turn turn) {
        return handle(FrameType.SEND, frame, turn);
    }

    private boolean handle(FrameType type, byte[] frame, Turn turn) {
        return requests.handle(session, type, ByteBuffer.wrap(frame), FrameType.HEADER_BYTES, frame.length, turn);
    }

    private static byte[] frameTo(int orders) {
        return frameOf(FrameType.SEND, orders, 5);
    }

    private static byte[] frameOf(FrameType type, int orders, long producerId) {
        ByteWriter out = new ByteWriter(1024);
        int mark = type.begin(out);
        out.putLong(1).putLong(0).putInt(MESSAGES);
        for (int i = 1; i <= MESSAGES; i++) {
            byte[] message = SimulatedClient.message(producerId, i, new byte[i % 50], true, 4, 0);
            out.putInt(orders).putInt(message.length).putBytes(message);
        }
        FrameType.end(out, mark);
        return out.toByteArray();
    }
}
