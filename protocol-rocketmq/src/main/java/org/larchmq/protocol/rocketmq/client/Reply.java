package org.larchmq.protocol.rocketmq.client;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ProtocolException;

/** The pending response to one request, in either protocol. */
@NullMarked
public interface Reply {
    void refuse(Answer.Refused why);

    /** Returns a callback that passes a refusal on to the client, and otherwise continues. */
    default Consumer<Answer> unlessRefused(Runnable next) {
        return answer -> {
            if (answer instanceof Answer.Refused refused) refuse(refused);
            else attempt(next);
        };
    }

    /** Runs a step of the request. A {@link ProtocolException} fails this request only. */
    default void attempt(Runnable step) {
        try {
            step.run();
        } catch (ProtocolException e) {
            refuse(Failures.refusal(e));
        }
    }
}
