package org.larchmq.wire;

import org.jspecify.annotations.NullMarked;

/**
 * The former name of the destination kinds, which serialized destinations of that time contain.
 *
 * @deprecated use {@link org.larchmq.message.DestinationKind}
 */
@Deprecated
@NullMarked
public enum DestinationKind {
    QUEUE,
    TOPIC,
    TEMPORARY_QUEUE,
    TEMPORARY_TOPIC;

    public static DestinationKind of(int number) {
        return valueOf(org.larchmq.message.DestinationKind.of(number).name());
    }

    public byte number() {
        return current().number();
    }

    public boolean isTopic() {
        return current().isTopic();
    }

    public boolean isTemporary() {
        return current().isTemporary();
    }

    private org.larchmq.message.DestinationKind current() {
        return org.larchmq.message.DestinationKind.valueOf(name());
    }
}
