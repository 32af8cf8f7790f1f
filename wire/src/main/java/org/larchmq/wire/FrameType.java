package org.larchmq.wire;

import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/**
 * Lists all frames. A frame is
 *
 * <pre>
 * | offset | bytes | field  | meaning                                   |
 * |      0 |     4 | length | bytes that follow, type included          |
 * |      4 |     1 | type   | code of this list                         |
 * |      5 |     … | body   | see the class named with the type         |
 * </pre>
 *
 * All numbers are big-endian. A {@code string} is a 4-byte length and UTF-8; a {@code name} has a 2-byte length.
 * Codes below 0x80 go from client to broker, the others from broker to client.
 */
public enum FrameType {
    /** First frame of a connection. {@link Frames.Hello}. */
    HELLO(0x01),
    /** {@link Frames.CreateConsumer}; answered by REPLY. */
    CREATE_CONSUMER(0x02),
    /** {@link Frames.CloseConsumer}; answered by REPLY. */
    CLOSE_CONSUMER(0x03),
    /** consumerId 4, messages 4, bytes 4: the consumer takes this much more. The last message may exceed the bytes. */
    CREDIT(0x04),
    /** {@link SendFrame}; each message is answered by RECEIPT or SEND_FAILED. */
    SEND(0x05),
    /** {@link AckFrame}; answered by REPLY when its requestId is not 0. */
    ACK(0x06),
    /** {@link AckFrame}: gives messages back for redelivery; answered by REPLY when its requestId is not 0. */
    RETURN(0x07),
    /** {@link CommitFrame}; answered by REPLY. */
    COMMIT(0x08),
    /** requestId 4, transactionId 8: forgets the messages that were staged. Answered by REPLY. */
    ROLLBACK(0x09),
    /** {@link Frames.OpenDestination}; answered by REPLY, its value is the handle, its name the destination's name. */
    OPEN_DESTINATION(0x0A),
    /** requestId 4, handle 4: deletes a temporary destination. Answered by REPLY. */
    DELETE_DESTINATION(0x0B),
    /** {@link PingFrames}; answered by PONG. */
    PING(0x0C),
    /** requestId 4: ends the connection cleanly. Answered by REPLY, after which both sides close. */
    CLOSE(0x0D),
    /** requestId 4, command name: one of the fixed administrative commands. Answered by REPLY, name is the result. */
    ADMIN(0x0E),
    /**
     * requestId 4, consumerId 4, flags 1: REPLY follows when all that can be delivered now within the credit has been
     * sent. Flag 1: the credit that is left is taken back. Flag 2, with flag 1 and since version 6: nothing more is
     * delivered first, and no other consumer is recalled.
     */
    DRAIN(0x0F),
    /**
     * requestId 4, subscription name: deletes the durable subscription of this name and the connection's client id.
     * Answered by REPLY.
     */
    UNSUBSCRIBE(0x10),
    /**
     * requestId 4, clientId name: sets the connection's client id, once at most. An empty name frees it; see
     * {@link Protocol#RELEASE_CLIENT_ID_VERSION}. Answered by REPLY.
     */
    SET_CLIENT_ID(0x11),
    /**
     * consumerId 4: an application waits for a message of this consumer, and none is buffered. The consumer is served
     * before those that have not asked. When nothing is left the broker sends RECALL to a consumer that holds messages.
     */
    ASK(0x12),
    /** {@link ConsumerStateFrame}. */
    CONSUMER_STATE(0x3E, ConsumerStateFrame.VERSION),
    /**
     * hasBranch 1, with 1 a branch id; groups as in {@link AckFrame}: a send of their transaction was refused for a temporary reason, so
     * its rollback uses up no attempt of these deliveries, nor of those that any branch of that transaction holds.
     */
    EXCUSE(0x3A, 7),
    /** {@link ClaimGroupsFrame}. */
    CLAIM_GROUPS(0x38, 5),
    /** {@link ReclaimFrame}; answered by REPLY. */
    RECLAIM(0x39, 6),
    /** consumerId 4, sequence 8, cause name: the first attempt of this delivery has failed, and the client keeps it for the second. */
    RETRY(0x3B, 7),
    /** Pauses the queue or subscription of a consumer for a time; see {@link PauseFrame}. */
    PAUSE(0x3C, PauseFrame.VERSION),
    /** The fields of {@link #RETURN_SAYING}. Requeues nothing: they apply if an XA branch rolls this delivery back. */
    BRANCH_NOTE(0x3D, 8),
    /**
     * requestId 4, consumerId 4, messages 4, bytes 4: a browser's next messages. REPLY follows them; its value is 1 at
     * the end, 0 when there may be more. The first one takes the snapshot.
     */
    BROWSE(0x13),
    /**
     * bodyAt 4, size 4, bytes: the next part of the body of a large message. A part at 0 begins a body, and the broker
     * forgets one that was not finished. One body at a time on a connection.
     */
    PART(0x14),
    /** {@link SendLargeFrame}: the body was sent before, with PART. Answered by RECEIPT or SEND_FAILED. */
    SEND_LARGE(0x15),
    /**
     * consumerId 4, sequence 8: the application is handed this delivery now. Sent before a message that is redelivered,
     * and before the first one of a consumer; an acknowledged message needs none. When the connection is lost, only the
     * messages that the application had in hand count as attempts.
     */
    SEEN(0x16),
    /**
     * index 4: the connection sends as the producer of this index, see {@link ClientIdentity#producerId}. Comes before
     * its first message on each connection.
     */
    PRODUCER(0x17),
    /** index 4: the connection sends as this producer no more. */
    PRODUCER_CLOSED(0x1F),
    /** {@link Frames.TransactionOutcome}; answered by REPLY. */
    TRANSACTION_OUTCOME(0x20),
    /** {@link ResendFrame}; each message is answered as in SEND. */
    RESEND(0x21),
    /** producerId 8, then the body of COMMIT: a commit whose outcome can be asked for. Answered by REPLY. */
    COMMIT_NAMED(0x22),
    /** {@link Frames.RestoreDestination}; answered by REPLY as OPEN_DESTINATION. */
    RESTORE_DESTINATION(0x23),

