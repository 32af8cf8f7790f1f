package org.larchmq.server.transfer.rocketmq;

import org.jspecify.annotations.NullMarked;

/** Stops the copy of one topic. The others go on, and the report gives the reason. */
@NullMarked
final class TopicFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    TopicFailure(String reasonAndRemedy) {
        super(reasonAndRemedy);
    }
}
