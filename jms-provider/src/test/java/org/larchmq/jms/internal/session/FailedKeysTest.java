package org.larchmq.jms.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.AckFrame;
import org.larchmq.wire.FrameType;

/** A listener recovers a message with a key. Here that is each one whose text ends with an exclamation mark. */
@Timeout(60)
class FailedKeysTest {
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final CountDownLatch testIsOver = new CountDownLatch(1);
    private volatile Consumer<Message> beforeRecover = message -> {};
    private volatile boolean lingers;
    private FakeBroker broker;
    private Connection connection;

    @BeforeEach
    void start() throws Exception {
        broker = new FakeBroker().start();
    }

    @AfterEach
    void stop() throws Exception {
        testIsOver.countDown();
        connection.close();
        broker.close();
    }

    private void listen(String uri, int mode) throws Exception {
        connection = LarchConnection.open(LarchUri.parse(uri));
        Session session = connection.createSession(mode);
        session.createConsumer(session.createQueue("q")).setMessageListener(message -> hear(session, message));
        connection.start();
        broker.expect(FrameType.CREDIT);
    }

    private void hear(Session session, Message message) {
        try {
            String text = message.getBody(String.class);
            if (text.endsWith("!")) {
                beforeRecover.accept(message);
                session.recover();
            }
            heard.add(text);
            if (lingers) testIsOver.await();
        } catch (JMSException | InterruptedException e) {
            heard.add(e.toString());
        }
    }

    /** The key of each message is the first letter of its text. */
    private void deliver(long firstSequence, String... texts) throws JMSException {
        byte[][] messages = new byte[texts.length][];
        for (int i = 0; i < texts.length; i++) messages[i] = Encoded.keyed(texts[i].substring(0, 1), texts[i]);
        broker.deliver(1, firstSequence, 1, messages);
    }

    private void expectHeard(String... texts) throws InterruptedException {
        for (String text : texts) {
            assertThat(heard.poll(10, TimeUnit.SECONDS)).isEqualTo(text);
        }
    }

