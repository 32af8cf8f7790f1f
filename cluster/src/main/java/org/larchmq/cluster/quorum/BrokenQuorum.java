package org.larchmq.cluster.quorum;

/** Says that something happened which the protocol excludes. The replica must stop: whatever it did next could cost messages. */
public final class BrokenQuorum extends RuntimeException {
    public BrokenQuorum(String what) {
        super(what + ". This replica stops, to avoid losing messages; keep its data directory and report this");
    }
}
