package org.larchmq.broker.guard;

/** The kinds of objects that {@link ObjectMemory} counts, with an estimate of the heap that one of each takes. */
public enum OpenObject {
    PRODUCER("sending sessions", 160),
    DESTINATION("opened destinations", 160),
    /** The estimate includes a subscription that ends with the consumer. */
    CONSUMER("consumers and browsers", 3072),
    POSITION_REQUEST("pending pulls and commits", 1024),
    HALF_GROUP("groups of half messages", 384),
    /** Members differ widely in size, so they are counted in KiB. */
    GROUP_MEMBER_KIB("members of consumer groups", 1024),
    /** Work for a branch of a distributed transaction, which may outlive the branch. */
    BRANCH_WORK("open transactions", 512);

    final String plural;
    final int sizeBytes;

    OpenObject(String plural, int sizeBytes) {
        this.plural = plural;
        this.sizeBytes = sizeBytes;
    }
}
