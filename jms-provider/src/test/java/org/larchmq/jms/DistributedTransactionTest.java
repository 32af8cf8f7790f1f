package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TransactionInProgressException;
import jakarta.jms.TransactionInProgressRuntimeException;
import jakarta.jms.XAJMSContext;
import jakarta.jms.XASession;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.larchmq.jms.extension.LarchExtensions;

/** XA against the real broker (specification 6.2.8, and the XAResource's Javadoc). */
class DistributedTransactionTest extends XaFixture {
    @Test
    void aBranchThatIsPreparedAndCommittedHappensAtOnce() throws Exception {
        XASession session = connect().createXASession();
        send(session, "in", "a", "b"); // outside of a branch: at once
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
        resource.start(xid, XAResource.TMNOFLAGS);
        assertThat(receive(consumer, 5000)).isEqualTo("a");
        send(session, "out", "c");
        resource.end(xid, XAResource.TMSUCCESS);
        assertThat(resource.prepare(xid)).isEqualTo(XAResource.XA_OK);
        assertThat(drain("out")).isEmpty();
        assertThat(resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
                .hasSize(1);
        resource.commit(xid, false);
        assertThat(drain("out")).containsExactly("c");
        assertThat(resource.recover(XAResource.TMSTARTRSCAN)).isEmpty();
        assertThat(resource.recover(XAResource.TMENDRSCAN)).isEmpty();
        session.close();
        assertThat(drain("in")).containsExactly("b");
        fails(XAException.XAER_NOTA, () -> resource.commit(xid, false));
    }

    @Test
    void aRolledBackBranchIsRedeliveredInOrderToItsOwnSession() throws Exception {
        XASession session = connect().createXASession();
        send(session, "in", "a", "b", "c", "d");
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
        resource.start(xid, XAResource.TMNOFLAGS);
        assertThat(receive(consumer, 5000)).isEqualTo("a");
        assertThat(receive(consumer, 5000)).isEqualTo("b");
        send(session, "out", "x");
        resource.end(xid, XAResource.TMSUCCESS);
        resource.rollback(xid);
        assertThat(receive(consumer, 5000)).isEqualTo("a!");
        assertThat(receive(consumer, 5000)).isEqualTo("b!");
        assertThat(receive(consumer, 5000)).isEqualTo("c");
        assertThat(drain("out")).isEmpty();
    }

    @Test
    void aBatchIsPartOfItsBranchAndTakesEffectAtOnceOutsideOfOne() throws Exception {
        XASession session = connect().createXASession();
        Queue out = session.createQueue("out");
        LarchExtensions extensions = LarchExtensions.of(session);
        extensions.send(out, List.of(session.createTextMessage("a"), session.createTextMessage("b")));
        assertThat(drain("out")).containsExactly("a", "b");
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        extensions.send(out, List.of(session.createTextMessage("c"), session.createTextMessage("d")));
        resource.end(xid, XAResource.TMSUCCESS);
        assertThat(resource.prepare(xid)).isEqualTo(XAResource.XA_OK);
        assertThat(drain("out")).isEmpty();
        resource.commit(xid, false);
        extensions.send(out, List.of(session.createTextMessage("e")));
        assertThat(drain("out")).containsExactly("c", "d", "e");
    }

    @Test
    void onePhaseIsEnoughForOneResource() throws Exception {
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        send(session, "out", "a");
        resource.end(xid, XAResource.TMSUCCESS);
        fails(XAException.XAER_PROTO, () -> resource.commit(xid, false));
        resource.commit(xid, true);
        assertThat(drain("out")).containsExactly("a");
    }

    @Test
    void aBranchWithoutWorkIsReadOnly() throws Exception {
        XAResource resource = connect().createXASession().getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        resource.end(xid, XAResource.TMSUCCESS);
        assertThat(resource.prepare(xid)).isEqualTo(XAResource.XA_RDONLY);
        fails(XAException.XAER_NOTA, () -> resource.commit(xid, false));
    }

    @Test
    void failedWorkCanOnlyBeRolledBack() throws Exception {
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        send(session, "out", "a");
        resource.end(xid, XAResource.TMFAIL);
        resource.rollback(xid);
        Xid other = newXid();
        resource.start(other, XAResource.TMNOFLAGS);
        send(session, "out", "b");
        resource.end(other, XAResource.TMFAIL);
        fails(XAException.XA_RBROLLBACK, () -> resource.prepare(other));
        assertThat(drain("out")).isEmpty();
    }

    @Test
    void aLargeBranchIsStagedWhileItGrows() throws Exception {
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        MessageProducer producer = session.createProducer(session.createQueue("large"));
        String text = "x".repeat(100_000);
        for (int i = 0; i < 30; i++) producer.send(session.createTextMessage(text + i));
        resource.end(xid, XAResource.TMSUCCESS);
        resource.prepare(xid);
        restartBroker();
        resource.commit(xid, false);
        assertThat(drain("large")).hasSize(30).first().isEqualTo(text + 0);
    }

    private static byte[] largeBody() {
        byte[] body = new byte[3_000_000];
        new Random(1).nextBytes(body);
        return body;
    }

    @Test
    void aLargeMessageIsSentAndConsumedInABranchAlsoAcrossARestart() throws Exception {
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        Queue out = session.createQueue("out");
        Xid sending = newXid();
        resource.start(sending, XAResource.TMNOFLAGS);
        BytesMessage large = session.createBytesMessage();
        large.writeBytes(largeBody());
        session.createProducer(out).send(large);
        send(session, "out", "small");
        resource.end(sending, XAResource.TMSUCCESS);
        assertThat(resource.prepare(sending)).isEqualTo(XAResource.XA_OK);
        restartBroker();
        assertThat(resource.recover(XAResource.TMSTARTRSCAN)).hasSize(1);
        resource.commit(sending, false);

        XASession consuming = connect().createXASession();
        XAResource second = consuming.getXAResource();
        MessageConsumer consumer = consuming.createConsumer(out);
        for (boolean commits : new boolean[] {false, true}) {
            Xid receiving = newXid();
            second.start(receiving, XAResource.TMNOFLAGS);
            Message received = consumer.receive(20_000);
            assertThat(received.getBody(byte[].class)).isEqualTo(largeBody());
            assertThat(received.getJMSRedelivered()).isEqualTo(commits);
            second.end(receiving, XAResource.TMSUCCESS);
            second.prepare(receiving);
            if (commits) second.commit(receiving, false);
            else second.rollback(receiving);
        }
        consuming.close();
        assertThat(drain("out")).containsExactly("small");
    }

    @Test
    void aTopicSubscriberGetsAgainWhatItsBranchRolledBack() throws Exception {
        XASession session = connect().createXASession();
        Topic topic = session.createTopic("prices");
        MessageConsumer subscriber = session.createConsumer(topic);
        MessageProducer producer = session.createProducer(topic);
        producer.send(session.createTextMessage("1"));
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        assertThat(receive(subscriber, 5000)).isEqualTo("1");
        resource.end(xid, XAResource.TMSUCCESS);
        resource.rollback(xid);
        assertThat(receive(subscriber, 5000)).isEqualTo("1!");
    }

    /** XASession: commit and rollback are the transaction manager's; getTransacted is always true. */
    @Test
    void aSessionCannotEndItsTransactionsItself() throws Exception {
        XASession session = connect().createXASession();
        assertThat(session.getTransacted()).isTrue();
        assertThat(session.getAcknowledgeMode()).isEqualTo(Session.SESSION_TRANSACTED);
        assertThat(session.getSession()).isNotNull();
        assertThatThrownBy(session::commit).isInstanceOf(TransactionInProgressException.class);
        assertThatThrownBy(session::rollback).isInstanceOf(TransactionInProgressException.class);
        try (XAJMSContext context = factory().createXAContext()) {
            assertThat(context.getTransacted()).isTrue();
            assertThatThrownBy(context::commit).isInstanceOf(TransactionInProgressRuntimeException.class);
            assertThatThrownBy(context::rollback).isInstanceOf(TransactionInProgressRuntimeException.class);
        }
    }

    @Test
    void aContextTakesPartInABranch() throws Exception {
        try (XAJMSContext context = factory().createXAContext()) {
            XAResource resource = context.getXAResource();
            Xid xid = newXid();
            resource.start(xid, XAResource.TMNOFLAGS);
            Queue queue = context.createQueue("out");
            context.getContext().createProducer().send(queue, "a");
            assertThat(drain("out")).isEmpty();
            resource.end(xid, XAResource.TMSUCCESS);
            resource.commit(xid, true);
            assertThat(drain("out")).containsExactly("a");
        }
    }

    @Test
    void outsideOfABranchASessionAcknowledgesAutomatically() throws Exception {
        XASession session = connect().createXASession();
        send(session, "in", "a", "b");
        MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
        assertThat(receive(consumer, 5000)).isEqualTo("a");
        session.close();
        assertThat(drain("in")).containsExactly("b");
    }

    @Test
    void wrongFlagsAndOrderAreRefused() throws Exception {
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        fails(XAException.XAER_INVAL, () -> resource.start(null, XAResource.TMNOFLAGS));
        fails(XAException.XAER_INVAL, () -> resource.start(xid, XAResource.TMSUCCESS));
        fails(XAException.XAER_INVAL, () -> resource.recover(XAResource.TMJOIN));
        fails(XAException.XAER_INVAL, () -> resource.setTransactionTimeout(-1));
        fails(
                XAException.XAER_INVAL,
                () -> resource.start(new TestXid(new byte[65], new byte[0]), XAResource.TMNOFLAGS));
        fails(XAException.XAER_NOTA, () -> resource.end(xid, XAResource.TMSUCCESS));
        fails(XAException.XAER_NOTA, () -> resource.prepare(xid));
        resource.start(xid, XAResource.TMNOFLAGS);
        fails(XAException.XAER_PROTO, () -> resource.start(newXid(), XAResource.TMNOFLAGS));
        fails(XAException.XAER_PROTO, () -> resource.prepare(xid));
        fails(XAException.XAER_PROTO, () -> resource.rollback(xid));
        fails(XAException.XAER_INVAL, () -> resource.end(xid, XAResource.TMJOIN));
        resource.end(xid, XAResource.TMSUCCESS);
        fails(XAException.XAER_PROTO, () -> resource.end(xid, XAResource.TMSUCCESS));
        resource.rollback(xid);
        fails(XAException.XAER_NOTA, () -> resource.rollback(xid));
    }

    @Test
    void aPreparedMessageDoesNotReachWhoIsWaitingUntilItsCommit() throws Exception {
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        send(session, "out", "a");
        resource.end(xid, XAResource.TMSUCCESS);
        resource.prepare(xid);
        Connection reader = factory().createConnection();
        open.add(reader);
        reader.start();
        Session reading = reader.createSession();
        CompletableFuture<String> arrived = new CompletableFuture<>();
        reading.createConsumer(reading.createQueue("out"))
                .setMessageListener(message -> arrived.complete(message.toString()));
        assertThat(drain("nothing")).isEmpty();
        assertThat(arrived).isNotDone();
        resource.commit(xid, false);
        assertThat(arrived).succeedsWithin(java.time.Duration.ofSeconds(10));
    }

    @Test
    void theFactoryIsSerializedAndReferencedAsWhatItIs() throws Exception {
        LarchXAConnectionFactory factory = factory();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(factory);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            assertThat(in.readObject())
                    .isInstanceOfSatisfying(
                            LarchXAConnectionFactory.class,
                            read -> assertThat(read.getUri()).isEqualTo(factory.getUri()));
        }
        Object referenced = new LarchObjectFactory().getObjectInstance(factory.getReference(), null, null, null);
        assertThat(referenced)
                .isInstanceOfSatisfying(
                        LarchXAConnectionFactory.class,
                        made -> assertThat(made.getUri()).isEqualTo(factory.getUri()));
    }

