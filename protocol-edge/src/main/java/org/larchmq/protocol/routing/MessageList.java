package org.larchmq.protocol.routing;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Messages;
import org.larchmq.message.MessageRef;

/** {@link Messages} held in a list. */
@NullMarked
record MessageList(List<Item> items) implements Messages {
    static final MessageList EMPTY = new MessageList(List.of());

    record Item(int destination, MessageRef message) {}

    static MessageRef copy(MessageRef message) {
        return new MessageRef(
                ByteBuffer.allocate(message.size()).put(0, message.buffer(), message.at(), message.size()),
                0,
                message.size());
    }

    @Override
    public int count() {
        return items.size();
    }

    @Override
    public long bytes() {
        return items.stream().mapToLong(item -> item.message.size()).sum();
    }

    @Override
    public void forEach(Messages.Visitor visitor) {
        items.forEach(item -> visitor.message(item.destination, item.message));
    }
}
