package org.larchmq.broker.administration;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.Login;
import org.larchmq.broker.session.SessionOutput;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;

/** Stands in for a client where administration uses a room that answers to clients. */
final class Errand implements SessionOutput {
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private Answer.Opened opened;

    static Login login() {
        return new Login(Authenticator.OPERATOR, "", "administration", "administration");
    }

    Client client() {
        return new Client(0, "", login(), this);
    }

    CompletableFuture<Answer> answer() {
        return answer;
    }

    /** Empty when opening a destination was refused. */
    Optional<Answer.Opened> opened() {
        return Optional.ofNullable(opened);
    }

    @Override
    public void answered(int requestId, Answer given) {
        if (given instanceof Answer.Refused refusal) refused(0, refusal.code(), refusal.why());
        else if (given instanceof Answer.Opened destination) opened = destination;
        else answer.complete(given);
    }

    @Override
    public void confirmed(long sendSequence) {
        answer.complete(Answer.DONE);
    }

    @Override
    public void refused(long sendSequence, ErrorCode code, String why) {
        answer.completeExceptionally(new ProtocolException(code, why));
    }

    @Override
    public boolean isWritable() {
        return false;
    }

    @Override
    public void deliver(int consumerId, long sequence, int deliveryCount, MessageRef message, Trail trail) {
        throw new AssertionError("an errand has no consumers");
    }

    @Override
    public void recall(int consumerId) {
        throw new AssertionError("an errand has no consumers");
    }

    @Override
    public void flush() {}

    // There is no connection to close or to pause.

    @Override
    public void close(ErrorCode code, String why) {}

    @Override
    public void hold() {}

    @Override
    public void goOn() {}
}
