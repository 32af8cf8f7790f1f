package org.larchmq.protocol.mqtt.session;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The copies that subscriptions have yet to deliver, of messages that their client has acknowledged. A forgotten one is sent again. */
@NullMarked
public final class RedundantCopies {
    /** Over all sessions, at about 100 bytes each. */
    private static final int MAX_COPIES = 100_000;

    private record Copy(Object session, String filter, long producerId, long sequence) {
        Copy(Session session, Flight.Key key) {
            this(session.identity(), key.filter(), key.producerId(), key.sequence());
        }
    }

    private final Set<Copy> copies = new LinkedHashSet<>();

    public void add(Session session, Flight.Key key) {
        copies.add(new Copy(session, key));
        if (copies.size() > MAX_COPIES) copies.remove(copies.iterator().next());
    }

    /** Returns whether the copy is redundant. */
    public boolean remove(Session session, Flight.Key key) {
        return !copies.isEmpty() && copies.remove(new Copy(session, key));
    }
}
