package org.larchmq.jms.extension;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.error.Unchecked;
import org.larchmq.jms.internal.message.ExtensionProperties;
import org.larchmq.routing.SeekPosition;

/**
 * Rewinds a queue or durable subscription, so that retained messages are delivered again, with JMSRedelivered set. Pending
 * messages are never dropped. The destination needs retention, and the user the permission {@code manage} on it.
 *
 * <pre>{@code
 * long messages = LarchExtensions.of(context).seek(orders).to(lastBackup).messages();
 * }</pre>
 *
 * <p>Immutable; only the {@code to} methods contact the broker. They return once the seek is durable, and throw a
 * {@link jakarta.jms.JMSRuntimeException} if the position is outside the retained range or the subscription is in use. A seek is
 * never repeated after a failover: if the connection is lost during the call, the seek may or may not have happened. A partitioned
 * destination is rewound shard by shard, after a dry run on all of them.
 */
@NullMarked
public final class Seek {
    private final LarchExtensions extensions;
    private final List<String> target;
    private final boolean dryRun;
    private final boolean disconnect;

    /**
     * The effect of a seek, or of its dry run.
     *
     * @param messages the consumed messages that become pending, before a subscription's selector is applied
     * @param connections the connections that were consuming
     * @param warnings backlog limits that the replay reaches, as text for people
     */
    public record Result(long messages, int connections, List<String> warnings) {}

    /** @param client empty for the connection's own client id, otherwise {@code =} and the id */
    Seek(LarchExtensions extensions, String kind, String name, String subscription, String client) {
        this(extensions, List.of(kind, name, subscription, client), false, false);
    }

    private Seek(LarchExtensions extensions, List<String> target, boolean dryRun, boolean disconnect) {
        this.extensions = extensions;
        this.target = target;
        this.dryRun = dryRun;
        this.disconnect = disconnect;
    }

    /** Returns a seek that only counts. */
    public Seek dryRun() {
        return new Seek(extensions, target, true, disconnect);
    }

    /** Returns a seek that closes other connections that consume the queue or subscription, instead of failing. */
    public Seek disconnectConsumers() {
        return new Seek(extensions, target, dryRun, true);
    }

    /** Replays all retained messages. */
    public Result toBeginning() {
        return run(new SeekPosition.Beginning());
    }

    /** Replays from the first message that the broker stored, or that became due, at or after an instant. */
    public Result to(Instant instant) {
        return run(new SeekPosition.AtTime(ExtensionProperties.millis(instant)));
    }

    /** Replays from a message, inclusive, and from its time in the other priorities. */
    public Result toMessage(String messageId) {
        if (!messageId.startsWith("ID:")) {
            throw Unchecked.of(JmsErrors.illegalArgument(
                    "'" + messageId + "' is not a JMSMessageID; pass what getJMSMessageID() returns"));
        }
        return run(new SeekPosition.AtMessage(messageId));
    }

    private Result run(SeekPosition position) {
        return extensions.with(access -> new ShardedSeek(access, target, disconnect).run(position, dryRun));
    }
}