    /**
     * consumerId 4, sequence 8, retryAfterMillis 8 (-1: as set for the destination), deadLetterReason name (empty: only
     * after the last attempt), cause name: gives one delivery back after an attempt, with what the application says about
     * it.
     */
    RETURN_SAYING(0x30),
    /** {@link LoginFrames}: answers CHALLENGE. */
    AUTH(0x31),
    /** {@link RenewFrame}; answered by REPLY. */
    RENEW(0x32, RenewFrame.VERSION),

    /**
     * Begins work for a branch of a distributed transaction. {@link XaFrames}; answered by REPLY, as are the next six.
     */
    XA_START(0x18),
    /** Ends the work, and brings the messages that were sent and consumed. {@link XaFrames}. */
    XA_END(0x19),
    /** {@link XaFrames}. */
    XA_PREPARE(0x1A),
    /** {@link XaFrames}. */
    XA_COMMIT(0x1B),
    /** {@link XaFrames}. */
    XA_ROLLBACK(0x1C),
    /** Says that the transaction manager knows what an administrator decided. {@link XaFrames}. */
    XA_FORGET(0x1D),
    /** Asks which branches are prepared. {@link XaFrames}. */
    XA_RECOVER(0x1E),
    /** {@link CrossShardFrame}. */
    CROSS_SHARD(0x60, 5),

    /** Answers for a group of half messages, or does not any more. {@link HalfFrames}; answered by REPLY. */
    HALF_LISTEN(0x48),
    /** Stores half messages. {@link HalfFrames}; answered by REPLY. */
    HALF_PREPARE(0x49),
    /** Stores half messages, some of whose bodies went before in parts. {@link HalfFrames}; answered by REPLY. */
    HALF_PREPARE_LARGE(0x4B, 8),
    /** Says how a local transaction has ended. {@link HalfFrames}; answered by REPLY, its name is what was decided. */
    HALF_DECIDE(0x4A),
    /** {@link RouteFrames.OpenRouted}; answered by REPLY as OPEN_DESTINATION. */
    OPEN_ROUTED(0x50, 5),
    /** version 8: the client follows these routes, and its non-durable subscribers are attached to all of their shards. */
    CONFIRM_ROUTES(0x51, 5),
    /** The body of CREATE_CONSUMER, sent to main: creates or replaces a durable subscription on all of its shards. Answered by REPLY. */
    DEFINE_SUBSCRIPTION(0x52, 5),

