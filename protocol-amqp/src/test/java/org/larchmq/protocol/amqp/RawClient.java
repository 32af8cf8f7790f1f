package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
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
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** Writes and reads single frames, for what client libraries do not let a test control. */
final class RawClient implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final Map<Integer, Counts> sessions = new HashMap<>();
    /** The session that is written to. */
    private int channel;

    /** Of the last frame that was read. */
    byte[] payload;

    int channelOfFrame;
    int largestFrameBytes;
    private Disposition range;

    private static final class Counts {
        int nextDeliveryId;
        int transfersSent;
        int transfersRead;
    }

    RawClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) AmqpBroker.SOON);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /** Opens the connection and a session on channel 0, without SASL. */
    RawClient open() throws IOException {
        return open(new Open().setContainerId("raw"));
    }

    RawClient open(Open open) throws IOException {
        write(ByteBuffer.allocate(8).putLong(AmqpProtocol.AMQP_HEADER).array());
        assertThat(in.readLong()).isEqualTo(AmqpProtocol.AMQP_HEADER);
        send(open);
        send(begin());
        expect(Begin.class);
        return this;
    }

    static Begin begin() {
        return new Begin().setNextOutgoingId(0).setIncomingWindow(100_000).setOutgoingWindow(100_000);
    }

    /** Chooses the channel of the following frames. */
    RawClient on(int number) {
        channel = number;
        return this;
    }

    private Counts counts(int number) {
        return sessions.computeIfAbsent(number, absent -> new Counts());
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
        if (performative instanceof Begin) sessions.remove(channel);
        if (performative instanceof Transfer) counts(channel).transfersSent++;
        write(ByteBuffer.wrap(frame(performative, bytes))
                .putShort(6, (short) channel)
                .array());
    }

    /** Cuts a message into transfers. */
    void sendInFrames(Transfer first, byte[] message, boolean isUnfinished) throws IOException {
        for (int from = 0, to; from < message.length; from = to) {
            to = Math.min(from + 60_000, message.length);
            Transfer transfer = from == 0 ? first : new Transfer().setHandle(first.getHandle());
            send(transfer.setMore(to < message.length || isUnfinished), Arrays.copyOfRange(message, from, to));
        }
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
        int id = counts(channel).nextDeliveryId++;
        return new Transfer()
                .setHandle(handle)
                .setDeliveryTag(new byte[] {(byte) id})
                .setDeliveryId(id)
                .setMessageFormat(0);
    }

    Flow flow(int handle, int deliveryCount, int credit) {
        return new Flow()
                .setNextIncomingId(counts(channel).transfersRead)
                .setIncomingWindow(100_000)
                .setNextOutgoingId(counts(channel).transfersSent)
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

    /** Skips frames up to one of a type. An unexpected transfer, detach, end or close fails. */
    <T> T expect(Class<T> type) throws IOException {
        while (true) {
            Object performative = read();
            if (type.isInstance(performative)) return type.cast(performative);
            assertThat(performative).isNotInstanceOfAny(Transfer.class, Detach.class, End.class, Close.class);
        }
    }

    /** Returns the next performative. A disposition of several deliveries is returned as one for each. */
    Object read() throws IOException {
        if (range != null) return takeFromRange();
        byte[] bytes;
        do {
            bytes = in.readNBytes(in.readInt() - 4);
        } while (bytes.length == 4);
        largestFrameBytes = Math.max(largestFrameBytes, bytes.length + 4);
        channelOfFrame = Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort(2));
        ProtonBuffer frame = ProtonByteArrayBufferAllocator.wrapped(bytes).setReadOffset(4);
        Object performative = CodecFactory.getDecoder()
                .readObject(frame, CodecFactory.getDecoder().newDecoderState());
        payload = ProtonBufferUtils.toByteArray(frame);
        if (performative instanceof Transfer) counts(channelOfFrame).transfersRead++;
        if (!(performative instanceof Disposition disposition)) return performative;
        range = disposition;
        return takeFromRange();
    }

    private Disposition takeFromRange() {
        Disposition one = new Disposition()
                .setRole(range.getRole())
                .setFirst(range.getFirst())
                .setSettled(range.getSettled())
                .setState(range.getState());
        range = range.hasLast() && range.getLast() > range.getFirst() ? range.setFirst(range.getFirst() + 1) : null;
        return one;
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
