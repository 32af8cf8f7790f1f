package org.larchmq.protocol.session;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.net.ConnectionMemory;

/** One connection's share of the {@link ConnectionMemory}. Closing it releases whatever is left. */
@NullMarked
public final class MemoryAccount {
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final ConnectionMemory shared;
    private final BooleanSupplier hasPermissions;
    private long reservedBytes;
    private long reservedAtNanos;
    private long outputBytes;
    private long sentBytes;
    private int openBodies;
    private boolean isClosed;

    public MemoryAccount(ConnectionMemory shared, BooleanSupplier hasPermissions) {
        this.shared = shared;
        this.hasPermissions = hasPermissions;
    }

    /** Reserves memory for buffered input or a whole body. Clients without permissions may use only half of the budget. */
    public boolean tryReserve(long bytes) {
        if (isClosed || (shared.isInputShortWith(bytes) && !hasPermissions.getAsBoolean()) || !shared.keep(bytes))
            return false;
        reservedBytes += bytes;
        reservedAtNanos = System.nanoTime();
        return true;
    }

    /** @throws ProtocolException LIMIT_REACHED if {@link #tryReserve} fails */
    public void reserve(long bytes) {
        if (tryReserve(bytes)) return;
        String budget = hasPermissions.getAsBoolean()
                ? limitBytes() + " bytes for buffering messages"
                : limitBytes() / 2 + " bytes for buffering messages before a login or without permissions";
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "the broker's " + budget
                        + " are in use; try again later, or raise the memory limit or -XX:MaxDirectMemorySize");
    }

    public void release(long bytes) {
        if (isClosed || bytes == 0) return;
        reservedBytes -= bytes;
        shared.release(bytes);
    }

    /** The most that can ever be reserved. */
    public long limitBytes() {
        return shared.mostInputBytes();
    }

    /** Whether this connection has long kept a large reservation unchanged, while the budget is short. */
    public boolean isHoarding(long nowNanos) {
        return reservedBytes > 1 << 20 && nowNanos - reservedAtNanos > STALL_NANOS && shared.isInputShort();
    }

    /** Counts output that waits for the client; negative when it has moved on. */
    public void addOutput(long bytes) {
        if (isClosed) return;
        outputBytes += bytes;
        if (bytes < 0) sentBytes -= bytes;
        shared.waiting(bytes);
    }

    public boolean permitsOutput() {
        return shared.permits(outputBytes);
    }

    public long outputBytes() {
        return outputBytes;
    }

    /** Grows whenever output makes progress. */
    public long sentBytes() {
        return sentBytes;
    }

    void countOpenBodies(int more) {
        openBodies += more;
    }

    /** Whether a large delivery pins log segments. */
    public boolean pinsLog() {
        return openBodies > 0;
    }

    public void close() {
        release(reservedBytes);
        addOutput(-outputBytes);
        isClosed = true;
    }
}
