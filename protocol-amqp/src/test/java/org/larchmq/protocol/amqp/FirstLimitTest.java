package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.ShardedCluster;

/** Needs a broker of its own, on which no limit has ever been set. */
class FirstLimitTest extends AmqpBroker {
    @Test
    void anAnonymousLinkThatIsOlderThanTheLimitCancelsATimerAtAFullQueue() {
        JMSContext qpid = qpid("?jms.sendTimeout=" + SOON, JMSContext.AUTO_ACKNOWLEDGE);
        qpid.createProducer().send(qpid.createQueue("other"), "opens the link");
        JMSContext larch = larch("");
        Queue queue = larch.createQueue(name);
        larch.createProducer().send(queue, "first").send(queue, "second");
        larch.createProducer()
                .setProperty("JMS_LARCH_TIMER", "key")
                .setDeliveryDelay(3_600_000)
                .send(queue, "timer");
        ShardedCluster.get(
                administrator().submit(admin -> admin.changes().set("queue://" + name, "limit.messages", "1")));

        qpid.createProducer()
                .setProperty("JMS_LARCH_CANCEL_TIMER", "key")
                .send(qpid.createQueue(name), qpid.createMessage());

        long timers = ShardedCluster.get(administrator()
                .submit(admin -> CompletableFuture.completedFuture(
                        admin.listings().destination(false, name).delayed())));
        assertThat(timers).isZero();
    }
}
