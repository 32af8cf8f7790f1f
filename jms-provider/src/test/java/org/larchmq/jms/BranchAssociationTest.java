package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.InvalidClientIDException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.checker.waiting.Await;

/** Sessions suspend, resume and join XA branches. */
class BranchAssociationTest extends XaFixture {
    @Test
    void suspendedWorkIsSetAsideAndResumed() throws Exception {
        XASession session = connect().createXASession();
        send(session, "in", "a", "b", "c");
        MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
        XAResource resource = session.getXAResource();
        Xid first = newXid();
        Xid second = newXid();
        resource.start(first, XAResource.TMNOFLAGS);
        assertThat(receive(consumer, 5000)).isEqualTo("a");
        send(session, "out", "first-1");
        resource.end(first, XAResource.TMSUSPEND);
        fails(XAException.XAER_PROTO, () -> resource.prepare(first));
        resource.start(second, XAResource.TMNOFLAGS);
        assertThat(receive(consumer, 5000)).isEqualTo("b");
        send(session, "out", "second");
        resource.end(second, XAResource.TMSUCCESS);
        resource.commit(second, true);
        fails(XAException.XAER_NOTA, () -> resource.start(newXid(), XAResource.TMRESUME));
        resource.start(first, XAResource.TMRESUME);
        send(session, "out", "first-2");
        resource.end(first, XAResource.TMSUCCESS);
        resource.prepare(first);
        resource.rollback(first);
        assertThat(drain("out")).containsExactly("second");
        session.close();
        assertThat(drain("in")).containsExactly("a!", "c");
    }

    /** A transaction manager may suspend and resume every enlisted resource, although the application has closed its session. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aClosedSessionResumesItsBranch(boolean closesBeforeSuspending, boolean commits) throws Exception {
        XASession session = connect().createXASession();
        send(session, "in", "a");
        MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        assertThat(receive(consumer, 5000)).isEqualTo("a");
        send(session, "out", "result");
        if (closesBeforeSuspending) session.close();
        for (int i = 0; i < 2; i++) {
            resource.end(xid, XAResource.TMSUSPEND);
            session.close();
            fails(XAException.XAER_RMERR, () -> resource.start(newXid(), XAResource.TMNOFLAGS));
            resource.start(xid, XAResource.TMRESUME);
        }

        resource.end(xid, XAResource.TMSUCCESS);
        resource.prepare(xid);
        if (commits) resource.commit(xid, false);
        else resource.rollback(xid);

        assertThat(drain("out")).isEqualTo(commits ? List.of("result") : List.of());
        assertThat(drain("in")).isEqualTo(commits ? List.of() : List.of("a!"));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aClosedConnectionReleasesItsClientIdBeforeItsBranchIsPrepared(boolean closesBeforeEnd, boolean commits)
            throws Exception {
        XAConnection first = connectAs("shop");
        XASession session = first.createXASession();
        Topic topic = session.createTopic("prices");
        MessageConsumer consumer = session.createDurableConsumer(topic, "all");
        session.createProducer(topic).send(session.createTextMessage("a"));
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        assertThat(receive(consumer, 5000)).isEqualTo("a");
        send(session, "out", "result");
        if (closesBeforeEnd) first.close();
        else resource.end(xid, XAResource.TMSUCCESS);
        first.close();

        XASession next = connectAs("shop").createXASession();
        MessageConsumer successor = next.createDurableConsumer(topic, "all");

        if (closesBeforeEnd) resource.end(xid, XAResource.TMSUCCESS);
        resource.prepare(xid);
        if (commits) resource.commit(xid, false);
        else resource.rollback(xid);
        assertThat(drain("out")).isEqualTo(commits ? List.of("result") : List.of());
        if (commits) next.createProducer(topic).send(next.createTextMessage("b"));
        assertThat(receive(successor, 5000)).isEqualTo(commits ? "b" : "a!");
        Await.until("the first connection has ended", () -> connections() == 1);
        assertThatThrownBy(() -> connectAs("shop")).isInstanceOf(InvalidClientIDException.class);
    }

    private XAConnection connectAs(String clientId) throws Exception {
        XAConnection connection = factory().createXAConnection();
        open.add(connection);
        connection.setClientID(clientId);
        connection.start();
        return connection;
    }

    /** After XA_RB* the association has ended for a transaction manager, so the rollback is all that follows. */
    @Test
    void aBranchWhoseSuspensionWasRefusedIsRolledBackAndLetsItsConnectionEnd() throws Exception {
        XAConnection connection = connect();
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        send(session, "out", "a");
        try (XAConnection other = connect()) {
            XAResource joining = other.createXASession().getXAResource();
            joining.start(xid, XAResource.TMJOIN);
            joining.end(xid, XAResource.TMFAIL); // the broker rolls it back, as at its time-out
        }
        fails(XAException.XA_RBROLLBACK, () -> resource.end(xid, XAResource.TMSUSPEND));

        resource.rollback(xid);

        connection.close();
        Await.until("no connection is left", () -> connections() == 0);
        assertThat(drain("out")).isEmpty();
    }

