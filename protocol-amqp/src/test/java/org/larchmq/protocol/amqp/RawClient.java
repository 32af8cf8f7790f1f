package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** Writes and reads single frames, for what client libraries do not let a test control. */
final class RawClient implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private int nextDeliveryId;
    private int transfersRead;
    byte[] payload;

    RawClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) AmqpBroker.SOON);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /** Opens the connection and a session on channel 0, without SASL. */
    RawClient open() throws IOException {
        write(ByteBuffer.allocate(8).putLong(AmqpProtocol.AMQP_HEADER).array());
        assertThat(in.readLong()).isEqualTo(AmqpProtocol.AMQP_HEADER);
        send(new Open().setContainerId("raw"));
        send(new Begin().setNextOutgoingId(0).setIncomingWindow(100_000).setOutgoingWindow(100_000));
        expect(Begin.class);
        return this;
    }

    static byte[] encode(Object... values) {
        ProtonBuffer out = ProtonBufferAllocator.defaultAllocator().allocate();
        Encoder encoder = CodecFactory.getEncoder();
        for (Object value : values) encoder.writeObject(out, encoder.newEncoderState(), value);
        return ProtonBufferUtils.toByteArray(out);
    }

    static byte[] frame(Object performative, byte... payload) {
        byte[] body = encode(performative);
        int size = 8 + body.length + payload.length;
        return ByteBuffer.allocate(size)
                .putInt(size)
                .putInt(2 << 24)
                .put(body)
                .put(payload)
                .array();
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void send(Object performative, byte... bytes) throws IOException {
        write(frame(performative, bytes));
    }

    static Attach sender(int handle, String address) {
        return new Attach()
                .setName("link" + handle)
                .setHandle(handle)
                .setRole(Role.SENDER)
                .setInitialDeliveryCount(0)
                .setSource(new Source())
                .setTarget(new Target().setAddress(address));
    }

    static Attach receiver(int handle, String address) {
        return new Attach()
                .setName("link" + handle)
                .setHandle(handle)
                .setRole(Role.RECEIVER)
                .setSource(new Source().setAddress(address))
                .setTarget(new Target());
    }

    /** The first transfer of a new delivery. */
    Transfer transfer(int handle) {
        return new Transfer()
                .setHandle(handle)
                .setDeliveryTag(new byte[] {(byte) nextDeliveryId})
                .setDeliveryId(nextDeliveryId++)
                .setMessageFormat(0);
    }

    Flow flow(int handle, int deliveryCount, int credit) {
        return new Flow()
                .setNextIncomingId(transfersRead)
                .setIncomingWindow(100_000)
                .setNextOutgoingId(0)
                .setOutgoingWindow(100_000)
                .setHandle(handle)
                .setDeliveryCount(deliveryCount)
                .setLinkCredit(credit);
    }

    static Disposition outcome(long deliveryId, DeliveryState state) {
        return new Disposition()
                .setRole(Role.RECEIVER)
                .setFirst(deliveryId)
                .setState(state)
                .setSettled(true);
    }

    /** Skips frames up to one of a type. An unexpected transfer, detach or close fails. */
    <T> T expect(Class<T> type) throws IOException {
        while (true) {
            ProtonBuffer frame = ProtonByteArrayBufferAllocator.wrapped(in.readNBytes(in.readInt() - 4))
                    .setReadOffset(4);
            if (!frame.isReadable()) continue;
            Object performative = CodecFactory.getDecoder()
                    .readObject(frame, CodecFactory.getDecoder().newDecoderState());
            payload = ProtonBufferUtils.toByteArray(frame);
            if (performative instanceof Transfer) transfersRead++;
            if (type.isInstance(performative)) return type.cast(performative);
            assertThat(performative).isNotInstanceOfAny(Transfer.class, Detach.class, Close.class);
        }
    }

    /** Ends the output, and reads until the broker closes the connection. */
    byte[] finish() throws IOException {
        socket.shutdownOutput();
        return awaitEnd();
    }

    byte[] awaitEnd() throws IOException {
        return in.readAllBytes();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
