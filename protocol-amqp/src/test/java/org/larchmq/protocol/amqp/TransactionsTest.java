package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.protocol.amqp.RawClient.begin;
import static org.larchmq.protocol.amqp.RawClient.encode;
import static org.larchmq.protocol.amqp.RawClient.outcome;
import static org.larchmq.protocol.amqp.RawClient.receiver;
import static org.larchmq.protocol.amqp.RawClient.sender;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.ShardedCluster;

/** Transactions frame by frame (specification, part 4): a commit applies all of its work, or fails. */
class TransactionsTest extends FrameClient {
    private static final int COORDINATOR = 9;

    private Binary transaction;

    @BeforeEach
    void attachCoordinator() throws IOException {
        client.send(sender(COORDINATOR, null).setTarget(new Coordinator()));
        declare();
    }

    private void declare() throws IOException {
        client.send(client.transfer(COORDINATOR), encode(new AmqpValue<>(new Declare())));
        transaction = ((Declared) result()).getTxnId();
    }

    private DeliveryState inTransaction(Outcome outcome) {
        return new TransactionalState().setTxnId(transaction).setOutcome(outcome);
    }

    private DeliveryState discharge(boolean commit) throws IOException {
        Transfer request = client.on(0).transfer(COORDINATOR);
        client.send(
                request,
                encode(new AmqpValue<>(new Discharge().setTxnId(transaction).setFail(!commit))));
        Disposition reply;
        do {
            reply = client.expect(Disposition.class);
        } while (reply.getRole() != Role.RECEIVER || reply.getFirst() != request.getDeliveryId());
        return reply.getState();
    }

    private void assertCommitFails() throws IOException {
        assertThat(((Rejected) discharge(true)).getError().getCondition()).hasToString("amqp:transaction:rollback");
    }

    private long receiveOne() throws IOException {
        enqueue("one");
        client.send(receiver(0, name));
        client.send(client.flow(0, 0, 1));
        return receive("one", 0);
    }

    private void detach() throws IOException {
        client.send(new Detach().setHandle(0));
        client.expect(Detach.class);
    }

    @Test
    void anUnsettledDeliveryStaysAcquiredAfterARollback() throws Exception {
        long id = receiveOne();
        for (boolean commit : List.of(false, true)) {
            client.send(outcome(id, inTransaction(Accepted.getInstance())).setSettled(false));
            assertThat(discharge(commit)).isEqualTo(Accepted.getInstance());
            declare();
        }
        assertThat(leftAfterClose()).isEmpty();
    }

    @Test
    void qpidJmsReportsARefusedCommitAsRolledBack() throws Exception {
        JMSContext context = qpid("", JMSContext.SESSION_TRANSACTED);
        JMSProducer producer = context.createProducer().send(context.createQueue(name), "accepted");
        producer.setProperty("JMS_LARCH_DELIVER_AT", "soon").send(context.createQueue(name), "refused");

        assertThatThrownBy(context::commit)
                .isInstanceOf(TransactionRolledBackRuntimeException.class)
                .hasMessageContaining("JMS_LARCH_DELIVER_AT");
        context.createProducer().send(context.createQueue(name), "next");
        context.commit();
        assertThat(leftAfterClose()).containsExactly("next");
    }

    @Test
    void anOutcomeAfterTheDetachFailsTheCommit() throws Exception {
        long id = receiveOne();
        detach();
        client.send(outcome(id, inTransaction(Accepted.getInstance())));
        assertCommitFails();
        assertThat(leftAfterClose()).containsExactly("one");
    }

    @ParameterizedTest
    @CsvSource({
        "true,true,true",
        "true,false,true",
        "false,true,true",
        "false,false,true",
        "true,false,false",
        "false,true,false",
        "false,false,false"
    })
    void anOutcomeBeforeTheDetachFollowsItsTransaction(boolean accept, boolean settle, boolean commit)
            throws Exception {
        client.send(outcome(receiveOne(), inTransaction(accept ? Accepted.getInstance() : new Rejected()))
                .setSettled(settle));
        detach();
        try (JMSConsumer other = consumer()) {
            assertThat(other.receiveNoWait()).isNull();
        }
        assertThat(discharge(commit)).isEqualTo(Accepted.getInstance());
        assertThat(leftAfterClose()).isEqualTo(commit ? List.of() : List.of("one"));
        if (commit && !accept) assertThat(deadLetter(jms)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"failed link", "failed session", "partly sent", "refused and settled"})
    void aMessageThatIsNotStoredFailsTheCommit(String how) throws Exception {
        client.on(1).send(begin());
        client.send(sender(0, name));
        client.send(client.transfer(0).setState(inTransaction(null)), text("stored"));
        result();
        switch (how) {
            case "failed link" -> {
                client.send(client.transfer(0).setResume(true));
                linkError();
                client.send(client.transfer(0).setState(inTransaction(null)), text("lost"));
            }
            case "failed session" -> {
                client.send(client.flow(5, 0, 0));
                client.expect(End.class);
                client.send(client.transfer(0).setState(inTransaction(null)), text("lost"));
            }
            case "partly sent" -> {
                client.send(client.transfer(0).setState(inTransaction(null)).setMore(true), text("lost"));
                detach();
            }
            default ->
                client.send(client.transfer(0).setState(inTransaction(null)).setSettled(true), (byte) 1);
        }
        assertCommitFails();
        assertThat(leftAfterClose()).isEmpty();
    }

