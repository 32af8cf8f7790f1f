package org.larchmq.server.security;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.wire.ClientIdentity;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;

/** A logged-in client that sends frames about one name, and notes what the broker refuses and delivers. */
final class FrameScript implements AutoCloseable {
    /** The id of every request whose answer nobody waits for, and of the consumer. */
    static final int ID = 1;

    private static final int AWAITED = 2;

    final WirePeer peer;
    final String name;
    final ClientIdentity identity;
    final List<String> refusals = new ArrayList<>();
    int delivered;
    int handle;
    private long sequence;

    FrameScript(int port, String user, String name) throws IOException {
        this.name = name;
        peer = new WirePeer(new Socket("127.0.0.1", port));
        Frames.Hello hello = Frames.Hello.once("", user, "", "matrix", 0);
        identity = new ClientIdentity(user, hello.secret());
        peer.write(hello::encode);
        peer.read(FrameType.CHALLENGE);
        peer.write(FrameType.AUTH, out -> out.putShortString("PLAIN " + SecuredBroker.PASSWORD));
        peer.read(FrameType.WELCOME);
        peer.write(FrameType.PRODUCER, out -> out.putInt(ID));
    }

    BranchId branch() {
        return new BranchId(1, name.getBytes(StandardCharsets.UTF_8), new byte[] {1});
    }

    long producer() {
        return identity.producerId(ID);
    }

    void open(DestinationKind kind, String destination) {
        peer.write(new Frames.OpenDestination(AWAITED, kind, destination)::encode);
        handle = (int) await().value();
    }

    void consume(DestinationKind kind, String destination, int flags) {
        peer.write(new Frames.CreateConsumer(
                AWAITED, ID, kind, destination, "", flags, kind.isTopic() ? name : "", 0, 0)::encode);
        await();
    }

    /** Writes the handle and a message whose body has come in parts, or is empty. */
    void message(ByteWriter out, long deliveryMillis, int bodyBytes) {
        out.putInt(handle).putInt(MessageLayout.FIXED_BYTES + 3);
        out.putByte(MessageLayout.CURRENT_VERSION)
                .putByte(MessageLayout.BODY_BYTES)
                .putByte(MessageLayout.FLAG_PERSISTENT | MessageLayout.FLAG_TRACKED)
                .putByte(4);
        out.putLong(0).putLong(0).putLong(deliveryMillis).putLong(producer()).putLong(++sequence);
        out.putInt(0).putInt(1).putInt(2).putInt(bodyBytes).putByte(0).putShort(0);
    }

    void oneMessage(ByteWriter out) {
        message(out.putInt(1), 0, 0);
    }

    void send(long transaction, long deliveryMillis) {
        peer.write(
                FrameType.SEND,
                out -> message(out.putLong(sequence).putLong(transaction).putInt(1), deliveryMillis, 0));
    }

    /** Returns when the broker has committed everything that was sent before. */
    void sync() {
        peer.write(
                FrameType.COMMIT,
                out -> out.putInt(AWAITED).putLong(999).putShort(0).putInt(0));
        await();
    }

    /** Counts the messages in the queue. */
    int browse() {
        consume(DestinationKind.QUEUE, name, Frames.CreateConsumer.BROWSER);
        peer.write(
                FrameType.BROWSE,
                out -> out.putInt(AWAITED).putInt(ID).putInt(10).putInt(1 << 20));
        await();
        return delivered;
    }

    void leave() {
        peer.write(FrameType.CLOSE, out -> out.putInt(AWAITED));
        await();
    }

    private Frames.Reply await() {
        while (true) {
            WirePeer.Frame frame = peer.read();
            ByteReader body = frame.body();
            switch (frame.type()) {
                case REPLY -> {
                    Frames.Reply reply = Frames.Reply.decode(body);
                    if (reply.code() != ErrorCode.OK) refusals.add(reply.text());
                    if (reply.requestId() == AWAITED) return reply;
                }
                case SEND_FAILED -> {
                    body.skip(10);
                    refusals.add(body.getString());
                }
                case DELIVER, DELIVER_LARGE -> {
                    body.skip(12);
                    delivered += body.getInt();
                }
                case FATAL -> throw new AssertionError(body.getUnsignedShort() + " " + body.getString());
                default -> {}
            }
        }
    }

    @Override
    public void close() throws IOException {
        peer.close();
    }
}
