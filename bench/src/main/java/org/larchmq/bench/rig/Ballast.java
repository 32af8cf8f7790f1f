package org.larchmq.bench.rig;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import org.larchmq.bench.support.Jndi;

/** Large messages that make the log of a cluster grow, and that no history knows of. */
record Ballast(Rig rig, ClusterProcesses cluster) {
    private static final int MESSAGE_BYTES = 128 << 10, RECEIVE_MILLIS = 500;

    void send(long bytes) {
        try (JMSContext context = connect()) {
            Queue queue = context.createQueue("ballast");
            byte[] body = new byte[MESSAGE_BYTES];
            rig.random.nextBytes(body);
            for (long sent = 0; sent < bytes; sent += MESSAGE_BYTES)
                context.createProducer().send(queue, body);
        }
    }

    void take() {
        try (JMSContext context = connect()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("ballast"));
            while (consumer.receive(RECEIVE_MILLIS) != null) {}
        }
    }

    private JMSContext connect() {
        return Jndi.connectionFactory(rig.jndiFactory, cluster.url(), "ConnectionFactory")
                .createContext();
    }
}