    @Test
    void aRollbackTakesBackWhatTheTransactionHasAcquired() throws Exception {
        enqueue("one");
        client.send(receiver(0, name));
        client.send(client.flow(0, 0, 1).setProperties(Map.of(Symbol.valueOf("txn-id"), transaction)));
        assertThat(((TransactionalState) client.expect(Transfer.class).getState()).getTxnId())
                .isEqualTo(transaction);
        discharge(false);
        assertThat(consumer().receiveBody(String.class, SOON)).isEqualTo("one");
    }

    @Test
    void anUnknownTransactionEndsTheLink() throws Exception {
        discharge(false);
        assertThat(discharge(true).toString()).contains("amqp:transaction:unknown-id");
        client.send(sender(0, name));
        client.send(client.transfer(0).setState(inTransaction(null)), text("m"));
        assertThat(linkError()).isEqualTo("amqp:transaction:unknown-id");
    }

    @Test
    void aControllerThatWouldNotHearARejectionGetsADetach() throws Exception {
        client.send(sender(0, null)
                .setTarget(new Coordinator())
                .setSource(new Source().setOutcomes(Accepted.DESCRIPTOR_SYMBOL)));
        client.send(client.transfer(0), encode(new AmqpValue<>(new Discharge().setTxnId(new Binary(new byte[1])))));
        assertThat(linkError()).isEqualTo("amqp:transaction:unknown-id");
        client.send(client.transfer(COORDINATOR).setSettled(true), encode(new AmqpValue<>(new Declare())));
        assertThat(linkError()).isEqualTo("amqp:illegal-state");
    }

    // ---- message groups

    /** Enqueues messages of one group, and attaches a link with plenty of credit. */
    private void consumeGroup(String... texts) throws IOException {
        for (String text : texts)
            jms.createProducer().setProperty("JMSXGroupID", "g").send(jms.createQueue(name), text);
        client.send(receiver(0, name));
        client.send(client.flow(0, 0, 100));
    }

    private long accept(long id, boolean settles) throws IOException {
        client.send(outcome(id, inTransaction(Accepted.getInstance())).setSettled(settles));
        return id;
    }

