package org.larchmq.broker.state;

import org.jspecify.annotations.NullMarked;

/** Receives the messages of an open transaction, a prepared branch or an undecided half. */
@NullMarked
public interface UndecidedVisitor {
    void message(int destinationId, long physicalOffset, int entryBytes, boolean isDelayed);
}
