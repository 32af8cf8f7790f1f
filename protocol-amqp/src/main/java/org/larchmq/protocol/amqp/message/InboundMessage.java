package org.larchmq.protocol.amqp.message;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageParts;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.amqp.message.OriginalSections.BodyForm;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageBuilder;

/**
 * Converts an AMQP message as its bytes arrive. Data, strings and binaries pass through to the sink; maps and lists are buffered,
 * because they are converted whole. Malformed input throws a {@link ProtocolException}.
 */
@NullMarked
public final class InboundMessage {
    /** The limit of all sections but the body. */
    static final int MAX_METADATA_BYTES = 192 << 10;
    /** A larger map or list stays encoded. */
    static final int MAX_STRUCTURED_BYTES = 16 << 20;
    /** A map or list with types that JMS lacks is stored twice up to this size, and stays encoded beyond. */
    static final int MAX_DUPLICATED_BYTES = 32 << 10;
    /** Further data sections are joined to the last of these. */
    private static final int MAX_DATA_SECTIONS = 4096;
    /** Enough for the longest descriptor, a constructor and a size. */
    private static final int SECTION_PREFIX_BYTES = 48;

    private final InboundHeaders headers;
    private final Consumer<ByteBuffer> sink;
    private final ByteWriter dataSizes = new ByteWriter(0);
    private final ByteWriter tail = new ByteWriter(0);
    private @Nullable ByteBuffer footer;
    private @Nullable ByteWriter pending;
    private @Nullable SectionType previous;
    private boolean hasBody;
    private BodyForm form = BodyForm.NONE;
    private int bodyType = -1;
    private int metadataBytes;
    private int payloadBytes;
    private int payloadLeft;

    /** @param sink gets the stored body in pieces, which stay valid */
    public InboundMessage(long nowMillis, Consumer<ByteBuffer> sink) {
        this.headers = new InboundHeaders(nowMillis);
        this.sink = sink;
    }

    /** Takes the next bytes, which must not change afterwards. */
    public void feed(ByteBuffer bytes, boolean isLast) {
        if (pending != null) AmqpWriter.append(pending, bytes);
        ByteBuffer in = pending == null ? bytes : pending.toByteBuffer();
        while (in.hasRemaining()) {
            if (form == BodyForm.ENCODED) {
                sink.accept(take(in, in.remaining()));
            } else if (payloadLeft > 0) {
                int length = Math.min(payloadLeft, in.remaining());
                payloadLeft -= length;
                sink.accept(take(in, length));
            } else if ((!isLast && in.remaining() < SECTION_PREFIX_BYTES) || !readSection(in, isLast)) {
                break;
            }
        }
        if (isLast && (payloadLeft > 0 || in.hasRemaining()))
            throw ProtocolException.malformed("the message is truncated");
        if (isLast && previous == null) throw ProtocolException.malformed("the message has no section");
        if (!in.hasRemaining()) {
            pending = null;
        } else if (pending == null || in.position() > 0) {
            pending = new ByteWriter(in.remaining());
            AmqpWriter.append(pending, in);
        }
    }

    private static ByteBuffer take(ByteBuffer in, int length) {
        ByteBuffer taken = in.slice(in.position(), length);
        in.position(in.position() + length);
        return taken;
    }

    /** Returns false if more bytes are needed. */
    private boolean readSection(ByteBuffer in, boolean isLast) {
        AmqpReader reader = new AmqpReader(in);
        SectionType type = reader.section();
        // rhea writes the footer before the body
        if (previous != SectionType.FOOTER || hasBody || !type.isBody()) type.checkFollows(previous);
        if (!type.isBody() || reader.isNull()) {
            if (!readMetadata(in, reader, type)) return false;
        } else if (type == SectionType.DATA
                || (type == SectionType.VALUE && (reader.isString() || reader.isBinary()))) {
            startPayload(reader, type);
            in.position(reader.position());
        } else if (in.remaining() > MAX_STRUCTURED_BYTES) {
            keepEncoded();
        } else if (isLast) {
            readStructured(in, reader, type);
        } else {
            return false;
        }
        previous = type;
        hasBody |= type.isBody();
        return true;
    }