    @Test
    void aBranchWhoseConnectionIsLostBeforeItsSuspensionIsRolledBack() throws Exception {
        XAResource resource = connect().createXASession().getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        restartBroker();
        fails(XAException.XAER_RMFAIL, () -> resource.end(xid, XAResource.TMSUSPEND));
        resource.rollback(xid);
    }

    @Test
    void aSecondSessionJoinsABranch() throws Exception {
        XASession one = connect().createXASession();
        XASession two = connect().createXASession();
        assertThat(one.getXAResource().isSameRM(two.getXAResource())).isTrue();
        Xid xid = newXid();
        fails(XAException.XAER_NOTA, () -> two.getXAResource().start(xid, XAResource.TMJOIN));
        one.getXAResource().start(xid, XAResource.TMNOFLAGS);
        fails(XAException.XAER_DUPID, () -> two.getXAResource().start(xid, XAResource.TMNOFLAGS));
        two.getXAResource().start(xid, XAResource.TMJOIN);
        send(one, "out", "a");
        send(two, "out", "b");
        one.getXAResource().end(xid, XAResource.TMSUCCESS);
        fails(XAException.XAER_PROTO, () -> one.getXAResource().prepare(xid));
        two.getXAResource().end(xid, XAResource.TMSUCCESS);
        one.getXAResource().prepare(xid);
        two.getXAResource().commit(xid, false);
        assertThat(drain("out")).containsExactlyInAnyOrder("a", "b");
    }

    /** The other connection tells the broker of its work late: the request that ends the branch waits for that. */
    @Test
    void workOfSeveralConnectionsIsCommittedAsOne() throws Exception {
        XASession one = connect().createXASession();
        XASession two = connect().createXASession();
        for (int round = 0; round < 20; round++) {
            Xid xid = newXid();
            one.getXAResource().start(xid, XAResource.TMNOFLAGS);
            send(one, "out", "a" + round);
            two.getXAResource().start(xid, XAResource.TMJOIN);
            send(two, "out", "b" + round);
            two.getXAResource().end(xid, XAResource.TMSUCCESS);
            one.getXAResource().end(xid, XAResource.TMSUCCESS);
            XASession ending = round % 2 == 0 ? one : two;
            ending.getXAResource().commit(xid, true);
            assertThat(drain("out")).containsExactlyInAnyOrder("a" + round, "b" + round);
        }
    }

    @Test
    void aBranchIdThatIsTakenCostsTheNewWorkAndNotTheOld() throws Exception {
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        Xid taken = prepareSend(session, "old");
        for (boolean isOnePhase : new boolean[] {true, false}) {
            resource.start(taken, XAResource.TMNOFLAGS);
            send(session, "out", "new");
            resource.end(taken, XAResource.TMSUCCESS);
            if (isOnePhase) fails(XAException.XA_RBROLLBACK, () -> resource.commit(taken, true));
            else fails(XAException.XA_RBROLLBACK, () -> resource.prepare(taken));
        }
        resource.start(taken, XAResource.TMNOFLAGS);
        resource.end(taken, XAResource.TMSUCCESS);
        resource.rollback(taken);
        resource.commit(taken, false);
        assertThat(drain("out")).containsExactly("old");
    }

    @Test
    void whatABranchHasReceivedComesBackWhenPartOfItIsRefused() throws Exception {
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        send(session, "in", "a", "b");
        MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
        TemporaryQueue gone = session.createTemporaryQueue();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        assertThat(receive(consumer, 5000)).isEqualTo("a");
        session.createProducer(gone).send(session.createTextMessage("x"));
        gone.delete();
        resource.end(xid, XAResource.TMSUCCESS);
        fails(XAException.XA_RBROLLBACK, () -> resource.commit(xid, true));
        assertThat(receive(consumer, 5000)).isEqualTo("a!");
        assertThat(receive(consumer, 5000)).isEqualTo("b");
    }

    @Test
    void aResourceOfAnotherBrokerIsAnother(@TempDir Path elsewhere) throws Exception {
        try (Broker other = Broker.start(TestSettings.small(elsewhere));
                XAConnection there =
                        new LarchXAConnectionFactory("tcp://localhost:" + other.port()).createXAConnection()) {
            XAResource here = connect().createXASession().getXAResource();
            assertThat(here.isSameRM(there.createXASession().getXAResource())).isFalse();
            assertThat(here.isSameRM(here)).isTrue();
        }
    }

