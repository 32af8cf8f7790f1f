package org.larchmq.wire;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.CrossShardId;
import org.larchmq.message.CrossShardId.Part;

/**
 * Body of CROSS_SHARD, one step of a two-phase commit: requestId 4, step 1, {@link CrossShardId}, and then
 *
 * <pre>
 * | step     | sent to     | rest                                                                   |
 * | BEGIN    | coordinator | nothing                                                                |
 * | PREPARE  | participant | work                                                                   |
 * | DECIDE   | coordinator | named 1, if so: producerId 8; the others' {@link Participant}s; work   |
 * | COMMIT   | any         | part 1                                                                 |
 * | ROLLBACK | any         | nothing                                                                |
 * | ABANDON  | participant | nothing: the client does not know the outcome                          |
 *
 * work: LOCAL_WORK 1, then transactionId, groups and messages as in {@link CommitFrame}; or BRANCH_WORK 1, branch id
 * </pre>
 *
 * The value of the reply to PREPARE and DECIDE has a bit for each part that stays prepared. COMMIT, ROLLBACK and ABANDON are
 * idempotent, and get no reply if their requestId is 0.
 */
@NullMarked
public final class CrossShardFrame {
    public static final int BEGIN = 0;
    public static final int PREPARE = 1;
    public static final int DECIDE = 2;
    public static final int COMMIT = 3;
    public static final int ROLLBACK = 4;
    public static final int ABANDON = 5;

    public static final int LOCAL_WORK = 0;
    public static final int BRANCH_WORK = 1;

    private CrossShardFrame() {}

    public static void encode(int requestId, int step, CrossShardId id, Consumer<ByteWriter> rest, ByteWriter out) {
        int mark = FrameType.CROSS_SHARD.begin(out);
        id.encode(out.putInt(requestId).putByte(step));
        rest.accept(out);
        FrameType.end(out, mark);
    }

    public static long replyValue(Set<Part> parts) {
        return parts.stream().mapToLong(part -> 1L << part.code()).sum();
    }

    public static Set<Part> partsOf(long replyValue) {
        Set<Part> parts = EnumSet.allOf(Part.class);
        parts.removeIf(part -> (replyValue & (1L << part.code())) == 0);
        return parts;
    }
}
