package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.amqp.RawClient.encode;
import static org.larchmq.protocol.amqp.RawClient.sender;

import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.ShardedCluster;

/** An operator deletes a destination while producers are attached to it. */
class DeletedDestinationTest extends FrameClient {
    private void delete(boolean isTopic) {
        ShardedCluster.get(administrator().submit(admin -> admin.changes().delete(isTopic, name, false)));
    }

    private void limitTo(int messages) {
        ShardedCluster.get(administrator()
                .submit(admin -> admin.changes().set("queue://" + name, "limit.messages", "" + messages)));
    }

    private void attach(String form) throws IOException {
        client.send(sender(0, form.isEmpty() ? null : form.formatted(name)));
        client.expect(Attach.class);
    }

    private void send(String body) throws IOException {
        client.send(client.transfer(0), encode(new Properties().setTo(name), new AmqpValue<>(body)));
        assertThat(result()).isInstanceOf(Accepted.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue://%s", "%s", ""})
    void nextMessageCreatesTheQueueAgain(String target) throws IOException {
        attach(target);
        send("deleted");
        delete(false);
        send("kept");

        assertThat(leftAfterClose()).containsExactly("kept");
    }

    /** This is the remedy of LMQ225. */
    @ParameterizedTest
    @ValueSource(strings = {"%s", ""})
    void bareNameReachesTheTopicOnceItsQueueIsDeleted(String target) throws IOException {
        attach(target);
        send("deleted");
        JMSConsumer subscriber = jms.createConsumer(jms.createTopic(name));
        delete(false);
        send("published");

        assertThat(subscriber.receiveBody(String.class, SOON)).isEqualTo("published");
    }

    @Test
    void bareNameReachesTheQueueThatHasReplacedItsTopic() throws IOException {
        JMSConsumer subscriber = jms.createConsumer(jms.createTopic(name));
        attach("%s");
        subscriber.close();
        delete(true);
        enqueue("first");
        send("second");

        assertThat(leftAfterClose()).containsExactly("first", "second");
    }

    @Test
    void queueIsInUseUntilItsLastProducerHasClosed() throws Exception {
        String used = name + ".used";
        String unused = name + ".unused";
        ShardedCluster.get(administrator()
                .submit(admin -> admin.changes().set("queue://" + name + ".>", "deleteUnusedAfter", "1s")));
        try (Connection connection = new JmsConnectionFactory("amqp://127.0.0.1:" + port()).createConnection()) {
            Session session = connection.createSession();
            MessageProducer remaining = session.createProducer(session.createQueue(used));
            session.createProducer(session.createQueue(used)).close();
            session.createProducer(session.createQueue(unused)).close();

            ShardedCluster.await("the unused queue is deleted", () -> !exists(unused));
            assertThat(exists(used)).isTrue();

            remaining.close();
            ShardedCluster.await("the other queue is deleted", () -> !exists(used));
        }
    }

    private static boolean exists(String queue) {
        return administrator()
                .submit(admin ->
                        CompletableFuture.completedFuture(admin.listings().destination(false, queue)))
                .handle((found, missing) -> found != null)
                .join();
    }

    @Test
    void waitingProducerContinuesAndIsLimitedAgain() throws IOException {
        limitTo(1);
        enqueue("deleted");
        attach("%s");
        delete(false);
        assertThat(client.expect(Flow.class).getLinkCredit()).isOne();
        send("kept");

        client.send(client.flow(0, 1, 0).setEcho(true));
        assertThat(client.expect(Flow.class).getLinkCredit()).isZero();
        limitTo(10);
        assertThat(client.expect(Flow.class).getLinkCredit()).isPositive();
    }
}
