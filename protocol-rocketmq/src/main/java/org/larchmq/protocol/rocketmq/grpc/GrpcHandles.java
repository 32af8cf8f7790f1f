package org.larchmq.protocol.rocketmq.grpc;

import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.routing.ReceiptHandle;

/** The text of a receipt handle: P for a push consumer or S for a simple one, and its parts in 8, 8 and 16 hexadecimal digits. */
@NullMarked
final class GrpcHandles {
    private static final Pattern LAYOUT = Pattern.compile("[PS][0-9a-f]{32}");

    private GrpcHandles() {}

    static String format(ReceiptHandle handle, boolean isPush) {
        HexFormat hex = HexFormat.of();
        return (isPush ? "P" : "S")
                + hex.toHexDigits(handle.shardHash())
                + hex.toHexDigits(handle.holder())
                + hex.toHexDigits(handle.number());
    }

    /** Other text, such as a handle from before an upgrade, counts as a stale handle. */
    static ReceiptHandle parse(String text) {
        if (!LAYOUT.matcher(text).matches()) return ReceiptHandle.INVALID;
        return new ReceiptHandle(
                HexFormat.fromHexDigits(text, 1, 9),
                HexFormat.fromHexDigits(text, 9, 17),
                HexFormat.fromHexDigitsToLong(text, 17, 33));
    }

    static boolean isOfPushConsumer(String text) {
        return text.startsWith("P");
    }
}