    @Test
    void aSessionOfAnUnrelatedFactoryNeedsABranchOfItsOwn() throws Exception {
        try (XAConnection unrelated = new LarchXAConnectionFactory(factory().getUri()).createXAConnection()) {
            XAResource here = connect().createXASession().getXAResource();
            assertThat(here.isSameRM(unrelated.createXASession().getXAResource()))
                    .isFalse();
        }
    }

    @Test
    void aConnectionThatJoinedABranchLeavesItsWorkAndNothingElseBehind() throws Exception {
        Xid xid = newXid();
        XASession first = connect().createXASession();
        first.getXAResource().start(xid, XAResource.TMNOFLAGS);
        send(first, "out", "first");
        first.getXAResource().end(xid, XAResource.TMSUCCESS);
        long before = connections();
        try (XAConnection joining = factory().createXAConnection()) {
            XASession second = joining.createXASession();
            assertThat(second.getXAResource().isSameRM(first.getXAResource())).isTrue();
            second.getXAResource().start(xid, XAResource.TMJOIN);
            send(second, "out", "second");
            second.getXAResource().end(xid, XAResource.TMSUCCESS);
        }
        Await.until("the joining connection is gone", () -> connections() <= before);
        assertThat(first.getXAResource().prepare(xid)).isEqualTo(XAResource.XA_OK);
        first.getXAResource().commit(xid, false);
        assertThat(drain("out")).containsExactlyInAnyOrder("first", "second");
    }

    private long connections() {
        return broker.status().budgets().stream()
                .filter(budget -> budget.name().equals("connections"))
                .findFirst()
                .orElseThrow()
                .used();
    }

    @Test
    void aResumedBranchKeepsWhatItReceivesWhileTheOneBeforeIsUndecided() throws Exception {
        XAConnection connection = connect();
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        Queue queue = session.createQueue("in");
        for (String text : List.of("a", "b")) session.createProducer(queue).send(session.createTextMessage(text));
        MessageConsumer consumer = session.createConsumer(queue);
        Xid outer = newXid();
        Xid inner = newXid();
        resource.start(outer, XAResource.TMNOFLAGS);
        resource.end(outer, XAResource.TMSUSPEND);
        resource.start(inner, XAResource.TMNOFLAGS);
        assertThat(next(consumer)).isEqualTo("a");
        resource.end(inner, XAResource.TMSUCCESS);
        resource.start(outer, XAResource.TMRESUME);
        assertThat(next(consumer)).isEqualTo("b");
        resource.end(outer, XAResource.TMSUCCESS);
        resource.commit(inner, true);
        resource.commit(outer, true);
        assertThat(broker.status().unsettledMessages()).isZero();
    }

    @Test
    void theRollbackOfAnotherBranchLeavesAListenerItsMessage() throws Exception {
        Xid orphan = prepareSend(connect().createXASession(), "orphan");
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        send(session, "in", "one");
        CompletableFuture<Void> inHand = new CompletableFuture<>();
        CompletableFuture<Void> recovered = new CompletableFuture<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        session.createConsumer(session.createQueue("in")).setMessageListener(message -> {
            try {
                inHand.complete(null);
                recovered.get(30, TimeUnit.SECONDS);
                Xid xid = newXid();
                resource.start(xid, XAResource.TMNOFLAGS);
                send(session, "out", text(message));
                resource.end(xid, XAResource.TMSUCCESS);
                resource.commit(xid, true);
                done.complete(null);
            } catch (Exception e) {
                done.completeExceptionally(e);
            }
        });
        inHand.get(30, TimeUnit.SECONDS);
        resource.rollback(orphan);
        recovered.complete(null);
        done.get(30, TimeUnit.SECONDS);
        session.close();
        assertThat(drain("out")).containsExactly("one");
        assertThat(drain("in")).isEmpty();
    }

    @Test
    void theRefusedEndOfASuspendedBranchLeavesTheCurrentBranchItsMessage() throws Exception {
        XASession session = connect().createXASession();
        XAResource resource = session.getXAResource();
        XAResource joining = connect().createXASession().getXAResource();
        send(session, "in", "a");
        MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
        Xid outer = newXid();
        Xid inner = newXid();
        resource.start(outer, XAResource.TMNOFLAGS);
        resource.end(outer, XAResource.TMSUSPEND);
        resource.start(inner, XAResource.TMNOFLAGS);
        assertThat(next(consumer)).isEqualTo("a");

        joining.start(outer, XAResource.TMJOIN);
        joining.end(outer, XAResource.TMFAIL); // the broker rolls it back, as at its time-out
        fails(XAException.XA_RBROLLBACK, () -> resource.end(outer, XAResource.TMFAIL));
        resource.rollback(outer);
        resource.end(inner, XAResource.TMSUCCESS);
        resource.commit(inner, true);

        assertThat(broker.status().unsettledMessages()).isZero();
        session.close();
        assertThat(drain("in")).isEmpty();
    }
}
