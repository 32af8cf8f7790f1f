package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Message;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.FoundMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.json.Json;
import org.larchmq.server.process.AdminClient;

/** Find and trace through the command line, the HTTP API and the Java client. */
class FindOperationsTest {
    private static final int TIMEOUT_MILLIS = 20_000;

    @TempDir
    Path data;

    private static String run(AdministeredBroker broker, String line) {
        var ran = broker.larchmq(line.split(" "));
        assertThat(ran.exitCode()).as(ran.toString()).isZero();
        return ran.out() + ran.err();
    }

    private static LarchConnectionFactory factory(AdministeredBroker broker) {
        return new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port());
    }

    @Test
    @Tag("slow")
    void failedOrderIsFoundRedrivenAndTracedThroughAFollower() throws Exception {
        try (var leader = AdministeredBroker.leader(data.resolve("leader"));
                var follower = leader.follower(data.resolve("follower"));
                JMSContext context = factory(leader).createContext(JMSContext.SESSION_TRANSACTED)) {
            run(follower, "destination set queue://orders trace on");
            context.createProducer()
                    .send(
                            context.createQueue("orders"),
                            LarchMessages.keys(context.createTextMessage("2 chairs"), "order-4711"));
            context.commit();
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            Message order = consumer.receive(TIMEOUT_MILLIS);
            LarchMessages.onReturn(order).deadLetter("out of\tstock");
            context.rollback();

            assertThat(LarchExtensions.of(context).find("order-4711"))
                    .singleElement()
                    .satisfies(found -> {
                        assertThat(found.state()).isEqualTo(FoundMessage.State.DEAD);
                        assertThat(found.deadLetter().orElseThrow().reason()).isEqualTo("out of\tstock");
                    });
            assertThat(run(follower, "message find order-4711"))
                    .contains(order.getJMSMessageID(), "queue://DLQ", "4L0", "out of stock", "2 chairs");
            run(follower, "message redrive DLQ --place 4L0 --yes");
            assertThat(consumer.receive(TIMEOUT_MILLIS)).isNotNull();
            context.commit();

            assertThat(run(follower, "message find order-4711")).contains("None", "message trace");
            assertThat(run(follower, "message trace " + order.getJMSMessageID()))
                    .containsSubsequence(
                            "stored",
                            "visible",
                            "delivered",
                            "returned",
                            "dead-lettered",
                            "redriven",
                            "delivered",
                            "acknowledged")
                    .doesNotContain("2 chairs");
            assertThat(run(follower, "message trace order-1")).contains("trace on");
        }
    }

    @Test
    void idFindsTheRequestAndItsLargeReply() throws Exception {
        try (var broker = new AdministeredBroker(data).start();
                JMSContext context = factory(broker).createContext()) {
            Message request = context.createMessage();
            context.createProducer().setJMSCorrelationID("cart 17").send(context.createQueue("requests"), request);
            context.createProducer()
                    .setJMSCorrelationID(request.getJMSMessageID())
                    .send(context.createQueue("replies"), new byte[500_000]);
            LarchExtensions larch = LarchExtensions.of(context);
            assertThat(larch.find("cart 17")).extracting(FoundMessage::id).containsExactly(request.getJMSMessageID());
            assertThat(larch.find(request.getJMSMessageID()))
                    .extracting(FoundMessage::destination)
                    .containsExactly("queue://requests", "queue://replies");
            assertThat(broker.items("message find", "key", request.getJMSMessageID(), "destination", "replies"))
                    .hasSize(1);
            assertThatThrownBy(() -> larch.find("cart 17", "x")).hasMessageContaining("continuation is invalid");
            assertThatThrownBy(() -> broker.call("message find", "key", "k", "destination", "replys"))
                    .hasMessageContaining("replys");
        }
    }

    @Test
    void callersSeeOnlyWhatTheyMayBrowse() throws Exception {
        String password = UUID.randomUUID().toString();
        try (var broker = new AdministeredBroker(data).start()) {
            run(broker, "destination set queue://> trace on");
            for (String queue : List.of("orders", "salaries")) {
                run(broker, "destination create " + queue);
                run(broker, "message send " + queue + " x --properties JMS_LARCH_KEYS=k");
            }
            run(broker, "permission revoke loopback all #");
            run(broker, "role add support");
            run(broker, "permission grant support browse queue://orders");
            run(broker, "permission grant support browse topic://#");
            broker.call("user set", "user", "support", "roles", List.of("support"));
            broker.setPassword("support", password);
            broker.setPassword("guest", password);

            AdminClient support = broker.client("").logIn("support", password);
            for (var answer : List.of(
                    support.call("message find", Map.of("key", "k")),
                    support.call("message trace", Map.of("id", "k")))) {
                assertThat(Json.objects(answer.get("items")))
                        .extracting("destination")
                        .containsExactly("queue://orders");
            }
            assertThatThrownBy(() -> support.call("message find", Map.of("key", "k", "destination", "salaries")))
                    .hasMessageContaining("may not call");
            assertThatThrownBy(() ->
                            support.call("message browse", Map.of("queue", "topic://$larchmq.trace", "retained", true)))
                    .hasMessageContaining("may not call");
            try (JMSContext allowed = factory(broker).createContext("support", password);
                    JMSContext guest = factory(broker).createContext("guest", password)) {
                assertThat(LarchExtensions.of(allowed).find("k"))
                        .extracting(FoundMessage::destination)
                        .containsExactly("queue://orders");
                assertThatThrownBy(() -> LarchExtensions.of(guest).find("k"))
                        .isInstanceOf(JMSSecurityRuntimeException.class);
            }
        }
    }
}
