package org.larchmq.jms.error;

import org.jspecify.annotations.NullMarked;

/** Makes the compiler add a bridge for {@link BrokerRefusal#code()} with its former return type. */
@NullMarked
@SuppressWarnings("deprecation")
interface FormerErrorCode {
    org.larchmq.wire.ErrorCode code();
}
