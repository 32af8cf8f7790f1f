package org.larchmq.jms.internal.receive;

import org.larchmq.jms.internal.link.Binding;

/** What the classes of this room share for one session. Each part says what guards it. */
record InboxState(
        Binding binding,
        InboxLock lock,
        Gate gate,
        Consumers consumers,
        ReadyConsumers ready,
        Acknowledger acknowledger,
        IdleListeners idleListeners) {}
