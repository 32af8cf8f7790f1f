package org.larchmq.protocol.amqp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.amqp.RawClient.encode;
import static org.larchmq.protocol.amqp.RawClient.outcome;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** Collects batches in transactions as client libraries do: from a prefetch buffer that a rollback leaves alone. */
final class BatchReceiver {
    private record Delivery(long id, int number) {}

    /** The numbers that the messages' bodies end with, in the order of their commit. */
    final List<Integer> committed = new ArrayList<>();

    private final RawClient client;
    private final int prefetch;
    private final boolean settles;
    private final ArrayDeque<Delivery> buffer = new ArrayDeque<>();
    private int received;

    /** @param settles whether an acceptance settles. Otherwise a rollback is followed by releases, as with Proton Python. */
    BatchReceiver(RawClient client, String address, int prefetch, boolean settles) throws IOException {
        this.client = client;
        this.prefetch = prefetch;
        this.settles = settles;
        client.send(RawClient.sender(1, null).setTarget(new Coordinator()));
        client.send(RawClient.receiver(0, address));
        client.send(client.flow(0, 0, prefetch));
    }

    /** Accepts so many messages, and ends the transaction. Returns whether it has committed. */
    boolean collect(int size, boolean commit) throws IOException {
        Binary transaction = ((Declared) request(new Declare())).getTxnId();
        List<Delivery> batch = new ArrayList<>();
        while (batch.size() < size) {
            while (buffer.isEmpty()) read();
            Delivery next = buffer.remove();
            batch.add(next);
            var state = new TransactionalState().setTxnId(transaction).setOutcome(Accepted.getInstance());
            client.send(outcome(next.id, state).setSettled(settles));
            client.send(client.flow(0, received, prefetch - buffer.size()));
        }
        boolean isCommitted =
                request(new Discharge().setTxnId(transaction).setFail(!commit)) instanceof Accepted && commit;
        for (Delivery delivery : batch) {
            if (isCommitted) committed.add(delivery.number);
            else if (!settles) client.send(outcome(delivery.id, Released.getInstance()));
        }
        return isCommitted;
    }

    private DeliveryState request(Object body) throws IOException {
        client.send(client.transfer(1), encode(new AmqpValue<>(body)));
        while (true) {
            if (read() instanceof Disposition reply && reply.getRole() == Role.RECEIVER) return reply.getState();
        }
    }

    private Object read() throws IOException {
        Object frame = client.read();
        assertThat(frame).isNotInstanceOf(Detach.class);
        if (frame instanceof Transfer transfer) {
            received++;
            String number = new String(client.payload, ISO_8859_1).replaceFirst("(?s).*\\D", "");
            buffer.add(new Delivery(transfer.getDeliveryId(), Integer.parseInt(number)));
        }
        return frame;
    }
}
