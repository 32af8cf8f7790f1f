package org.larchmq.protocol.amqp;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.types.Binary;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.session.EdgeSession;
import org.larchmq.protocol.session.EdgeTransaction;

/** The open transactions of a connection. Any of its links may take part in any of them. */
@NullMarked
final class Transactions {
    private static final int MAX_OPEN = 4096;

    private final EdgeSession session;
    private final Map<Long, AmqpTransaction> open = new HashMap<>();

    Transactions(EdgeSession session) {
        this.session = session;
    }

    /** Returns the id of a new transaction. */
    Binary declare(Object coordinator) {
        if (open.size() == MAX_OPEN)
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "the connection has " + MAX_OPEN + " open transactions; commit or roll back some");
        EdgeTransaction work = session.begin();
        open.put(work.id(), new AmqpTransaction(work, coordinator));
        return new Binary(ByteBuffer.allocate(Long.BYTES).putLong(work.id()).array());
    }

    /** @throws ProtocolException TRANSACTION_UNKNOWN */
    AmqpTransaction find(@Nullable Binary id) {
        AmqpTransaction found = id == null || id.getLength() != Long.BYTES
                ? null
                : open.get(ByteBuffer.wrap(id.asByteArray()).getLong());
        if (found == null)
            throw new ProtocolException(
                    ErrorCode.TRANSACTION_UNKNOWN, "the transaction was not declared on this connection, or has ended");
        return found;
    }

    void discharge(AmqpTransaction transaction, boolean commit, Consumer<Answer> done) {
        open.remove(transaction.work().id());
        transaction.discharge(commit, done);
    }

    void rollBackAll(Object coordinator) {
        for (AmqpTransaction transaction : List.copyOf(open.values())) {
            if (transaction.coordinator() == coordinator) discharge(transaction, false, ignored -> {});
        }
    }
}
