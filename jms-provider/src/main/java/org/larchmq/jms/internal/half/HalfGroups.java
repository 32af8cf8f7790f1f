package org.larchmq.jms.internal.half;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A connection's check listeners by producer group, and the threads that call them for all shards. Thread-safe. */
@NullMarked
public final class HalfGroups {
    private final Map<String, HalfListeners.Listener> listeners = new ConcurrentHashMap<>();
    private final Executor checks = CheckExecutor.create("larchmq-checks");
    private final CommitVerifier verifier = new CommitVerifier();

    /** Sets a group's listener. Returns whether the group is new. */
    public boolean put(String group, HalfListeners.Listener listener) {
        return listeners.put(group, listener) == null;
    }

    public boolean has(String group) {
        return listeners.containsKey(group);
    }

    public void remove(String group) {
        listeners.remove(group);
    }

    public List<String> names() {
        return List.copyOf(listeners.keySet());
    }

    HalfListeners.@Nullable Listener listener(String group) {
        return listeners.get(group);
    }

    Executor checks() {
        return checks;
    }

    CommitVerifier verifier() {
        return verifier;
    }
}