    private boolean readMetadata(ByteBuffer in, AmqpReader reader, SectionType type) {
        long size = (long) reader.size() + reader.position() - in.position();
        if (metadataBytes + size > MAX_METADATA_BYTES) {
            throw new ProtocolException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "annotations and properties exceed " + MAX_METADATA_BYTES + " bytes; move data into the body");
        }
        if (size > in.remaining()) return false;
        metadataBytes += (int) size;
        ByteBuffer section = ByteBuffer.allocate((int) size);
        in.get(section.array());
        if (type.isBody()) AmqpWriter.append(tail, section);
        else if (type != SectionType.FOOTER) headers.read(section);
        else if (footer == null) footer = section;
        else throw ProtocolException.malformed("a message has two footers");
        return true;
    }

    private void startPayload(AmqpReader reader, SectionType type) {
        if (type == SectionType.DATA && !reader.isBinary())
            throw ProtocolException.malformed("a data section must hold a binary");
        if (form == BodyForm.DATA && dataSizes.size() < (MAX_DATA_SECTIONS - 1) * Integer.BYTES)
            dataSizes.putInt(payloadBytes);
        if (type == SectionType.DATA) {
            int declared = headers.declaredBodyType();
            form = BodyForm.DATA;
            bodyType = declared == MessageLayout.BODY_OBJECT || declared == MessageLayout.BODY_TEXT
                    ? declared
                    : MessageLayout.BODY_BYTES;
        } else {
            form = reader.isString() ? BodyForm.STRING : BodyForm.BINARY;
            bodyType = reader.isString() ? MessageLayout.BODY_TEXT : MessageLayout.BODY_BYTES;
        }
        payloadBytes = reader.size();
        payloadLeft = payloadBytes;
    }

    private void readStructured(ByteBuffer in, AmqpReader reader, SectionType type) {
        boolean isMap = type == SectionType.VALUE && reader.isMap();
        if (countBodySections(in) != 1 || (type == SectionType.VALUE && !isMap && !reader.isList())) {
            keepEncoded();
            return;
        }
        AmqpReader elements = isMap ? reader.map() : reader.list();
        int size = reader.position() - in.position();
        ByteBuffer stored = StructuredBodies.toStored(elements, isMap);
        if (stored == null || (elements.isLossy() && size > MAX_DUPLICATED_BYTES)) {
            keepEncoded();
            return;
        }
        ByteBuffer section = take(in, size);
        if (elements.isLossy()) AmqpWriter.append(tail, section);
        else if (isMap) form = BodyForm.MAP;
        else form = type == SectionType.VALUE ? BodyForm.LIST : BodyForm.SEQUENCE;
        bodyType = isMap ? MessageLayout.BODY_MAP : MessageLayout.BODY_STREAM;
        sink.accept(stored);
    }

    /** Also checks that the sections are complete and in order. */
    private static int countBodySections(ByteBuffer sections) {
        AmqpReader in = new AmqpReader(sections);
        SectionType before = null;
        int count = 0;
        while (in.remaining() > 0) {
            SectionType type = in.section();
            type.checkFollows(before);
            in.raw();
            if (type.isBody()) count++;
            before = type;
        }
        return count;
    }

    private void keepEncoded() {
        form = BodyForm.ENCODED;
        bodyType = MessageLayout.BODY_BYTES;
        headers.builder().property(JmsMapping.ENCODED_BODY, true);
    }

    /** An estimate of the heap that this takes between two feeds. */
    public long memoryBytes() {
        return (pending == null ? 0 : pending.array().length) + 16L * metadataBytes + dataSizes.size();
    }

    /**
     * The address in the field {@code to}, with the kind that its prefix, the link or an annotation names, in this order.
     *
     * @param ofLink what the link's capabilities ask for
     */
    public @Nullable NodeName to(@Nullable DestinationKind ofLink) {
        return headers.to(ofLink);
    }

    /** What {@code x-opt-routing-type} asks for. */
    public @Nullable DestinationKind routingKind() {
        return headers.routingKind();
    }

    /** The reply-to name if its kind is unknown. Unless it is {@link #replyTo resolved}, it counts as a queue. */
    public @Nullable String bareReplyTo() {
        return headers.bareReplyTo();
    }

    public void replyTo(Address resolved) {
        headers.builder().replyTo(resolved);
    }

    /** Completes the message after the last feed. */
    public MessageBuilder finish() {
        if (bodyType < 0) {
            bodyType = Math.max(MessageLayout.BODY_NONE, headers.declaredBodyType());
            if (MessageParts.hasValues(bodyType)) sink.accept(ByteBuffer.allocate(Integer.BYTES));
            if (bodyType == MessageLayout.BODY_TEXT || bodyType == MessageLayout.BODY_OBJECT)
                headers.builder().nullBody();
        }
        if (footer != null) AmqpWriter.append(tail, footer);
        headers.attachOriginal(form, dataSizes.toByteBuffer(), tail.toByteBuffer());
        return headers.builder().bodyType(bodyType);
    }
}
