package org.larchmq.jms.internal.transaction;

import java.util.HashMap;
import java.util.Map;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.message.BranchId;

/**
 * The branches that sessions of a connection have begun and that are neither prepared nor ended. They end with the
 * transport on which they were begun. Safe from any thread.
 */
public final class XaBranches {
    private final Map<BranchId, Begun> unprepared = new HashMap<>();
    private int joins;
    private Runnable whenNone;

    /** @param refusal why the broker has not begun the branch; null while it is not known to have refused */
    private record Begun(Transport on, String refusal) {}

    synchronized void add(BranchId branch, Transport transport) {
        unprepared.put(branch, new Begun(transport, null));
    }

    /** Takes note that the broker has not begun the branch. One of the same id is another's. */
    synchronized void refused(BranchId branch, String why) {
        unprepared.computeIfPresent(branch, (id, begun) -> new Begun(begun.on, why));
    }

    /** Whether this connection has worked for the branch. */
    synchronized boolean contains(BranchId branch) {
        return unprepared.containsKey(branch);
    }

    /** Returns why there is nothing left of the branch; null if there may be. */
    synchronized String whyLost(BranchId branch) {
        Begun begun = unprepared.get(branch);
        if (begun == null) return null;
        if (begun.refusal != null) return "the broker has not begun it: " + begun.refusal;
        return begun.on.end() == null ? null : "its connection was lost before it was prepared";
    }

    /** Counts a session that works for a branch of another: the end of its work needs the transport, too. */
    synchronized void joinBegins() {
        joins++;
    }

    void joinEnds() {
        lessen(() -> joins--);
    }

    void remove(BranchId branch) {
        lessen(() -> unprepared.remove(branch));
    }

    private boolean isNoneLeft() {
        return unprepared.isEmpty() && joins == 0;
    }

    private void lessen(Runnable change) {
        Runnable due = null;
        synchronized (this) {
            change.run();
            if (isNoneLeft()) {
                due = whenNone;
                whenNone = null;
            }
        }
        if (due != null) due.run();
    }

    /** Runs the action when no branch is left: at once, or in the thread that ends the last one. */
    public void whenNone(Runnable action) {
        synchronized (this) {
            if (!isNoneLeft()) {
                whenNone = action;
                return;
            }
        }
        action.run();
    }
}
