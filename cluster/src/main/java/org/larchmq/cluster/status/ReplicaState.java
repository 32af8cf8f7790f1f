package org.larchmq.cluster.status;

import org.jspecify.annotations.NullMarked;

/** How far a replica is replicated, as seen by the broker that reports it. */
@NullMarked
public enum ReplicaState {
    IN_SYNC("in step", "in sync"),
    LAGGING("behind", "lagging"),
    UNREACHABLE("away", "unreachable"),
    /** Reported by followers, because only the leader tracks replication progress. */
    CONNECTED("connected", "connected");

    private final String wireValue;
    private final String label;

    ReplicaState(String wireValue, String label) {
        this.wireValue = wireValue;
        this.label = label;
    }

    /** The value on the wire and in JSON. Programs depend on it. */
    public String wireValue() {
        return wireValue;
    }

    /** The text for people. */
    public String label() {
        return label;
    }

    /** Reads a {@link #wireValue}. A state added by a later release is not assumed to be in sync. */
    public static ReplicaState fromWire(String value) {
        for (ReplicaState state : values()) {
            if (state.wireValue.equals(value)) return state;
        }
        return CONNECTED;
    }
}
