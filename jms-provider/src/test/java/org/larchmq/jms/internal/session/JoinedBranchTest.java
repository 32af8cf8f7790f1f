package org.larchmq.jms.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.XAConnection;
import java.io.IOException;
import java.nio.file.Path;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.jms.LarchXAConnectionFactory;

/** A branch in which one connection receives a message and another sends it on, as a message-driven bean does. */
@Timeout(60)
class JoinedBranchTest {
    private final Xid xid = new Branch(4714, new byte[] {1}, new byte[] {1});
    private Broker broker;
    private XAConnection first;
    private XAConnection second;
    private LarchXaSession receiving;
    private LarchXaSession sending;

    private record Branch(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier) implements Xid {}

    @BeforeEach
    void receiveAndSendOn(@TempDir Path data) throws Exception {
        BrokerSettings settings = TestSettings.small(data);
        broker = Broker.startInMemory(settings, 64 << 20);
        LarchXAConnectionFactory factory = new LarchXAConnectionFactory("tcp://localhost:" + broker.port());
        first = factory.createXAConnection();
        second = factory.createXAConnection();
        first.start();
        receiving = (LarchXaSession) first.createXASession();
        sending = (LarchXaSession) second.createXASession();
        sending.createProducer(sending.createQueue("in")).send(sending.createTextMessage("order"));
        receiving.getXAResource().start(xid, XAResource.TMNOFLAGS);
        String order = receive();
        sending.getXAResource().start(xid, XAResource.TMJOIN);
        sending.createProducer(sending.createQueue("out")).send(sending.createTextMessage(order));
    }

    private String receive() throws Exception {
        try (var consumer = receiving.createConsumer(receiving.createQueue("in"))) {
            return consumer.receive(20_000).getBody(String.class);
        }
    }

    @AfterEach
    void stop() throws Exception {
        first.close();
        second.close();
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theBranchIsRolledBackWhenTheSenderIsLostBeforeTheBrokerKnowsIt(boolean isClosed) throws Exception {
        sending.core().transport().fail(new IOException("cut by the test"));
        if (isClosed) second.close();
        receiving.getXAResource().end(xid, XAResource.TMSUCCESS);
        assertThatThrownBy(() -> receiving.getXAResource().commit(xid, true))
                .isInstanceOfSatisfying(
                        XAException.class, e -> assertThat(e.errorCode).isEqualTo(XAException.XA_RBROLLBACK));
        assertThat(receive()).isEqualTo("order");
    }

    @Test
    void aConnectionClosesItsSocketWhenAnotherHasCommittedItsBranch() throws Exception {
        receiving.getXAResource().end(xid, XAResource.TMSUCCESS);
        sending.getXAResource().end(xid, XAResource.TMSUCCESS);
        sending.getXAResource().commit(xid, true);
        first.close();
        assertThat(receiving.core().transport().end()).isNotNull();
    }

    @Test
    void aJoinedConnectionThatIsClosedBeforeItsEndLeavesItsWork() throws Exception {
        second.close();
        sending.getXAResource().end(xid, XAResource.TMSUCCESS);
        receiving.getXAResource().end(xid, XAResource.TMSUCCESS);
        receiving.getXAResource().commit(xid, true);
        assertThat(sending.core().transport().end()).isNotNull();
        try (var consumer = receiving.createConsumer(receiving.createQueue("out"))) {
            assertThat(consumer.receive(20_000).getBody(String.class)).isEqualTo("order");
        }
    }

    /** Narayana ends a joined session again, although its pool may have lent it to others meanwhile. */
    @Test
    void aJoinedSessionIsEndedAgainAfterItHasWorkedForAnotherBranch() throws Exception {
        sending.getXAResource().end(xid, XAResource.TMSUCCESS);
        commitAnotherBranch(sending.getXAResource());

        receiving.getXAResource().end(xid, XAResource.TMSUCCESS);
        sending.getXAResource().end(xid, XAResource.TMSUCCESS);
        receiving.getXAResource().commit(xid, true);

        try (var consumer = receiving.createConsumer(receiving.createQueue("out"))) {
            assertThat(consumer.receive(20_000).getBody(String.class)).isEqualTo("order");
        }
    }

    private static void commitAnotherBranch(XAResource resource) throws XAException {
        Xid another = new Branch(4714, new byte[] {2}, new byte[] {1});
        resource.start(another, XAResource.TMNOFLAGS);
        resource.end(another, XAResource.TMSUCCESS);
        resource.commit(another, true);
    }

    @Test
    void aJoinedSessionIsEndedAgainAfterItsEndWasRefused() throws Exception {
        receiving.getXAResource().end(xid, XAResource.TMFAIL);
        assertThatSendingEndsRolledBack();

        sending.getXAResource().end(xid, XAResource.TMFAIL);
        receiving.getXAResource().rollback(xid);

        assertThat(receive()).isEqualTo("order");
    }

    private void assertThatSendingEndsRolledBack() {
        assertThatThrownBy(() -> sending.getXAResource().end(xid, XAResource.TMSUCCESS))
                .isInstanceOfSatisfying(
                        XAException.class, e -> assertThat(e.errorCode).isEqualTo(XAException.XA_RBROLLBACK));
    }

    /** No request follows that would look at the broker's answer to this end. */
    @Test
    void theFirstSessionGivesItsMessageBackWhenAJoinedOneHasRolledTheBranchBack() throws Exception {
        sending.getXAResource().end(xid, XAResource.TMSUCCESS);
        sending.getXAResource().rollback(xid);

        assertThatThrownBy(() -> receiving.getXAResource().end(xid, XAResource.TMSUCCESS))
                .isInstanceOfSatisfying(
                        XAException.class, e -> assertThat(e.errorCode).isEqualTo(XAException.XA_RBROLLBACK));
        assertThat(receive()).isEqualTo("order");
    }

    /** GlassFish rolls back through the session that has begun the branch, and ends the others afterwards. */
    @Test
    void aBranchIsRolledBackWhileAJoinedSessionStillWorksForIt() throws Exception {
        receiving.getXAResource().end(xid, XAResource.TMSUCCESS);
        receiving.getXAResource().rollback(xid);
        assertThat(receive()).isEqualTo("order");

        assertThatSendingEndsRolledBack();
        commitAnotherBranch(sending.getXAResource());
        try (var consumer = receiving.createConsumer(receiving.createQueue("out"))) {
            assertThat(consumer.receiveNoWait()).isNull();
        }
    }
}
