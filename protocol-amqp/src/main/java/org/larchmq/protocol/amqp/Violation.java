package org.larchmq.protocol.amqp;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;

/** A client has broken the protocol. The specification says which endpoint that ends, and with which condition. */
@NullMarked
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    enum Scope {
        CONNECTION,
        SESSION,
        LINK
    }

    private final Scope scope;
    private final transient Symbol condition;

    private Violation(Scope scope, Symbol condition, String why) {
        super(why, null, false, false);
        this.scope = scope;
        this.condition = condition;
    }

    static Violation ofConnection(Symbol condition, String why) {
        return new Violation(Scope.CONNECTION, condition, why);
    }

    static Violation ofSession(Symbol condition, String why) {
        return new Violation(Scope.SESSION, condition, why);
    }

    static Violation ofLink(Symbol condition, String why) {
        return new Violation(Scope.LINK, condition, why);
    }

    Scope scope() {
        return scope;
    }

    Symbol condition() {
        return condition;
    }

    Answer.Refused refusal() {
        return new Answer.Refused(ErrorCode.PROTOCOL, String.valueOf(getMessage()));
    }

    ErrorCondition error() {
        return Errors.condition(condition, refusal());
    }
}
