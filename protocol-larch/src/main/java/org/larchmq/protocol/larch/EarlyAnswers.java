package org.larchmq.protocol.larch;

import org.larchmq.wire.FrameType;

/**
 * Finds the answers to XA_START and XA_END that came together with their XA_COMMIT. The client looks at them only after the
 * answer to the commit, so that sending them while the log is flushed would cost a write and wake a thread for nothing. Shard
 * thread only.
 */
final class EarlyAnswers {
    private FrameType expected = FrameType.XA_START;
    private int answeredBytes;
    private int waitingBytes;

    /** Records a request, and how much output was collected before and after it was handled. */
    void handled(FrameType request, int beforeBytes, int afterBytes) {
        boolean follows = request == expected && beforeBytes == answeredBytes;
        expected = FrameType.XA_START;
        answeredBytes = afterBytes;
        if (request == FrameType.XA_START) {
            if (beforeBytes == waitingBytes) expected = FrameType.XA_END;
        } else if (follows && request == FrameType.XA_END) {
            expected = FrameType.XA_COMMIT;
        } else if (follows && afterBytes == beforeBytes) {
            waitingBytes = afterBytes; // the answer to the commit is still to come, and takes them along
        }
    }

    /** Whether there is output besides such answers. If so, the caller sends all of it. */
    boolean mustSend(int collectedBytes) {
        if (collectedBytes == waitingBytes) return false;
        stopWaiting();
        return true;
    }

    /** Lets the answers leave with the next flush. Returns whether any were waiting. */
    boolean stopWaiting() {
        boolean wereWaiting = waitingBytes > 0;
        expected = FrameType.XA_START;
        waitingBytes = 0;
        return wereWaiting;
    }
}
