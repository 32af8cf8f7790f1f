package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A key waits for the XA branch that has received one of its messages. */
class KeysInBranchesTest extends XaFixture {
    private void sendWithKey(Session session, String key, String text) throws JMSException {
        TextMessage message = session.createTextMessage(text);
        message.setStringProperty("JMSXGroupID", key);
        session.createProducer(session.createQueue("steps")).send(message);
    }

    @Test
    void aKeyWaitsUntilTheBranchIsDecidedThatHasReceivedOfIt() throws Exception {
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        for (int i = 1; i <= 3; i++) sendWithKey(session, "a", "a" + i);
        sendWithKey(session, "b", "b1");
        MessageConsumer consumer = session.createConsumer(session.createQueue("steps"));
        Xid first = newXid();
        resource.start(first, XAResource.TMNOFLAGS);
        assertThat(next(consumer)).isEqualTo("a1");
        resource.end(first, XAResource.TMSUCCESS);
        resource.prepare(first);

        Xid second = newXid();
        resource.start(second, XAResource.TMNOFLAGS);
        assertThat(next(consumer)).isEqualTo("b1");
        assertThat(consumer.receiveNoWait()).isNull();
        resource.end(second, XAResource.TMSUCCESS);
        resource.commit(second, true);
        resource.rollback(first);

        Xid third = newXid();
        resource.start(third, XAResource.TMNOFLAGS);
        for (int i = 1; i <= 3; i++) assertThat(next(consumer)).isEqualTo("a" + i);
        resource.end(third, XAResource.TMSUCCESS);
        resource.commit(third, true);
    }

    @Test
    @Tag("slow")
    void aMessageThatIsUnderWayWhenABranchEndsWaitsWithItsKey() throws Exception {
        XAConnection connection = factories
                .sibling("tcp://localhost:" + broker.port() + "?requestTimeout=20s&prefetchBytes=128MiB")
                .createXAConnection();
        open.add(connection);
        connection.start();
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        sendWithKey(session, "a", "a1");
        sendWithKey(session, "a", "a2");
        for (int i = 3; i <= 22; i++) sendWithKey(session, "a", "a" + i + " ".repeat(3_000_000));
        sendWithKey(session, "b", "b1");
        Xid first = newXid();
        resource.start(first, XAResource.TMNOFLAGS);
        MessageConsumer consumer = session.createConsumer(session.createQueue("steps"));
        assertThat(next(consumer)).isEqualTo("a1");
        resource.end(first, XAResource.TMSUCCESS);
        resource.prepare(first);

        Xid second = newXid();
        resource.start(second, XAResource.TMNOFLAGS);
        assertThat(next(consumer).strip()).isEqualTo("b1");
        resource.commit(first, false);
        for (int i = 2; i <= 22; i++) assertThat(next(consumer).strip()).isEqualTo("a" + i);
        resource.end(second, XAResource.TMSUCCESS);
        resource.commit(second, true);
    }
}
