package org.larchmq.tck.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.Tags;
import org.larchmq.tck.conformance.AgainstBroker;

/**
 * Messages that ask for several extensions at once get all of them, whatever transaction they are sent and received in. Two
 * messages, {@code one} and {@code two}, ask for every extension of the combination; {@code other} has another tag.
 */
@Tag("slow")
class CombinationsTest extends AgainstBroker {
    private static final long DELAY_MILLIS = 300;
    private static final LocalTransactionListener NEVER_ASKED = new LocalTransactionListener() {
        @Override
        public Decision execute(HalfMessage half, Object argument) {
            return Decision.UNKNOWN;
        }

        @Override
        public Decision check(HalfMessage half) {
            return Decision.UNKNOWN;
        }
    };

    enum Asked {
        ORDERED,
        DELAYED,
        TAGGED,
        TRANSACTIONAL
    }

    /** Every pair, and all of them; each in every kind of transaction. */
    static Stream<Arguments> combinations() {
        List<Arguments> all = new ArrayList<>();
        for (Work.Kind kind : Work.Kind.values()) {
            for (Asked first : Asked.values()) {
                for (Asked second : EnumSet.range(first, Asked.TRANSACTIONAL)) {
                    if (first != second) all.add(arguments(EnumSet.of(first, second), kind));
                }
            }
            all.add(arguments(EnumSet.allOf(Asked.class), kind));
        }
        return all.stream();
    }

    /** Opens one more consumer of the queue or subscription under test. */
    private interface Source {
        MessageConsumer openIn(Session session) throws JMSException;
    }

    /** Fails when a message has reached the destination. */
    private interface Watch {
        void assertNothingCame() throws JMSException;
    }

    private Instant due;

    private Work begin(Work.Kind kind) throws JMSException {
        return closeLater(kind.begin(uri()));
    }

    @ParameterizedTest(name = "{0} in {1}")
    @MethodSource("combinations")
    void everyExtensionOfAMessageHolds(Set<Asked> asked, Work.Kind kind) throws JMSException {
        Queue queue = newQueue();
        due = Instant.now().plusMillis(DELAY_MILLIS);
        send(asked, begin(kind), queue, () -> assertHolds(queue));
        receiveAll(asked, begin(kind), session -> session.createConsumer(queue, selector(asked)));
        if (asked.contains(Asked.TAGGED)) assertHolds(queue, "other");
        else assertHolds(queue);
    }

    @ParameterizedTest(name = "{0} in {1}")
    @MethodSource("combinations")
    void everyExtensionHoldsForASharedDurableSubscription(Set<Asked> asked, Work.Kind kind) throws JMSException {
        Topic topic = newTopic();
        String name = newName();
        Source subscription = session -> session.createSharedDurableConsumer(topic, name, selector(asked));
        subscription.openIn(session()).close();
        MessageConsumer witness = session().createSharedDurableConsumer(topic, newName());
        due = Instant.now().plusMillis(DELAY_MILLIS);
        send(asked, begin(kind), topic, () -> assertHasNone(witness));
        receiveAll(asked, begin(kind), subscription);
        for (String text : texts(asked)) receive(asked, witness, text);
        assertHasNone(witness);
    }

    // ---- receiving

    private static String selector(Set<Asked> asked) {
        return asked.contains(Asked.TAGGED) ? Tags.anyOf("paid") : null;
    }

    private void receiveAll(Set<Asked> asked, Work work, Source source) throws JMSException {
        MessageConsumer consumer = source.openIn(work.session());
        receive(asked, consumer, "one");
        if (asked.contains(Asked.ORDERED)) assertNobodyElseGetsAny(source);
        work.rollback();
        receive(asked, consumer, "one");
        work.commit(receive(asked, consumer, "two"));
        assertHasNone(consumer);
        consumer.close();
    }

    private static void assertHasNone(MessageConsumer consumer) throws JMSException {
        assertThat(text(consumer.receiveNoWait())).as("a surplus message").isNull();
    }

    private Message receive(Set<Asked> asked, MessageConsumer consumer, String text) throws JMSException {
        Message message = consumer.receive(SOON);
        assertThat(text(message)).isEqualTo(text);
        if (asked.contains(Asked.DELAYED)) assertThat(Instant.now()).isAfterOrEqualTo(due);
        return message;
    }

    private void assertNobodyElseGetsAny(Source source) throws JMSException {
        try (Session session = connect().createSession();
                MessageConsumer rival = source.openIn(session)) {
            assertThat(text(rival.receiveNoWait()))
                    .as("while somebody has its key")
                    .isNull();
        }
    }

    // ---- sending

    private static String[] texts(Set<Asked> asked) {
        return asked.contains(Asked.TAGGED) ? new String[] {"one", "other", "two"} : new String[] {"one", "two"};
    }

    /** First something that is taken back, then what counts. */
    private void send(Set<Asked> asked, Work work, Destination to, Watch watch) throws JMSException {
        if (asked.contains(Asked.TRANSACTIONAL)) {
            sendHalves(asked, work, to, watch);
            return;
        }
        if (work.isTransacted()) {
            sendNow(asked, work.session(), to, "never");
            work.rollback();
        }
        sendNow(asked, work.session(), to, texts(asked));
        if (work.isTransacted()) watch.assertNothingCame();
        work.commit(null);
    }

    private void sendNow(Set<Asked> asked, Session session, Destination to, String... texts) throws JMSException {
        try (MessageProducer producer = session.createProducer(to)) {
            for (String text : texts) producer.send(message(asked, session, text));
        }
    }

    /** Half messages are decided by themselves, whatever becomes of the session's own transaction. */
    private void sendHalves(Set<Asked> asked, Work work, Destination to, Watch watch) throws JMSException {
        HalfMessage never = prepare(asked, work.session(), to, "never");
        HalfMessage half = prepare(asked, work.session(), to, texts(asked));
        work.rollback();
        watch.assertNothingCame();
        assertThat(never.rollback().isCommitted()).isFalse();
        assertThat(half.commit().isCommitted()).isTrue();
    }

    private HalfMessage prepare(Set<Asked> asked, Session session, Destination to, String... texts)
            throws JMSException {
        List<Outgoing> messages = new ArrayList<>();
        for (String text : texts) messages.add(new Outgoing(to, message(asked, session, text)));
        return LarchExtensions.of(session).transactional("shop", NEVER_ASKED).prepare(messages);
    }

    private Message message(Set<Asked> asked, Session session, String text) throws JMSException {
        Message message = session.createTextMessage(text);
        if (asked.contains(Asked.ORDERED)) LarchMessages.ordered(message, "order 1");
        if (asked.contains(Asked.DELAYED)) LarchMessages.deliverAt(message, due);
        if (asked.contains(Asked.TAGGED)) LarchMessages.tagged(message, text.equals("other") ? "new" : "paid");
        return message;
    }
}
