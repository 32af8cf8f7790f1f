package org.larchmq.broker.half;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.ScheduleRequest.MessageId;

/**
 * The clients that answer for each group and user, in turn, and what each was asked and has not answered. Shard thread only.
 */
final class Listeners {
    /** Questions that one client may have at a time, of all its groups. */
    private static final int MOST_QUESTIONS = 64;
    /** Groups that one client may answer for. */
    static final int MOST_GROUPS = 1000;

    private final Map<Long, Deque<Client>> byOwner = new HashMap<>();
    private final Map<Client, Listener> listeners = new HashMap<>();

    private static final class Listener {
        final Set<Long> owners = new HashSet<>(1);
        final Set<MessageId> questions = new HashSet<>();
    }

    /** @return false when the client answers for too many groups */
    boolean add(long owner, Client client) {
        Listener listener = listeners.computeIfAbsent(client, each -> new Listener());
        if (listener.owners.contains(owner)) return true;
        if (listener.owners.size() >= MOST_GROUPS) return false;
        if (listener.owners.isEmpty()) listener.questions.clear(); // it has dropped what came while it did not listen
        listener.owners.add(owner);
        byOwner.computeIfAbsent(owner, each -> new ArrayDeque<>(1)).add(client);
        return true;
    }

    void remove(long owner, Client client) {
        Listener listener = listeners.get(client);
        if (listener == null || !listener.owners.remove(owner)) return;
        Deque<Client> others = byOwner.get(owner);
        others.remove(client);
        if (others.isEmpty()) byOwner.remove(owner);
    }

    /** The client has gone. @return what it was asked and has not answered */
    Set<MessageId> remove(Client client) {
        Listener listener = listeners.get(client);
        if (listener == null) return Set.of();
        for (long owner : Set.copyOf(listener.owners)) remove(owner, client);
        listeners.remove(client);
        return listener.questions;
    }

    /** Whether any client answers for a group and user, however busy it is. */
    boolean hasAny(long owner) {
        return byOwner.containsKey(owner);
    }

    /**
     * Who is to be asked next, and counts as asked from now on.
     *
     * @param sender number of the session that is asked first, if it answers for the group; 0 for none
     * @return null when there is nobody, or all have enough to answer
     */
    Client ask(long owner, int sender, MessageId half) {
        Deque<Client> group = byOwner.get(owner);
        if (group == null) return null;
        Client chosen = null;
        for (Client client : group) {
            if (!client.output().isWritable() || listeners.get(client).questions.size() >= MOST_QUESTIONS) continue;
            if (chosen == null || client.number() == sender) chosen = client;
        }
        if (chosen == null) return null;
        group.remove(chosen);
        group.add(chosen);
        listeners.get(chosen).questions.add(half);
        return chosen;
    }

    /** Whether the client was asked about a half, which it has answered now. */
    boolean answered(Client client, MessageId half) {
        Listener listener = listeners.get(client);
        return listener != null && listener.questions.remove(half);
    }
}
