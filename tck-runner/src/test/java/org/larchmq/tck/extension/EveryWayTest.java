package org.larchmq.tck.extension;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outcome;
import org.larchmq.jms.extension.Schedule;
import org.larchmq.jms.extension.Tags;
import org.larchmq.tck.conformance.AgainstBroker;
import org.springframework.jms.listener.SessionAwareMessageListener;

/** Each extension does the same in each {@link Way}: what is sent, and what a listener finds and may do. */
@Tag("slow")
class EveryWayTest extends AgainstBroker {
    private static final Instant NEXT_YEAR = Instant.now().plus(Duration.ofDays(365));

    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private ConnectionFactory factory;
    private JMSContext context;
    private Queue queue;

    private void begin(Way way) throws JMSException {
        factory = closeLater(way.around(factory())).factory();
        context = closeLater(factory.createContext());
        queue = newQueue();
    }

    private void listen(Way way, Queue from, String selector, SessionAwareMessageListener<Message> listener)
            throws JMSException {
        closeLater(way.listen(factory, from, selector, listener));
    }

    private String nextHeard() throws InterruptedException {
        return heard.poll(SOON, TimeUnit.MILLISECONDS);
    }

    private interface Setting {
        void of(Message message) throws JMSException;
    }

    private String send(String text, Setting setting) throws JMSException {
        Message message = context.createTextMessage(text);
        setting.of(message);
        context.createProducer().send(queue, message);
        return message.getJMSMessageID();
    }

    @ParameterizedTest
    @EnumSource
    void aKeyIsInOneListenerAtATimeAndInOrder(Way way) throws Exception {
        begin(way);
        Map<String, Message> busy = new ConcurrentHashMap<>();
        listen(way, queue, null, (message, session) -> {
            String key = message.getStringProperty("JMSXGroupID");
            if (busy.put(key, message) != null) heard.add("two at once");
            Thread.yield();
            busy.remove(key);
            heard.add(text(message));
        });
        for (int i = 10; i < 40; i++) {
            String key = "k" + i % 3;
            send(key + " " + i, message -> way.order(message, key));
        }
        Map<String, String> last = new ConcurrentHashMap<>();
        for (int i = 10; i < 40; i++) {
            String text = nextHeard();
            assertThat(text).isGreaterThan(last.getOrDefault(text.substring(0, 2), ""));
            last.put(text.substring(0, 2), text);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aListenerIsCalledForItsTagsOnly(Way way) throws Exception {
        begin(way);
        listen(way, queue, Tags.anyOf("paid", "sent"), (message, session) -> heard.add(text(message)));
        for (String tag : List.of("new", "paid")) send(tag, message -> way.tag(message, tag));
        assertThat(nextHeard()).isEqualTo("paid");
        assertThat(heard).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aDelayedMessageComesInTimeOrIsCancelled(Way way) throws Exception {
        begin(way);
        Instant due = Instant.now().plusMillis(200);
        listen(
                way,
                queue,
                null,
                (message, session) -> heard.add(text(message) + Instant.now().isBefore(due)));
        send("early: ", message -> way.delay(message, due));
        String cancelled = send("cancelled", message -> way.delay(message, NEXT_YEAR));
        Schedule schedule = LarchExtensions.of(context).schedule();
        assertThat(schedule.cancel(cancelled)).isEqualTo(Schedule.Answer.CANCELLED);
        assertThat(nextHeard()).isEqualTo("early: false");
    }

    @ParameterizedTest
    @EnumSource
    void aListenersBatchIsPartOfItsTransaction(Way way) throws Exception {
        begin(way);
        Queue out = newQueue();
        listen(way, queue, null, (message, session) -> {
            String attempt = message.getStringProperty("JMSXDeliveryCount");
            LarchExtensions.of(session)
                    .send(out, List.of(session.createTextMessage("a" + attempt), session.createTextMessage("b")));
            if (attempt.equals("1")) throw new IllegalStateException("thrown by the test");
        });
        send("order", message -> {});
        assertHolds(out, "a2", "b");
    }

    @ParameterizedTest
    @EnumSource
    void aListenersHalfMessageIsDecidedByItsLocalTransaction(Way way) throws Exception {
        begin(way);
        Queue out = newQueue();
        listen(way, queue, null, (message, session) -> {
            Outcome outcome = LarchExtensions.of(session)
                    .transactional("shop", new ByText())
                    .send(out, session.createTextMessage(text(message)), text(message));
            heard.add(outcome.state().name());
        });
        send("ROLLBACK", message -> {});
        assertThat(nextHeard()).isEqualTo("ROLLED_BACK");
        send("COMMIT", message -> {});
        assertThat(nextHeard()).isEqualTo("COMMITTED");
        assertHolds(out, "COMMIT");
    }

    private static final class ByText implements LocalTransactionListener {
        @Override
        public Decision execute(HalfMessage half, Object text) {
            return Decision.valueOf((String) text);
        }

        @Override
        public Decision check(HalfMessage half) {
            return Decision.UNKNOWN;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aListenerSaysWhatBecomesOfAMessageThatFails(Way way) throws Exception {
        begin(way);
        listen(way, queue, null, (message, session) -> {
            heard.add(text(message) + " " + message.getStringProperty("JMSXDeliveryCount"));
            if (message.getIntProperty("JMSXDeliveryCount") > 1) return;
            if (text(message).equals("later")) {
                LarchMessages.onReturn(message).retryAfter(Duration.ofMillis(300));
            } else {
                LarchMessages.onReturn(message).deadLetter("malformed").cause(new IllegalArgumentException("line 7"));
            }
            throw new IllegalStateException("thrown by the test");
        });
        send("later", message -> {});
        assertThat(nextHeard()).isEqualTo("later 1");
        Instant failed = Instant.now();
        assertThat(nextHeard()).isEqualTo("later 2");
        assertThat(Duration.between(failed, Instant.now())).isGreaterThan(Duration.ofMillis(200));
        send("bad", message -> {});
        assertThat(nextHeard()).isEqualTo("bad 1");
        Message dead = deadLetter();
        assertThat(text(dead)).isEqualTo("bad");
        assertThat(dead.getStringProperty("JMS_LARCH_DEAD_LETTER_REASON")).isEqualTo("malformed");
        assertThat(dead.getStringProperty("JMS_LARCH_DEAD_LETTER_CAUSE")).endsWith("line 7");
        assertThat(heard).isEmpty();
    }

    private Message deadLetter() throws JMSException {
        try (Session session = connection().createSession();
                MessageConsumer consumer = session.createConsumer(session.createQueue("DLQ"))) {
            return consumer.receive(SOON);
        }
    }
}
