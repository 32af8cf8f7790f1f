package org.larchmq.protocol.routing;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;

/**
 * A leader's sessions whose deliveries have {@link ReceiptHandle}s. It owns those that are <em>detached</em>, which means that
 * they have outlived their connections. Confined to the shard's loop.
 */
@NullMarked
public final class ReceiptRegistry {
    /** A session that holds deliveries. */
    public interface Holder {
        String user();

        /** Answers once: when the outcome is durable, or with a refusal. */
        void settle(ReceiptRequest request, Consumer<Answer> done);

        /** Ends the detached session, which requeues its deliveries. */
        void stop();
    }

    private final int maxDetached;
    private final Map<Integer, Holder> holders = new HashMap<>();
    /** The oldest first. */
    private final Set<Holder> detached = new LinkedHashSet<>();

    private int lastId;

    public ReceiptRegistry(int maxDetached) {
        this.maxDetached = maxDetached;
    }

    /** Returns the holder's id, which is positive. */
    public int register(Holder holder) {
        do {
            lastId = lastId % Integer.MAX_VALUE + 1;
        } while (holders.putIfAbsent(lastId, holder) != null);
        return lastId;
    }

    public void unregister(int id) {
        detached.remove(holders.remove(id));
    }

    public void settle(String user, ReceiptRequest request, Consumer<Answer> done) {
        Holder holder = holders.get(request.handle().holder());
        if (holder == null || !holder.user().equals(user)) done.accept(ReceiptRequest.STALE);
        else holder.settle(request, done);
    }

    /** Takes over a session from its connection. At the limit, the oldest detached one ends. */
    public void detach(Holder holder) {
        if (detached.size() >= maxDetached) detached.stream().findFirst().ifPresent(Holder::stop);
        detached.add(holder);
    }

    /** Ends a user's oldest detached session. Returns false if there is none. */
    public boolean evict(String user) {
        Optional<Holder> oldest =
                detached.stream().filter(holder -> holder.user().equals(user)).findFirst();
        oldest.ifPresent(Holder::stop);
        return oldest.isPresent();
    }

    /** Ends all detached sessions, because this broker no longer serves clients. */
    public void stopDetached() {
        List.copyOf(detached).forEach(Holder::stop);
    }
}
