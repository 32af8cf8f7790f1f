package org.larchmq.protocol.amqp;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.protocol.edge.Refusals;
import org.slf4j.LoggerFactory;

/** A message that is released again and again is paced, and released prefetch keeps its place. */
class ReleasedMessagesTest extends AmqpBroker {
    private void fill(int count) {
        JMSContext context = larch("");
        for (int i = 0; i < count; i++) context.createProducer().send(context.createQueue(name), "body" + i);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1000})
    void aListenerThatThrowsGetsTheOtherMessagesAndThenItsOwnAgain(int prefetch) throws Exception {
        fill(4);
        AtomicInteger failures = new AtomicInteger();
        AtomicInteger failuresBeforeTheLast = new AtomicInteger();
        CountDownLatch handled = new CountDownLatch(4);
        JMSContext context = qpid("?jms.prefetchPolicy.all=" + prefetch, JMSContext.AUTO_ACKNOWLEDGE);
        context.createConsumer(context.createQueue(name)).setMessageListener(message -> {
            try {
                String body = message.getBody(String.class);
                // more often than redelivery.maxDeliveries, and until the others have passed
                if (body.equals("body0") && (failures.incrementAndGet() < 5 || handled.getCount() > 1))
                    throw new IllegalStateException("poison");
                if (body.equals("body3")) failuresBeforeTheLast.set(failures.get());
                if (message.getIntProperty("JMSXDeliveryCount") == 1) handled.countDown();
            } catch (JMSException e) {
                throw new AssertionError(e);
            }
        });

        assertThat(handled.await(SOON, MILLISECONDS)).isTrue();
        assertThat(failuresBeforeTheLast.get()).isLessThan(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 1000})
    void rollbacksThatReleaseThePrefetchKeepTheOrder(int prefetch) {
        fill(12);
        JMSContext context = qpid("?jms.prefetchPolicy.all=" + prefetch, JMSContext.SESSION_TRANSACTED);
        JMSConsumer consumer = context.createConsumer(context.createQueue(name));
        for (int i = 0; i < 12; i++) {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("body" + i);
                if (attempt == 0) context.rollback();
                else context.commit();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {JMSContext.AUTO_ACKNOWLEDGE, JMSContext.CLIENT_ACKNOWLEDGE, JMSContext.SESSION_TRANSACTED})
    void consumersThatReceiveOneMessageAndCloseKeepTheOrder(int mode) {
        fill(12);
        JMSContext context = qpid("?jms.prefetchPolicy.all=6", mode);
        for (int i = 0; i < 12; i++) {
            try (JMSConsumer consumer = context.createConsumer(context.createQueue(name))) {
                assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("body" + i);
            }
            if (mode == JMSContext.SESSION_TRANSACTED) context.commit();
            else context.acknowledge();
        }
    }

    private static char numberOf(RawClient client) {
        String payload = new String(client.payload, StandardCharsets.ISO_8859_1);
        return payload.charAt(payload.length() - 1);
    }

    @Test
    void aLinkThatStopsAndReleasesItsPrefetchGetsItAgainInOrder() throws IOException {
        fill(6);
        RawClient client = closeLater(new RawClient(port()).open());
        client.send(RawClient.receiver(0, name));
        for (int round = 0; round < 6; round++) {
            client.send(client.flow(0, 3 * round, 3));
            List<Transfer> prefetched = new ArrayList<>();
            for (char expected : "012".toCharArray()) {
                prefetched.add(client.expect(Transfer.class));
                assertThat(numberOf(client)).isEqualTo(expected);
            }
            client.send(client.flow(0, 3 * round + 3, 0).setDrain(true));
            for (Transfer each : prefetched)
                client.send(RawClient.outcome(each.getDeliveryId(), Released.getInstance()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBatchThatEachNewLinkReleasesLetsTheNextMessagesPass(boolean stopsFirst) throws IOException {
        fill(4);
        RawClient client = closeLater(new RawClient(port()).open());
        int links = 0;
        do {
            links++;
            client.send(RawClient.receiver(0, name));
            client.send(client.flow(0, 0, 2));
            List<Transfer> batch = List.of(client.expect(Transfer.class), client.expect(Transfer.class));
            if (numberOf(client) == '3') break;
            if (stopsFirst) client.send(client.flow(0, 2, 0).setDrain(true));
            for (Transfer each : batch) client.send(RawClient.outcome(each.getDeliveryId(), Released.getInstance()));
            client.send(new Detach().setHandle(0).setClosed(true));
            client.expect(Detach.class);
        } while (links < 20);

        assertThat(links).isBetween(4, 19);
    }

    @Test
    void annotationsOfAModifiedOutcomeAreReportedAsNotApplied() throws IOException {
        fill(1);
        Logger logger = (Logger) LoggerFactory.getLogger(Refusals.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        closeLater(() -> {
            logger.detachAppender(log);
            logger.setLevel(null);
        });
        RawClient client = closeLater(new RawClient(port()).open());
        client.send(RawClient.receiver(0, name));
        client.send(client.flow(0, 0, 2));
        var outcome = new Modified().setDeliveryFailed(true);
        outcome.setMessageAnnotations(Map.of(Symbol.valueOf("x-opt-reason"), "busy"));
        client.send(RawClient.outcome(client.expect(Transfer.class).getDeliveryId(), outcome));

        client.expect(Transfer.class);
        assertThat(new String(client.payload, StandardCharsets.ISO_8859_1)).doesNotContain("x-opt-reason");
        assertThat(log.list).singleElement().asString().contains("LMQ213", "not applied", "send a changed copy");
    }

    @Test
    void aMessageThatIsPulledWithDrainAndModifiedWithoutFailureLetsTheNextOnePass() throws IOException {
        fill(2);
        RawClient client = closeLater(new RawClient(port()).open());
        client.send(RawClient.receiver(0, name));
        int pulls = 0;
        do {
            client.send(client.flow(0, pulls++, 1).setDrain(true));
            client.send(RawClient.outcome(client.expect(Transfer.class).getDeliveryId(), new Modified()));
        } while (numberOf(client) == '0' && pulls < 10);

        assertThat(pulls).isBetween(4, 9);
    }
}
