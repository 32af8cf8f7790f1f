package org.larchmq.cluster.status;

import org.jspecify.annotations.NullMarked;

/** A replica's role in the quorum. */
@NullMarked
public enum ReplicaRole {
    LEADER("leader"),
    /** A voter that is not the leader. */
    FOLLOWER("replica"),
    /** Copies the log without voting. */
    LEARNER("learner");

    private final String wireValue;

    ReplicaRole(String wireValue) {
        this.wireValue = wireValue;
    }

    /** The value on the wire, in JSON and in tables. */
    public String wireValue() {
        return wireValue;
    }

    /** Reads a {@link #wireValue}. A role added by a later release is not assumed to vote. */
    public static ReplicaRole fromWire(String value) {
        for (ReplicaRole role : values()) {
            if (role.wireValue.equals(value)) return role;
        }
        return LEARNER;
    }
}
