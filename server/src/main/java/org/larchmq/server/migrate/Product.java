package org.larchmq.server.migrate;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The brokers whose configuration can be translated. */
@NullMarked
enum Product {
    ARTEMIS("org.apache.activemq.artemis.jndi.ActiveMQInitialContextFactory", "DLQ"),
    CLASSIC("org.apache.activemq.jndi.ActiveMQInitialContextFactory", "ActiveMQ.DLQ");

    final String contextFactory;
    final String deadLetterQueue;

    Product(String contextFactory, String deadLetterQueue) {
        this.contextFactory = contextFactory;
        this.deadLetterQueue = deadLetterQueue;
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
