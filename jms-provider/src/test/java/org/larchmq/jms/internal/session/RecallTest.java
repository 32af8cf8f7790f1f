package org.larchmq.jms.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.FrameType;

/** The broker asks for messages that lie idle while the application gives others back. */
@Timeout(60)
class RecallTest {
    @Test
    void nothingNewIsWantedBeforeWhatWasSeenIsBack() throws Exception {
        try (FakeBroker broker =
                        new FakeBroker().leavesUnanswered(FrameType.DRAIN).start();
                LarchConnection connection = LarchConnection.open(LarchUri.parse(broker.uri("")))) {
            Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
            MessageConsumer consumer = session.createConsumer(session.createQueue("q"));
            connection.start();
            broker.expect(FrameType.CREDIT);
            broker.deliver(1, 1, 1, Encoded.text("a"));
            assertThat(consumer.receive(10_000)).isNotNull();

            CompletableFuture<Void> rollback = CompletableFuture.runAsync(() -> rollback(session));
            FakeBroker.Frame takesCreditBack = broker.expect(FrameType.DRAIN);
            broker.send(out -> {
                int mark = FrameType.RECALL.begin(out);
                out.putInt(1);
                FrameType.end(out, mark);
            });
            broker.expect(FrameType.RETURN);
            broker.reply(takesCreditBack, ErrorCode.OK, "");
            assertThat(broker.cameBefore(FrameType.CREDIT, FrameType.RETURN)).isFalse();
            broker.expect(FrameType.CREDIT);
            rollback.get(10, TimeUnit.SECONDS);
        }
    }

    @Test
    void whatStaysAfterARollbackLeavesTheRestOfTheBytesAsCredit() throws Exception {
        try (FakeBroker broker = new FakeBroker().start();
                LarchConnection connection = LarchConnection.open(LarchUri.parse(broker.uri("")))) {
            Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
            MessageConsumer consumer = session.createConsumer(session.createQueue("q"));
            connection.start();
            ByteBuffer first = broker.expect(FrameType.CREDIT).bytes();
            int prefetch = first.getInt(first.limit() - 8);
            int prefetchBytes = first.getInt(first.limit() - 4);
            broker.deliver(1, 1, 1, Encoded.keyed("a", "seen"));
            assertThat(consumer.receive(10_000)).isNotNull();
            byte[] other = Encoded.keyed("b", "stays");
            broker.deliver(1, 2, 1, Collections.nCopies(prefetch, other).toArray(byte[][]::new));

            session.rollback();
            broker.expect(FrameType.DRAIN);
            ByteBuffer renewed = broker.expect(FrameType.CREDIT).bytes();
            assertThat(renewed.getInt(renewed.limit() - 8)).isZero();
            assertThat(renewed.getInt(renewed.limit() - 4)).isEqualTo(prefetchBytes - prefetch * other.length);
        }
    }

    private static void rollback(Session session) {
        try {
            session.rollback();
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }
}
