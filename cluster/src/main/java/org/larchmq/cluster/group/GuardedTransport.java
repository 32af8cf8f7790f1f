package org.larchmq.cluster.group;

import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.jgroups.MessageFactory;
import org.jgroups.ObjectMessage;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.PingHeader;
import org.jgroups.protocols.TCP;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.SeqnoList;
import org.jgroups.util.Util;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TCP transport of JGroups with bounded frames, and without class names or serialized objects from the network.
 *
 * <p>JGroups allocates by a number before it reads what the number counts. Four such numbers have 32 bits, and are
 * checked here: the messages of a batch, the bytes of a payload, the members that a discovery has found, and the
 * messages that a peer misses. All others have at most 16 bits, and the first false one ends the reading.
 */
final class GuardedTransport extends TCP {
    /** The loggers of the protocols are off, since they report each message to a broker that is away. */
    private static final Logger LOG = LoggerFactory.getLogger(Group.class);

    private static final long COMPLAINT_NANOS = 10_000_000_000L;
    private static final int LARGEST_FRAME_BYTES = 128 << 10;
    /** Has room for a merged view of more members than {@link Sightings} keeps. */
    private static final int LARGEST_PAYLOAD_BYTES = 8 << 10;
    /** More than the windows of {@link Protocols} hold. */
    private static final int MOST_MISSING = 4_096;
    /** A frame begins with a version of two bytes and a byte of flags. */
    private static final int FLAGS_AT = 2, BODY_AT = 3, IS_BATCH = 1;

    static {
        Messages.restrict();
        KnownHeaders.restrict();
    }

    private long nextComplaintNanos = System.nanoTime(); // guarded by this

    GuardedTransport() {
        setId(ClassConfigurator.getProtocolId(TCP.class));
    }

    @Override
    public void receive(Address sender, DataInput in, int length) throws IOException, ClassNotFoundException {
        byte[] frame;
        try {
            frame = new byte[checked(length, LARGEST_FRAME_BYTES, "bytes")];
            in.readFully(frame);
            if (length > BODY_AT && (frame[FLAGS_AT] & IS_BATCH) != 0) checked(countOfBatch(frame), length, "messages");
        } catch (FalseCount e) {
            complain(sender, e.getMessage());
            throw e; // JGroups closes the connection
        }
        receive(sender, frame, 0, length);
    }

    private synchronized void complain(Address sender, String why) {
        long now = System.nanoTime();
        if (now - nextComplaintNanos < 0) return;
        nextComplaintNanos = now + COMPLAINT_NANOS;
        LOG.warn("LMQ502 The connection of JGroups to {} is closed: {}", sender, why);
    }

    private static final class FalseCount extends IOException {
        FalseCount(String message) {
            super(message);
        }
    }

    /** Uses the readers of JGroups, so that both find the count at the same place. */
    private static int countOfBatch(byte[] frame) throws IOException, ClassNotFoundException {
        DataInput in = new ByteArrayDataInputStream(frame, BODY_AT, frame.length - BODY_AT);
        Util.readAddress(in); // the destination
        Util.readAddress(in); // the sender
        in.skipBytes(in.readShort()); // the name of the cluster
        return in.readInt();
    }

    private static int checked(int count, int most, String what) throws IOException {
        if (count >= 0 && count <= most) return count;
        throw new FalseCount("a frame announces " + count + " " + what + ", and at most " + most + " are possible");
    }

    /** Reaches JGroups' table of message types, of which a process has only one. */
    private static final class Messages extends MessageFactory {
        static void restrict() {
            for (int type = 0; type < creators.length; type++) {
                if (type != Message.EMPTY_MSG) creators[type] = null;
            }
            creators[Message.BYTES_MSG] = PlainBytes::new;
            creators[Message.OBJ_MSG] = RetransmissionRequest::new;
        }
    }

    /** JGroups would deserialize bytes that a peer flags as an object. These protocols flag none. */
    private static final class PlainBytes extends BytesMessage {
        @Override
        public void readPayload(DataInput in) throws IOException {
            clearFlag(Message.Flag.SERIALIZED);
            int announced = in.readInt();
            if (announced < 0) return; // there is no payload
            array = new byte[checked(announced, LARGEST_PAYLOAD_BYTES, "bytes of payload")];
            length = announced;
            in.readFully(array);
            if (length >= Integer.BYTES && isOfDiscovery()) {
                checked(ByteBuffer.wrap(array).getInt(), length, "discovered members");
            }
        }

        private boolean isOfDiscovery() {
            return Arrays.stream(headers).anyMatch(PingHeader.class::isInstance);
        }
    }

    /** The only object that these protocols send. JGroups itself would create any class that a peer names. */
    private static final class RetransmissionRequest extends ObjectMessage {
        @Override
        public void readPayload(DataInput in) throws IOException {
            if (in.readByte() == 0) return;
            if (in.readShort() != ClassConfigurator.getMagicNumber(SeqnoList.class)) {
                throw new IOException("a message has an object that brokers do not send");
            }
            SeqnoList missing = new FewMissing();
            missing.readFrom(in);
            setObject(missing);
        }
    }

    /** One bit for each message from a first one on. */
    private static final class FewMissing extends SeqnoList {
        @Override
        public void readFrom(DataInput in) throws IOException {
            size = checked(in.readInt(), MOST_MISSING, "missing messages");
            offset = in.readLong();
            words = new long[(size + Long.SIZE - 1) / Long.SIZE];
            for (int word = 0; word < words.length; word++) words[word] = in.readLong();
        }
    }
}
