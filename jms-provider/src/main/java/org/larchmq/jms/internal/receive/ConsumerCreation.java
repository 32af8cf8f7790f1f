package org.larchmq.jms.internal.receive;

import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.message.ByteWriter;
import org.larchmq.wire.Frames;
import org.larchmq.wire.Frames.CreateConsumer;

/** The request that creates a consumer, repeated on each transport. For a non-durable subscriber it carries the broker's resume token. */
@NullMarked
public final class ConsumerCreation {
    private static final int RESUME_VERSION = 5;

    private final CreateConsumer frame;
    private final boolean resumes;
    private volatile @Nullable Token token;

    private record Token(UUID storeId, String text) {}

    /** @param frame its request id and credit are ignored */
    public ConsumerCreation(CreateConsumer frame, boolean failsOver) {
        this.frame = frame;
        this.resumes = failsOver && frame.kind().isTopic() && !frame.has(CreateConsumer.DURABLE);
    }

    /** Returns the encoder of the request, given its id. */
    public BiConsumer<Integer, ByteWriter> request(Transport to) {
        Token last = token;
        String text = last != null && last.storeId.equals(to.welcome().storeId()) ? last.text : "";
        Optional<String> resumeToken = resumes && to.supports(RESUME_VERSION) ? Optional.of(text) : Optional.empty();
        return (requestId, out) -> new CreateConsumer(
                        requestId,
                        frame.consumerId(),
                        frame.kind(),
                        frame.destination(),
                        frame.selector(),
                        frame.flags(),
                        frame.subscription(),
                        0,
                        0,
                        resumeToken)
                .encode(out);
    }

    public void answered(Transport from, Frames.Reply reply) {
        if (!reply.name().isEmpty()) token = new Token(from.welcome().storeId(), reply.name());
    }
}
