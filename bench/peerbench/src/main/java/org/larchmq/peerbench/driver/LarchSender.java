package org.larchmq.peerbench.driver;

import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.TransactionalProducer;

/** Uses LarchMQ's extensions for batches and transactional messages. */
@NullMarked
final class LarchSender extends JmsSender {
    private final LarchExtensions extensions;
    private final @Nullable TransactionalProducer transactional;
    private final List<Outgoing> batch = new ArrayList<>();

    LarchSender(Connection connection, List<Destination> destinations, Style style) throws JMSException {
        super(connection, destinations, style, style == Style.TRANSACTED);
        extensions = LarchExtensions.of(session);
        transactional = style == Style.HALF ? extensions.transactional("peerbench", new AlwaysCommit()) : null;
    }

    @Override
    public void send(Payload payload) throws JMSException {
        if (transactional != null) transactional.send(producer(payload).getDestination(), message(payload), payload);
        else if (style == Style.BATCH) batch.add(new Outgoing(producer(payload).getDestination(), message(payload)));
        else super.send(payload);
    }

    @Override
    public void commit() throws JMSException {
        if (style == Style.BATCH) extensions.send(batch);
        else super.commit();
        batch.clear();
    }

    private static final class AlwaysCommit implements LocalTransactionListener {
        @Override
        public Decision execute(HalfMessage half, Object argument) {
            return Decision.COMMIT;
        }

        @Override
        public Decision check(HalfMessage half) {
            return Decision.COMMIT;
        }
    }
}
