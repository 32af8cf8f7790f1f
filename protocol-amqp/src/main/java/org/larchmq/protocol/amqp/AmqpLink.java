package org.larchmq.protocol.amqp;

import java.util.function.Consumer;
import org.apache.qpid.protonj2.engine.Link;
import org.apache.qpid.protonj2.types.Symbol;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.session.EdgeSession;

/**
 * The lifecycle of a link. The connection is not read while an attach or detach waits for the broker, so pipelined frames always
 * find the link either attached or ended.
 */
@NullMarked
abstract class AmqpLink {
    final LinkContext context;
    final EdgeSession session;

    private final Link<?> link;
    private @Nullable Address temporary;
    private boolean isEnded;

    AmqpLink(LinkContext context, Link<?> link) {
        this.context = context;
        this.session = context.session();
        this.link = link;
    }

    /** Sets up the link and calls {@link #attached}, now or later. A {@link ProtocolException} refuses it. */
    abstract void attach();

    /** Releases what the link holds in the broker. @param isClosed whether the client closes it permanently */
    abstract void detach(boolean isClosed, Consumer<Answer> done);

    /** Drops a partly transferred message. */
    abstract void releaseBuffers();

    final boolean isEnded() {
        return isEnded;
    }

    final void start() {
        context.connection().pauseReads();
        attachStep(answer -> attach()).accept(Answer.DONE);
    }

    /** Continues an attach, unless the broker or the step refuses. */
    final Consumer<Answer> attachStep(Consumer<Answer> step) {
        return answer -> {
            try {
                if (answer instanceof Answer.Refused refused) refuse(refused);
                else step.accept(answer);
            } catch (ProtocolException e) {
                refuse(Errors.refusal(e));
            }
        };
    }

    /** Creates the node of a dynamic terminus, which is deleted with this link. */
    final void createTemporary(Symbol @Nullable [] capabilities, Consumer<Address> created) {
        boolean isTopic = Capabilities.has(capabilities, Capabilities.TEMPORARY_TOPIC)
                || Capabilities.has(capabilities, Capabilities.TOPIC);
        DestinationKind kind = isTopic ? DestinationKind.TEMPORARY_TOPIC : DestinationKind.TEMPORARY_QUEUE;
        session.open(new Address(kind, ""), attachStep(answer -> {
            Address address = new Address(kind, ((Answer.Opened) answer).name());
            temporary = address;
            created.accept(address);
        }));
    }

    final void attached() {
        link.open();
        context.connection().resumeReads();
    }

    /** An attach without the local terminus announces the detach (specification 2.6.3). */
    private void refuse(Answer.Refused why) {
        attached();
        fail(why);
    }

    /** Ends the link with an error. */
    final void fail(Answer.Refused why) {
        if (isEnded) return;
        end(false, ignored -> {});
        link.setCondition(Errors.condition(why)).close();
    }

    final void remotelyDetached() {
        if (isEnded) return;
        context.connection().pauseReads();
        end(link.isRemotelyClosed(), answer -> {
            if (answer instanceof Answer.Refused refused) link.setCondition(Errors.condition(refused));
            if (link.isRemotelyClosed()) link.close();
            else link.detach();
            context.connection().resumeReads();
        });
    }

    final void sessionEnded() {
        if (!isEnded) end(false, ignored -> {});
    }

    private void end(boolean isClosed, Consumer<Answer> done) {
        isEnded = true;
        releaseBuffers();
        Address created = temporary;
        detach(isClosed, created == null ? done : answer -> session.delete(created, done));
    }
}
