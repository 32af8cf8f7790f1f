package org.larchmq.protocol.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Names a delivery in the whole cluster. Its parts fit into the numbers that RocketMQ's POP clients echo.
 *
 * @param shardHash identifies the shard whose leader has the client's session
 * @param holder the session's id in that leader's {@link ReceiptRegistry}
 * @param number counts the session's deliveries from a random start, so that a handle cannot be guessed or reused
 */
@NullMarked
public record ReceiptHandle(int shardHash, int holder, long number) {
    /** Stands for a handle that no broker has issued. */
    public static final ReceiptHandle INVALID = new ReceiptHandle(0, 0, 0);

    public static int hashOf(String shard) {
        CRC32C hash = new CRC32C();
        hash.update(shard.getBytes(UTF_8));
        return (int) hash.getValue();
    }
}
