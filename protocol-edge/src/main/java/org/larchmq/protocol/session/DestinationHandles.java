package org.larchmq.protocol.session;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.protocol.message.Address;

/** The destinations that a session has open. The least recently used ones are closed. */
@NullMarked
final class DestinationHandles {
    private static final int MAX_OPEN = 1024;

    private final BrokerChannel channel;
    private final Map<Address, Integer> open = new LinkedHashMap<>(4, 0.75f, true);

    DestinationHandles(BrokerChannel channel) {
        this.channel = channel;
    }

    @Nullable
    Integer find(Address address) {
        return open.get(address);
    }

    void open(Address address, Consumer<Answer> done) {
        open.remove(address); // a release must not close the handle while it is being reopened
        channel.request((broker, id) -> broker.openDestination(id, address.kind(), address.name()), answer -> {
            if (answer instanceof Answer.Opened opened) {
                open.put(new Address(address.kind(), opened.name()), opened.destination());
                if (open.size() > MAX_OPEN) release(open.keySet().iterator().next());
            }
            done.accept(answer);
        });
    }

    void release(Address address) {
        Integer handle = open.remove(address);
        if (handle != null && !open.containsValue(handle)) channel.call(broker -> broker.closeDestination(handle));
    }

    /** Forgets the handle of a deleted destination. Returns false if that is already done. */
    boolean invalidate(Address address, int handle) {
        return open.remove(address, handle);
    }

    void delete(Address address, Consumer<Answer> done) {
        open(address, answer -> {
            if (answer instanceof Answer.Opened opened) {
                open.remove(address);
                channel.request((broker, id) -> broker.deleteDestination(id, opened.destination()), done);
            } else {
                done.accept(answer);
            }
        });
    }
}