    /** The next RETURN, which names one failed delivery and asks for an answer. */
    private FakeBroker.Frame expectReturnOf(long sequence) throws InterruptedException {
        FakeBroker.Frame frame = broker.expect(FrameType.RETURN);
        ByteReader body = frame.body();
        assertThat(body.getInt()).as("requestId").isNotZero();
        assertThat(body.getUnsignedByte()).isEqualTo(AckFrame.SEEN | AckFrame.WITH_FOLLOWERS);
        assertThat(body.getUnsignedShort()).as("groups").isEqualTo(1);
        body.skip(Integer.BYTES + Long.BYTES);
        assertThat(body.getInt()).as("ranges").isEqualTo(1);
        assertThat(body.getLong()).isEqualTo(sequence);
        assertThat(body.getInt()).as("count").isEqualTo(1);
        return frame;
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.DUPS_OK_ACKNOWLEDGE})
    void onlyFollowersAreDroppedAndOnlyUntilTheAnswer(int mode) throws Exception {
        broker.leavesUnanswered(FrameType.DRAIN);
        listen(broker.uri(""), mode);
        deliver(1, "a1!", "b1", "a2");
        FakeBroker.Frame returned = expectReturnOf(1);
        deliver(4, "a3", "b2");
        expectHeard("a1!", "b1", "b2");

        broker.reply(returned, ErrorCode.OK, "");
        deliver(6, "a1", "a2", "a3");
        expectHeard("a1", "a2", "a3");
    }

    @Test
    void aFollowerIsDroppedWhoseTurnComesAfterTheAnswer() throws Exception {
        listen(broker.uri(""), Session.AUTO_ACKNOWLEDGE);
        deliver(1, "a1!");
        FakeBroker.Frame returned = expectReturnOf(1);
        connection.stop();
        deliver(2, "a2");
        broker.reply(returned, ErrorCode.OK, "");
        deliver(3, "a1", "a2");
        Session other = connection.createSession();
        other.createConsumer(other.createQueue("other")); // its answer is read after all of that

        connection.start();
        deliver(5, "b1"); // wakes the thread that reads, since this broker does not answer a PING
        expectHeard("a1!", "a1", "a2", "b1");
    }

    @Test
    void aRecallGivesBackWhatTheBrokerStillHolds() throws Exception {
        lingers = true;
        listen(broker.uri(""), Session.AUTO_ACKNOWLEDGE);
        deliver(1, "a1!", "b1", "a2", "a3");
        expectReturnOf(1);
        broker.send(out -> {
            int mark = FrameType.RECALL.begin(out);
            out.putInt(1);
            FrameType.end(out, mark);
        });

        ByteReader body = broker.expect(FrameType.RETURN).body();
        body.skip(Integer.BYTES + 1 + Short.BYTES + Integer.BYTES + Long.BYTES + Integer.BYTES);
        assertThat(body.getLong()).as("the first delivery that goes back").isEqualTo(2);
    }

    @Test
    void eachAnswerEndsOnlyTheKeysOfItsOwnReturn() throws Exception {
        listen(broker.uri(""), Session.AUTO_ACKNOWLEDGE);
        deliver(1, "a1!");
        FakeBroker.Frame ofA = expectReturnOf(1);
        deliver(2, "b1!");
        FakeBroker.Frame ofB = expectReturnOf(2);

        broker.reply(ofA, ErrorCode.OK, "");
        deliver(3, "b2", "a1");
        broker.reply(ofB, ErrorCode.OK, "");
        deliver(5, "b1", "b2");
        expectHeard("a1!", "b1!", "a1", "b1", "b2");
    }

    @Test
    void aKeyCanFailAgain() throws Exception {
        listen(broker.uri(""), Session.AUTO_ACKNOWLEDGE);
        deliver(1, "a1!", "a2");
        broker.reply(expectReturnOf(1), ErrorCode.OK, "");
        deliver(3, "a1!", "a2");
        broker.reply(expectReturnOf(3), ErrorCode.OK, "");
        deliver(5, "a1", "a2");
        expectHeard("a1!", "a1!", "a1", "a2");
    }

    @Test
    void earlierMessagesAreAcknowledgedBeforeTheReturn() throws Exception {
        listen(broker.uri(""), Session.AUTO_ACKNOWLEDGE);
        deliver(1, "a1", "a2!");
        assertThat(broker.cameBefore(FrameType.ACK, FrameType.RETURN)).isTrue();
    }

    @Test
    void theReturnLeavesWhileTheListenerTakesItsTime() throws Exception {
        lingers = true;
        listen(broker.uri(""), Session.AUTO_ACKNOWLEDGE);
        deliver(1, "a1!");
        expectReturnOf(1);
    }

    @Test
    void droppedFollowersEarnCredit() throws Exception {
        listen(broker.uri("&prefetch=4"), Session.AUTO_ACKNOWLEDGE);
        deliver(1, "a1!");
        expectReturnOf(1);
        deliver(2, "a2", "a3", "a4");

        ByteReader credit = broker.expect(FrameType.CREDIT).body();
        credit.getInt();
        assertThat(credit.getInt()).isEqualTo(4);
    }

    @Test
    void aLostConnectionLeavesNoKeyWaitingForItsAnswer() throws Exception {
        listen(broker.failoverUri(""), Session.AUTO_ACKNOWLEDGE);
        deliver(1, "a1!", "a2");
        expectReturnOf(1);
        broker.dropConnection();
        broker.expect(FrameType.CREDIT);

        deliver(1, "a1", "a2");
        expectHeard("a1!", "a1", "a2");
    }

    @Test
    void withoutAKeyTheCreditIsTakenBackFirst() throws Exception {
        listen(broker.uri(""), Session.AUTO_ACKNOWLEDGE);
        broker.deliver(1, 1, 1, Encoded.text("a1!"));
        assertThat(broker.cameBefore(FrameType.DRAIN, FrameType.RETURN)).isTrue();
    }

    @Test
    void whatTheApplicationSaysAboutTheReturnReachesTheBroker() throws Exception {
        beforeRecover = message -> LarchMessages.onReturn(message).retryAfter(Duration.ofSeconds(5));
        listen(broker.uri(""), Session.AUTO_ACKNOWLEDGE);
        deliver(1, "a1!");
        assertThat(broker.cameBefore(FrameType.RETURN_SAYING, FrameType.RETURN)).isTrue();
    }
}