    private void end(boolean commit) throws IOException {
        // the next transaction is declared first, because deliveries may follow the discharge at once
        Binary ending = transaction;
        declare();
        client.send(
                client.transfer(COORDINATOR),
                encode(new AmqpValue<>(new Discharge().setTxnId(ending).setFail(!commit))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBatchOfOneGroupIsFilledAndComesAgainInOrder(boolean settles) throws Exception {
        consumeGroup("a", "b", "c", "d");
        List<Long> first = List.of(accept(receive("a", 0), settles), accept(receive("b", 0), settles));
        long prefetched = receive("c", 0);
        client.send(outcome(prefetched, Released.getInstance()));
        prefetched = receive("c", 0);
        end(false);
        result();
        if (!settles) for (long id : first) client.send(outcome(id, Released.getInstance()));
        client.send(outcome(prefetched, Released.getInstance()));

        accept(receive("a", 1), true);
        accept(receive("b", 1), true);
        end(true); // a transaction of the same size has not been sent the next message
        client.send(outcome(receive("c", 1), Accepted.getInstance()));
        receive("d", 0);
        assertThat(leftAfterClose()).containsExactly("d");
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void aRejectionContinuesItsGroupLikeAnAcceptance(boolean commits, boolean settles) throws Exception {
        consumeGroup("a", "b", "c");
        client.send(outcome(receive("a", 0), inTransaction(new Rejected())).setSettled(settles));
        accept(receive("b", 0), settles);
        long prefetched = receive("c", 0);
        client.send(client.flow(0, 3, 0));
        assertThat(discharge(commits)).isEqualTo(Accepted.getInstance());
        if (commits) client.send(outcome(prefetched, Accepted.getInstance()));

        assertThat(leftAfterClose()).isEqualTo(commits ? List.of() : List.of("a", "b", "c"));
    }

    @Test
    void aPrefetchedMessageCannotBeCommittedAheadOfItsGroup() throws Exception {
        consumeGroup("a", "b", "c");
        accept(receive("a", 0), true);
        long prefetched = receive("b", 0);
        end(false);
        long again = receive("a", 1);
        accept(prefetched, true);
        assertThat(((Rejected) discharge(true)).getError().getDescription()).contains("overtake");

        declare();
        accept(again, true);
        end(true);
        receive("b", 1);
        assertThat(leftAfterClose()).containsExactly("b", "c");
    }

    /** Accepts "a" in one transaction, which is returned, and "b" in the current one. */
    private Binary acceptInTwoTransactions(Outcome ofSecond, boolean settles) throws IOException {
        Binary first = transaction;
        declare();
        Binary second = transaction;
        consumeGroup("a", "b");
        transaction = first;
        accept(receive("a", 0), true);
        transaction = second;
        client.send(outcome(receive("b", 0), inTransaction(ofSecond)).setSettled(settles));
        client.send(client.flow(0, 2, 0));
        return first;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransactionCannotCommitAheadOfAnOpenOneWithAnEarlierMessageOfItsGroup(boolean accepts) throws Exception {
        Binary first = acceptInTwoTransactions(accepts ? Accepted.getInstance() : new Rejected(), true);
        assertCommitFails();
        transaction = first;
        discharge(false);

        assertThat(leftAfterClose()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPipelinedCommitSharesTheFateOfTheOneWithAnEarlierMessageOfItsGroup(boolean commits) throws Exception {
        Binary first = acceptInTwoTransactions(Accepted.getInstance(), true);
        client.send(
                client.transfer(COORDINATOR),
                encode(new AmqpValue<>(new Discharge().setTxnId(first).setFail(!commits))));

        assertThat(discharge(true)).isInstanceOf(commits ? Accepted.class : Rejected.class);
        assertThat(leftAfterClose()).isEqualTo(commits ? List.of() : List.of("a", "b"));
    }

    @Test
    void anUnsettledMessageCannotOvertakeItsGroupInARepeatedTransaction() throws Exception {
        Binary first = acceptInTwoTransactions(Accepted.getInstance(), false);
        assertCommitFails();
        declare();
        accept(1, false);
        assertCommitFails();
        transaction = first;
        assertThat(discharge(true)).isEqualTo(Accepted.getInstance());
        declare();
        accept(1, true);

        assertThat(discharge(true)).isEqualTo(Accepted.getInstance());
        assertThat(leftAfterClose()).isEmpty();
    }

    @Test
    void aGroupThatWasContinuedStopsAgainAtARollback() throws Exception {
        consumeGroup("a", "b");
        accept(receive("a", 0), false);
        accept(receive("b", 0), false);
        discharge(false);
        jms.createProducer().setProperty("JMSXGroupID", "g").send(jms.createQueue(name), "c");
        enqueue("other");
        receive("other", 0);
        for (long id = 0; id < 2; id++) client.send(outcome(id, Released.getInstance()));

        for (String text : List.of("a", "b")) client.send(outcome(receive(text, 1), Accepted.getInstance()));
        receive("c", 0);
    }

    @Test
    void aRollbackTakesNothingBackFromADestinationWithoutOrdering() throws Exception {
        ShardedCluster.get(administrator().submit(admin -> admin.changes().set("queue://" + name, "ordering", "none")));
        consumeGroup("a", "b");
        long[] ids = {receive("a", 0), receive("b", 0)};
        for (long id : ids) accept(id, true);
        assertThat(discharge(true)).isEqualTo(Accepted.getInstance());
        declare();
        jms.createProducer().setProperty("JMSXGroupID", "g").send(jms.createQueue(name), "c");
        accept(receive("c", 0), true);
        jms.createProducer().setProperty("JMSXGroupID", "g").send(jms.createQueue(name), "d");
        long prefetched = receive("d", 0);
        end(false);
        receive("c", 1);
        accept(prefetched, true);

        assertThat(discharge(true)).isEqualTo(Accepted.getInstance());
        assertThat(leftAfterClose()).containsExactly("c");
    }
}