    /** {@link Frames.Welcome}. */
    WELCOME(0x81),
    /** {@link Frames.Reply}. */
    REPLY(0x82),
    /** count 2, then per range firstSendSequence 8, messages 4: these sends are confirmed. */
    RECEIPT(0x83),
    /** sendSequence 8, code 2, text string: this send was refused. */
    SEND_FAILED(0x84),
    /** {@link DeliverFrame}. */
    DELIVER(0x85),
    /** bytes 4: how many unconfirmed bytes of messages this connection may have on their way from now on. */
    SEND_WINDOW(0x87),
    /** code 2, text string: says why the broker closes the connection; its last frame. */
    FATAL(0x88),
    /** {@link PingFrames}. */
    PONG(0x8C),
    /**
     * consumerId 4: another consumer waits for messages that this one may hold unseen; this one's credit is taken back.
     * Answered by RETURN with {@link AckFrame#RECALLED}. The consumer asks for further messages with CREDIT.
     */
    RECALL(0x92),
    /** consumerId 4, sequence 8, bodyAt 4, size 4, bytes: the next part of the body that DELIVER_LARGE announced. */
    DELIVER_PART(0x94),
    /**
     * {@link DeliverFrame} with the head of one message (all but its body). Its bodyBytes say how much follows in
     * DELIVER_PART, with other frames in between. One message at a time on a connection.
     */
    DELIVER_LARGE(0x95),
    /** {@link RedirectFrame}: another broker serves clients; this one's last frame, also in place of WELCOME. */
    REDIRECT(0x96),
    /** {@link ClusterView}: what WELCOME said of the cluster is different from now on. */
    CLUSTER(0x97),
    /** {@link LoginFrames}: the broker's part in a login. */
    CHALLENGE(0x98),
    /**
     * consumerId 4, code 2, text string: the consumer gets nothing more. Answered by CLOSE_CONSUMER with requestId 0, which
     * gives back what the application has not seen.
     */
    CONSUMER_ENDED(0x99),
    /** consumerId 4: asks which delivery the application has received last. Answered by SEEN. */
    ASK_SEEN(0x9A, 7),
    /** consumerId 4: like RECALL, for the whole prefetch of a consumer that has timed out. */
    RECALL_ALL(0x9B, 7),
    /** text string: an ACK without a requestId has named a delivery that had timed out. */
    ACK_LATE(0x9C, 7),
    /** consumerId 4, isPermitted 1: whether the consumer may use RETRY from now on. */
    RETRY_PERMIT(0x9D, 7),
    /** Says whether a consumer gets a message only after an ASK. */
    PACED(0x9E, 8),
    /** {@link org.larchmq.routing.Routes}: follows a WELCOME that names a shard, and every change. */
    ROUTES(0xD0, 5),

    /** Asks how a local transaction has ended. {@link HalfFrames}; answered by HALF_DECIDE. */
    HALF_CHECK(0xC8);

    /** Bytes before the body. */
    public static final int HEADER_BYTES = 5;

    private static final FrameType[] BY_CODE = new FrameType[256];

    static {
        for (FrameType type : values()) BY_CODE[type.code & 0xFF] = type;
    }

    private final byte code;
    private final int sinceVersion;

    FrameType(int code) {
        this(code, Protocol.LOWEST_VERSION);
    }

    FrameType(int code, int sinceVersion) {
        this.code = (byte) code;
        this.sinceVersion = sinceVersion;
    }

    /** Whether a connection that negotiated this protocol version may carry the frame. */
    public boolean isIn(int protocolVersion) {
        return protocolVersion >= sinceVersion;
    }

    public byte code() {
        return code;
    }

    public boolean isFromClient() {
        return code >= 0;
    }

    /** Finds the frame type of a code. @throws ProtocolException when there is none */
    public static FrameType of(int code) {
        FrameType type = BY_CODE[code & 0xFF];
        if (type == null)
            throw ProtocolException.malformed("0x" + Integer.toHexString(code & 0xFF) + " is not a frame type");
        return type;
    }

    /** Begins a frame of this type: leaves room for its length. Returns the mark for {@link #end}. */
    public int begin(ByteWriter out) {
        int mark = out.size();
        out.putInt(0);
        out.putByte(code);
        return mark;
    }

    /** Fills in the length of the frame begun at {@code mark}. */
    public static void end(ByteWriter out, int mark) {
        out.patchInt(mark, out.size() - mark - 4);
    }
}
