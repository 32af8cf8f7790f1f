package org.larchmq.broker.session;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.RetainRequest;

/** Turns a message with a {@link RetainRequest} into a record, which the broker commits with it. Called inside the broker. */
@NullMarked
public interface Retainer {
    /** @param release frees the room that the record has reserved; called once, whether or not it was stored */
    @SuppressWarnings("ArrayRecordComponent") // it is never compared
    record Value(String key, byte[] bytes, Runnable release) {}

    /** @throws ProtocolException to refuse the send */
    Value prepare(String topic, MessageRef message);

    /** Such a record has become the value of its key, and its {@link RecordStore.Listener} has been told. */
    default void replaced(String key) {}
}
