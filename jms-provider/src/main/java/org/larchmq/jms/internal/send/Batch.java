package org.larchmq.jms.internal.send;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import org.larchmq.jms.internal.link.SendTarget;
import org.larchmq.message.ByteWriter;

/** Messages that are sent together. All are encoded before the first one leaves, so that a faulty one stops them all. */
public final class Batch implements TransactedSends {
    private final List<Encoded> messages = new ArrayList<>();

    private record Encoded(SendTarget destination, int handle, int epoch, ByteWriter bytes) {}

    @Override
    public boolean takesSends() {
        return true;
    }

    @Override
    public void checkTakesSends() {
        // a batch is complete when its sender says so
    }

    @Override
    public void add(SendTarget destination, int handle, int epoch, ByteWriter message) {
        ByteWriter copy = new ByteWriter(message.size());
        copy.putBytes(message.array(), 0, message.size());
        messages.add(new Encoded(destination, handle, epoch, copy));
    }

    @Override
    public void refuseCommit() {
        throw new AssertionError("a batch has no commit");
    }

    /** Adds the messages to a transaction, in their order. After a failure, the transaction can only be rolled back. */
    public void addTo(TransactedSends transaction) throws JMSException {
        boolean isComplete = false;
        try {
            transaction.checkTakesSends();
            for (Encoded message : messages) {
                transaction.add(message.destination, message.handle, message.epoch, message.bytes);
            }
            isComplete = true;
        } finally {
            if (!isComplete) transaction.refuseCommit();
        }
    }
}
