package org.larchmq.jms.internal.receive;

import org.larchmq.jms.internal.link.Binding;

/** What the classes of this room share for one session and shard. Each part says what guards it. */
record InboxState(
        Binding binding,
        InboxLock lock,
        Gate gate,
        Consumers consumers,
        ReadyConsumers ready,
        Acknowledger acknowledger,
        IdleListeners idleListeners,
        Announcements announcements,
        MessageCheck check) {
    /** Whether the consumer has a message that the application may get now. */
    boolean mayHandOver(ConsumerInbox consumer) {
        return gate.isOpen() && consumer.hasMessages() && acknowledger.mayHandOver(consumer);
    }

    /** Whether the broker has taken the credit back, so that it must be granted again. Notes that for the next flush. */
    boolean wantsCredit(ConsumerInbox consumer) {
        if (!consumer.credit().isRecalled() || consumer.hasMessages()) return false;
        acknowledger.consumption().wantCredit(consumer);
        return true;
    }
}