    @Test
    void aMessageInTheHandsOfAListenerBelongsToTheBranchThatBeginsThere() throws Exception {
        try (Connection connection = factory().createConnection()) {
            send(connection.createSession(), "in", "one");
        }
        Xid rolledBack = newXid();
        Xid committed = newXid();
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        CompletableFuture<Void> done = new CompletableFuture<>();
        session.createConsumer(session.createQueue("in")).setMessageListener(message -> {
            try {
                boolean again = message.getJMSRedelivered();
                Xid xid = again ? committed : rolledBack;
                resource.start(xid, XAResource.TMNOFLAGS);
                send(session, "out", text(message));
                resource.end(xid, XAResource.TMSUCCESS);
                assertThat(resource.prepare(xid)).isEqualTo(XAResource.XA_OK);
                if (again) resource.commit(xid, false);
                else resource.rollback(xid);
                if (again) done.complete(null);
            } catch (Exception | AssertionError e) {
                done.completeExceptionally(e);
            }
        });
        done.get(30, TimeUnit.SECONDS);
        session.close();
        assertThat(drain("in")).isEmpty();
        assertThat(drain("out")).containsExactly("one!");
    }

    @Test
    void aBranchThatIsNotThereCannotBeForgotten() throws Exception {
        XAResource resource = connect().createXASession().getXAResource();
        fails(XAException.XAER_NOTA, () -> resource.forget(newXid()));
    }
}
