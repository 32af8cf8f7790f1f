package org.larchmq.cluster.group;

import java.io.DataInput;
import java.io.IOException;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.jgroups.MessageFactory;
import org.jgroups.ObjectMessage;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.TCP;
import org.jgroups.util.SeqnoList;

/** JGroups' TCP transport with bounded frames, and without class names or serialized objects from the network. */
final class GuardedTransport extends TCP {
    private static final int LARGEST_FRAME_BYTES = 128 << 10;

    static {
        Messages.restrict();
        KnownHeaders.restrict();
    }

    GuardedTransport() {
        setId(ClassConfigurator.getProtocolId(TCP.class));
    }

    @Override
    public void receive(Address sender, DataInput in, int length) throws IOException {
        if (length < 0 || length > LARGEST_FRAME_BYTES) throw new IOException("a frame has " + length + " bytes");
        byte[] frame = new byte[length];
        in.readFully(frame);
        receive(sender, frame, 0, length);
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
            super.readPayload(in);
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
            SeqnoList missing = new SeqnoList();
            missing.readFrom(in);
            setObject(missing);
        }
    }
}
