package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.XAJMSContext;
import java.nio.file.Path;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.broker.settings.BrokerSettings;

/** Recovery without a session, as a transaction manager does it after a crash. */
@Timeout(60)
class RecoveryResourcesTest {
    @TempDir
    Path data;

    private Broker broker;
    private int port;

    private record TestXid(int number) implements Xid {
        @Override
        public int getFormatId() {
            return 4712;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {(byte) number};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }

    @BeforeEach
    void start() throws Exception {
        broker = start(0);
        port = broker.port();
    }

    private Broker start(int onPort) throws Exception {
        BrokerSettings settings = TestSettings.small(data);
        return Broker.start(settings.with(settings.network().withPort(onPort)));
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private String uri() {
        return "tcp://localhost:" + port;
    }

    private XAResource resource() {
        return new LarchXAConnectionFactory(uri()).createRecoveryResources().get(0);
    }

    private void prepareSend(int number) throws Exception {
        try (XAJMSContext context = new LarchXAConnectionFactory(uri()).createXAContext()) {
            Xid xid = new TestXid(number);
            context.getXAResource().start(xid, XAResource.TMNOFLAGS);
            context.createProducer().send(context.createQueue("q"), "branch " + number);
            context.getXAResource().end(xid, XAResource.TMSUCCESS);
            assertThat(context.getXAResource().prepare(xid)).isEqualTo(XAResource.XA_OK);
        }
    }

    @Test
    void branchesAreFinishedByAResourceThatWasMadeWhileTheBrokerWasDown() throws Exception {
        prepareSend(1);
        prepareSend(2);
        broker.close();
        XAResource resource = resource();
        assertThatThrownBy(() -> resource.recover(XAResource.TMSTARTRSCAN))
                .isInstanceOfSatisfying(
                        XAException.class, e -> assertThat(e.errorCode).isEqualTo(XAException.XAER_RMFAIL));
        broker = start(port);

        Xid[] found = resource.recover(XAResource.TMSTARTRSCAN);
        assertThat(found).hasSize(2);
        for (Xid xid : found) {
            if (xid.getGlobalTransactionId()[0] == 1) resource.commit(xid, false);
            else resource.rollback(xid);
        }
        assertThat(resource.recover(XAResource.TMSTARTRSCAN)).isEmpty();
        try (JMSContext context = new LarchConnectionFactory(uri()).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("q"));
            assertThat(consumer.receiveBody(String.class, 5_000)).isEqualTo("branch 1");
            assertThat(consumer.receiveBodyNoWait(String.class)).isNull();
        }
    }

    @Test
    void resourcesAreTheSameIfTheirStoreIs() throws Exception {
        try (XAJMSContext context = new LarchXAConnectionFactory(uri()).createXAContext();
                Broker elsewhere = other()) {
            XAResource same = new LarchXAConnectionFactory("tcp://127.0.0.1:" + port)
                    .createRecoveryResources()
                    .get(0);
            XAResource another = new LarchXAConnectionFactory("tcp://localhost:" + elsewhere.port())
                    .createRecoveryResources()
                    .get(0);
            assertThat(resource().isSameRM(same)).as("by another address").isTrue();
            assertThat(resource().isSameRM(context.getXAResource())).isTrue();
            assertThat(context.getXAResource().isSameRM(resource())).isTrue();
            assertThat(resource().isSameRM(another)).isFalse();
        }
    }

    private Broker other() throws Exception {
        return Broker.start(TestSettings.small(data.resolve("other")));
    }

    @Test
    void isSameRmIsFalseWhileTheBrokerIsDown() throws Exception {
        XAResource resource = resource();
        broker.close();
        assertThat(resource.isSameRM(resource())).isFalse();
        assertThat(resource.isSameRM(resource)).isTrue();
    }

    @Test
    void workNeedsASession() {
        assertThatThrownBy(() -> resource().start(new TestXid(1), XAResource.TMNOFLAGS))
                .isInstanceOfSatisfying(
                        XAException.class, e -> assertThat(e.errorCode).isEqualTo(XAException.XAER_PROTO));
    }
}
