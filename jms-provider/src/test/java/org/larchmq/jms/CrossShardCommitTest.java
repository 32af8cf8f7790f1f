package org.larchmq.jms;

import static javax.transaction.xa.XAResource.TMFAIL;
import static javax.transaction.xa.XAResource.TMJOIN;
import static javax.transaction.xa.XAResource.TMNOFLAGS;
import static javax.transaction.xa.XAResource.TMRESUME;
import static javax.transaction.xa.XAResource.TMSTARTRSCAN;
import static javax.transaction.xa.XAResource.TMSUCCESS;
import static javax.transaction.xa.XAResource.TMSUSPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.Placements;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.jms.destination.LarchQueue;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.spi.ReusableConnection;
import org.larchmq.message.BranchId;
import org.larchmq.routing.SlotTable;
import org.larchmq.wire.CrossShardFrame;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Protocol;

/** Local transactions, batches and XA on three real shards. The usual transaction receives on c, and sends on main and b. */
@Timeout(120)
class CrossShardCommitTest {
    private static final List<Long> COMMITTED = List.of(1L, 1L, 0L);
    private static final List<Long> ROLLED_BACK = List.of(0L, 0L, 1L);
    private static final long WAIT_MILLIS = 20_000;
    private static ProxiedShards shards;

    private final String name = UUID.randomUUID().toString();
    private final String url = "tcp://" + shards.address("main");
    private final LarchXAConnectionFactory factory = new LarchXAConnectionFactory(url);
    private final List<Connection> connections = new ArrayList<>();
    private final Xid xid = xid(0);

    enum Step {
        BEGIN("main", CrossShardFrame.BEGIN),
        PREPARE("b", CrossShardFrame.PREPARE),
        DECIDE("main", CrossShardFrame.DECIDE),
        COMMIT_SENDS("b", CrossShardFrame.COMMIT),
        COMMIT_RECEIVES("c", CrossShardFrame.COMMIT);

        final String shard;
        final int code;

        Step(String shard, int code) {
            this.shard = shard;
            this.code = code;
        }

        boolean isDecided(boolean isAfter) {
            return compareTo(DECIDE) > 0 || this == DECIDE && isAfter;
        }
    }

    @BeforeAll
    static void startShards(@TempDir Path directory) throws IOException {
        shards = new ProxiedShards(directory);
    }

    @AfterAll
    static void stopShards() throws IOException {
        shards.close();
    }

    @AfterEach
    void disconnect() throws JMSException {
        for (Connection connection : connections) connection.close();
        shards.heal();
    }

    private Xid xid(int number) {
        return new XaFixture.TestXid(name.getBytes(StandardCharsets.UTF_8), new byte[] {(byte) number});
    }

    private <C extends Connection> C started(C connection) throws JMSException {
        connections.add(connection);
        connection.start();
        return connection;
    }

    private Session session(int mode) throws JMSException {
        return started(new LarchConnectionFactory("failover:(" + url + ")").createConnection())
                .createSession(mode);
    }

    private XASession xaSession() throws JMSException {
        return started(factory.createXAConnection()).createXASession();
    }

    private Queue queue(String shard) {
        return new LarchQueue(shard + "." + name);
    }

    private void send(Session session, String shard, String text) throws JMSException {
        Message message = session.createTextMessage(text);
        message.setStringProperty("JMSXGroupID", "k");
        try (MessageProducer producer = session.createProducer(queue(shard))) {
            producer.send(message);
        }
    }

    private MessageConsumer input(Session session, String... texts) throws JMSException {
        try (Connection filling = new LarchConnectionFactory(url).createConnection()) {
            Session plain = filling.createSession();
            for (String text : texts) send(plain, "c", text);
        }
        return session.createConsumer(queue("c"));
    }

    private String relay(Session session, MessageConsumer input) throws JMSException {
        String text = input.receive(WAIT_MILLIS).getBody(String.class);
        send(session, "main", text);
        send(session, "b", text);
        return text;
    }

    private XAResource relayInBranch() throws Exception {
        XASession session = xaSession();
        MessageConsumer input = input(session, "1");
        session.getXAResource().start(xid, TMNOFLAGS);
        relay(session, input);
        session.getXAResource().end(xid, TMSUCCESS);
        return session.getXAResource();
    }

    private List<Long> depths() {
        return ProxiedShards.NAMES.stream()
                .map(shard -> shards.depth(shard, shard + "." + name))
                .toList();
    }

    private static void assertFails(int code, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        XAException.class, e -> assertThat(e.errorCode).isEqualTo(code));
    }

    static Stream<Arguments> moments() {
        return Stream.of(Step.values()).flatMap(step -> Stream.of(Arguments.of(step, false), Arguments.of(step, true)));
    }

    static Stream<Arguments> momentsAndShards() {
        return moments()
                .flatMap(moment -> ProxiedShards.NAMES.stream()
                        .map(shard -> Arguments.of(moment.get()[0], moment.get()[1], shard)));
    }

    @ParameterizedTest
    @MethodSource("moments")
    @Tag("slow")
    void theShardsFinishWhatADeadClientLeaves(Step step, boolean isAfter) throws Exception {
        Session session =
                started(new LarchConnectionFactory(url).createConnection()).createSession(Session.SESSION_TRANSACTED);
        relay(session, input(session, "1"));
        var fault = shards.at(step.shard, step.code, isAfter, () -> ProxiedShards.NAMES.forEach(shards::block));
        Throwable failure = catchThrowable(session::commit);
        ShardedCluster.get(fault);
        shards.awaitResolved();
        assertThat(depths()).isEqualTo(step.isDecided(isAfter) ? COMMITTED : ROLLED_BACK);
        if (step == Step.DECIDE) assertThat(failure).hasMessageContaining("may or may not be committed");
        else if (step.isDecided(isAfter)) assertThat(failure).isNull();
        else assertThat(failure).isInstanceOf(TransactionRolledBackException.class);
    }

    /** Spring's listener container closes the connection of all its threads when one fails, and a pool then rolls back. */
    @ParameterizedTest
    @CsvSource({"session, 10s", "session, 100ms", "connection, 10s", "connection, 100ms", "rollback, 10s"})
    @Tag("slow")
    void anotherThreadDoesNotTakeWorkOutOfARunningCommit(String ended, String closeTimeout) throws Exception {
        Connection connection = started(
                new LarchConnectionFactory("failover:(" + url + ")?closeTimeout=" + closeTimeout).createConnection());
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        send(session, "main", "1"); // the shard that was used first is also ended first
        assertThat(input(session, "1").receive(WAIT_MILLIS)).isNotNull();
        var other = new FutureTask<Void>(() -> {
            switch (ended) {
                case "session" -> session.close();
                case "connection" -> connection.close();
                default -> session.rollback();
            }
            return null;
        });
        shards.at("c", CrossShardFrame.PREPARE, true, () -> {
            new Thread(other).start();
            catchThrowable(() -> other.get(1, TimeUnit.SECONDS)); // it may wait for the commit
        });

        Throwable failure = catchThrowable(session::commit);

        other.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        shards.awaitResolved();
        assertThat(depths()).isEqualTo(failure == null ? List.of(1L, 0L, 0L) : ROLLED_BACK);
        try (Session next = session(Session.AUTO_ACKNOWLEDGE)) { // the first consumer holds nothing any more
            if (ended.equals("rollback")) session.close();
            assertThat(input(next, "2").receive(WAIT_MILLIS)).isNotNull();
        }
    }

    /** Starts a close in another thread, and gives it time to finish or to begin waiting for the running call. */
    private static void closeMeanwhile(FutureTask<?> close) {
        new Thread(close).start();
        catchThrowable(() -> close.get(1, TimeUnit.SECONDS));
    }

    private static FutureTask<Void> closeOf(AutoCloseable closed) {
        return new FutureTask<>(() -> {
            closed.close();
            return null;
        });
    }

    /** For a partitioned queue, the client reads the group after it has found the session open, and before it looks for a branch. */
    private static Message closingWhenRouted(Message message, FutureTask<?> close) {
        return (Message) Proxy.newProxyInstance(
                Message.class.getClassLoader(), new Class<?>[] {Message.class}, (proxy, method, arguments) -> {
                    closeMeanwhile(close);
                    return method.invoke(message, arguments);
                });
    }

    /** An application server rolls a transaction back after its timeout, and returns the connection to its pool. */
    @Test
    void aResetInAnotherThreadDoesNotLetASendEscapeItsBranch() throws Exception {
        new Placements(shards.cluster).set("keyed." + name, SlotTable.By.KEY, "main", "b");
        XAConnection connection = started(factory.createXAConnection());
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        MessageProducer producer = session.createProducer(queue("keyed"));
        Message message = session.createMessage();
        message.setStringProperty("JMSXGroupID", "k");
        resource.start(xid, TMNOFLAGS);
        producer.send(message);
        var cleanup = new FutureTask<Throwable>(() -> {
            catchThrowable(() -> resource.end(xid, TMFAIL));
            resource.rollback(xid);
            return catchThrowable(ReusableConnection.of(connection)::reset);
        });

        Throwable failure = catchThrowable(() -> producer.send(closingWhenRouted(message, cleanup)));

        assertThat(shards.depth("main", "keyed." + name) + shards.depth("b", "keyed." + name))
                .isZero();
        assertThat(failure).isInstanceOf(TransactionRolledBackException.class);
        assertThat(cleanup.get(WAIT_MILLIS, TimeUnit.MILLISECONDS)).hasMessageContaining("still sending");
        ReusableConnection.of(connection).reset();
    }

    @Test
    void aCloseInAnotherThreadDoesNotLetASendEscapeItsBranch() throws Exception {
        new Placements(shards.cluster).set("keyed." + name, SlotTable.By.KEY, "main", "b");
        XASession session = xaSession();
        XAResource resource = session.getXAResource();
        MessageProducer producer = session.createProducer(queue("keyed"));
        Message message = session.createMessage();
        message.setStringProperty("JMSXGroupID", "k");
        resource.start(xid, TMNOFLAGS);
        producer.send(message);
        FutureTask<Void> close = closeOf(session);

        Throwable failure = catchThrowable(() -> producer.send(closingWhenRouted(message, close)));

        close.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        resource.end(xid, TMSUCCESS);
        resource.rollback(xid);
        assertThat(shards.depth("main", "keyed." + name) + shards.depth("b", "keyed." + name))
                .isZero();
        assertThat(failure).isInstanceOf(jakarta.jms.IllegalStateException.class);
    }

    @Test
    @Tag("slow")
    void aCloseInAnotherThreadDoesNotClearTheBufferOfARunningSend() throws Exception {
        Connection connection = started(new LarchConnectionFactory(url).createConnection());
        for (int round = 0; round < 200; round++) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(queue("b"));
            Message message = session.createTextMessage("x".repeat(60_000));
            // the next send stages the buffer
            for (int i = 0; i < Protocol.TRANSACTION_STAGE_BYTES / 60_000; i++) producer.send(message);
            FutureTask<Void> close = closeOf(session);
            new Thread(close).start();

            Throwable failure = catchThrowable(() -> {
                while (true) producer.send(message);
            });

            close.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
            assertThat(failure).isInstanceOf(jakarta.jms.IllegalStateException.class);
        }
        assertThat(depths()).containsOnly(0L);
    }

    @Test
    @Tag("slow")
    void aCloseInAnotherThreadDoesNotLeaveHalfABatchInABranch() throws Exception {
        XASession session = xaSession();
        XAResource resource = session.getXAResource();
        resource.start(xid, TMNOFLAGS);
        send(session, "main", "1"); // the shard that was used first is also handed over first
        List<Outgoing> batch = new ArrayList<>();
        Message large = session.createTextMessage("x".repeat(1_500_000));
        for (int i = 0; i < 20; i++) batch.add(new Outgoing(queue("b"), large)); // more than the buffers hold
        batch.add(new Outgoing(queue("main"), session.createTextMessage("2")));
        FutureTask<Void> close = closeOf(session);
        shards.beforeNext("b", FrameType.SEND_LARGE, () -> closeMeanwhile(close));

        Throwable failure = catchThrowable(() -> LarchExtensions.of(session).send(batch));

        close.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        resource.end(xid, TMSUCCESS);
        resource.commit(xid, true);
        shards.awaitResolved();
        assertThat(depths()).isEqualTo(failure == null ? List.of(2L, 20L, 0L) : List.of(1L, 0L, 0L));
    }

    @Test
    @Tag("slow")
    void aCloseInAnotherThreadDoesNotTakeMessagesOutOfARunningAcknowledge() throws Exception {
        Session session = started(new LarchConnectionFactory(url + "?closeTimeout=200ms").createConnection())
                .createSession(Session.CLIENT_ACKNOWLEDGE);
        send(session, "main", "1");
        assertThat(session.createConsumer(queue("main")).receive(WAIT_MILLIS)).isNotNull();
        Message last = input(session, "2").receive(WAIT_MILLIS);
        FutureTask<Void> close = closeOf(session);
        shards.beforeNext("main", FrameType.ACK, () -> closeMeanwhile(close));

        last.acknowledge();

        assertThat(depths()).containsOnly(0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "failover:(%s)?timeout=1s", "failover:(%s)?timeout=1s&maxReconnectAttempts=1"})
    @Tag("slow")
    void aRepeatedCommitStaysUnknownWhileTheCoordinatorIsLost(String form) throws Exception {
        Session session = started(new LarchConnectionFactory(form.formatted(url)).createConnection())
                .createSession(Session.SESSION_TRANSACTED);
        relay(session, input(session, "1"));
        shards.at(Step.DECIDE.shard, Step.DECIDE.code, true, () -> shards.block(Step.DECIDE.shard));
        for (int i = 0; i < 3; i++)
            assertThatThrownBy(session::commit).hasMessageContaining("may or may not be committed");
        shards.awaitResolved();
        assertThat(depths()).isEqualTo(COMMITTED);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("momentsAndShards")
    void commitReportsTheOutcomeWhenAConnectionIsLost(Step step, boolean isAfter, String victim) throws Exception {
        relayThreeDespite(step, isAfter, () -> shards.cut(victim));
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("momentsAndShards")
    void commitReportsTheOutcomeWhenAShardRestarts(Step step, boolean isAfter, String victim) throws Exception {
        relayThreeDespite(step, isAfter, () -> shards.restart(victim));
    }

    private void relayThreeDespite(Step step, boolean isAfter, Runnable trouble) throws Exception {
        Session session = session(Session.SESSION_TRANSACTED);
        MessageConsumer input = input(session, "1", "2", "3");
        var fault = shards.at(step.shard, step.code, isAfter, trouble);
        for (int next = 1; next <= 3; ) {
            assertThat(relay(session, input)).isEqualTo("" + next);
            Throwable failure = catchThrowable(session::commit);
            if (failure == null) next++;
            else assertThat(failure).isInstanceOf(TransactionRolledBackException.class);
        }
        ShardedCluster.get(fault);
        shards.awaitResolved();
        assertThat(depths()).containsExactly(3L, 3L, 0L);
        for (String shard : List.of("main", "b")) {
            MessageConsumer output = session.createConsumer(queue(shard));
            for (int i = 1; i <= 3; i++)
                assertThat(output.receive(WAIT_MILLIS).getBody(String.class)).isEqualTo("" + i);
        }
    }

    @Test
    void aLaterSendDoesNotOvertakeABatchWhoseShardWasUnreachable() throws Exception {
        Session session =
                started(new LarchConnectionFactory(url).createConnection()).createSession();
        shards.at("b", CrossShardFrame.COMMIT, false, () -> shards.block("b"));
        LarchExtensions.of(session)
                .send(List.of(
                        new Outgoing(queue("main"), session.createTextMessage("1")),
                        new Outgoing(queue("b"), session.createTextMessage("1"))));
        shards.heal();
        ShardedCluster.await("the shard takes a send", () -> catchThrowable(() -> send(session, "b", "2")) == null);
        assertThat(depths()).containsExactly(1L, 2L, 0L);
        assertThat(session.createConsumer(queue("b")).receive(WAIT_MILLIS).getBody(String.class))
                .isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"main", "b"})
    void aLimitOnOneShardRollsBackAll(String full) throws Exception {
        shards.administer("main", admin -> admin.changes().set("queue://" + full + "." + name, "limit.messages", "1"));
        ShardedCluster.get(shards.cluster.onShard(
                "main", leader -> leader.sharding().registry().awaitCopies(WAIT_MILLIS)));
        send(session(Session.AUTO_ACKNOWLEDGE), full, "0");
        Session session = session(Session.SESSION_TRANSACTED);
        MessageConsumer input = input(session, "1", "2");
        List<Long> before = depths();
        relay(session, input);
        assertThatThrownBy(session::commit).hasMessageContainingAll("shard '" + full + "'", "limit.messages");
        assertThat(input.receive(WAIT_MILLIS).getBody(String.class)).isEqualTo("1");
        shards.awaitResolved();
        assertThat(depths()).isEqualTo(before);
    }

    @Test
    void stagedMessagesCommitAndDeletedQueuesAreCreatedAgain() throws Exception {
        Session session = session(Session.SESSION_TRANSACTED);
        MessageConsumer input = input(session, "x".repeat(2 << 20), "2");
        relay(session, input);
        session.commit();
        for (String shard : List.of("main", "b")) {
            assertThat(shards.<Long>administer(
                            shard, admin -> admin.changes().delete(false, shard + "." + name, false)))
                    .isOne();
        }
        relay(session, input);
        session.commit();
        assertThat(depths()).isEqualTo(COMMITTED);
    }

    @Test
    void aTransactionRollsBackWhenItsDestinationMoves() throws Exception {
        Session session = session(Session.SESSION_TRANSACTED);
        MessageConsumer input = input(session, "1");
        relay(session, input);
        shards.place("b." + name, "c");
        assertThatThrownBy(session::commit).isInstanceOf(TransactionRolledBackException.class);
        relay(session, input);
        session.commit();
        assertThat(depths()).containsExactly(1L, 0L, 0L);
        assertThat(shards.depth("c", "b." + name)).isOne();
    }

    @ParameterizedTest
    @MethodSource("moments")
    void aOnePhaseXaCommitIsAtomic(Step step, boolean isAfter) throws Exception {
        XAResource resource = relayInBranch();
        var fault = shards.at(step.shard, step.code, isAfter, () -> shards.cut(step.shard));
        if (step.compareTo(Step.DECIDE) > 0) resource.commit(xid, true);
        else
            assertFails(
                    step == Step.DECIDE ? XAException.XAER_RMFAIL : XAException.XA_RBROLLBACK,
                    "shard '" + step.shard,
                    () -> resource.commit(xid, true));
        ShardedCluster.get(fault);
        shards.awaitResolved();
        assertThat(depths()).isEqualTo(step.isDecided(isAfter) ? COMMITTED : ROLLED_BACK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoveryAsksEveryShard(boolean usesSession) throws Exception {
        XAResource crashed = relayInBranch();
        crashed.prepare(xid);
        var restarted = new LarchXAConnectionFactory("tcp://" + shards.address("c"));
        XAResource recovery = usesSession
                ? started(restarted.createXAConnection()).createXASession().getXAResource()
                : restarted.createRecoveryResources().get(0);
        assertThat(restarted.createRecoveryResources().get(0).isSameRM(crashed)).isTrue();
        assertThat(recovery.recover(TMSTARTRSCAN))
                .singleElement()
                .extracting(Xid::getGlobalTransactionId)
                .isEqualTo(xid.getGlobalTransactionId());
        shards.block("b");
        assertFails(XAException.XAER_RMFAIL, "shard 'b'", () -> recovery.recover(TMSTARTRSCAN));
        assertFails(XAException.XAER_RMFAIL, "shard 'b'", () -> recovery.commit(xid, false));
        shards.heal();
        assertThat(recovery.recover(TMSTARTRSCAN)).hasSize(1);
        recovery.commit(xid, false);
        assertThat(depths()).isEqualTo(COMMITTED);
        assertFails(XAException.XAER_NOTA, "no shard", () -> recovery.commit(xid, false));
    }

    @Test
    void anInterruptedSecondPhaseCanBeRepeated() throws Exception {
        XAResource resource = relayInBranch();
        resource.prepare(xid);
        shards.block("b");
        assertFails(XAException.XAER_RMFAIL, "shard 'b'", () -> resource.commit(xid, false));
        assertThat(shards.prepared("c")).as("the receive waits for the sends").isOne();
        shards.heal();
        resource.commit(xid, false);
        assertThat(depths()).isEqualTo(COMMITTED);
    }

    @ParameterizedTest
    @CsvSource({
        "b,false," + XAException.XA_HEURMIX,
        "main b c,false," + XAException.XA_HEURRB,
        "b,true," + XAException.XA_HEURCOM
    })
    void heuristicOutcomesAreCombined(String decidedOn, boolean commits, int expected) throws Exception {
        XAResource resource = relayInBranch();
        resource.prepare(xid);
        String id = new BranchId(xid.getFormatId(), xid.getGlobalTransactionId(), xid.getBranchQualifier()).toString();
        for (String shard : decidedOn.split(" "))
            shards.administer(shard, admin -> admin.changes().decide(id, commits));
        assertFails(expected, "shard 'b'", () -> resource.commit(xid, false));
        int afterRestart = expected == XAException.XA_HEURMIX ? XAException.XA_HEURHAZ : expected;
        assertFails(
                afterRestart,
                "shard 'b'",
                () -> factory.createRecoveryResources().get(0).commit(xid, false));
        resource.forget(xid);
        assertThat(resource.recover(TMSTARTRSCAN)).isEmpty();
    }

    @Test
    void aLostShardFailsOnlyTheBranchesThatUsedIt() throws Exception {
        XASession session = xaSession();
        XAResource resource = session.getXAResource();
        sendInBranch(session, xid(1), "b", "main");
        sendInBranch(session, xid(2), "b", "c");
        shards.block("main");
        assertThatThrownBy(() -> resource.prepare(xid(1))).hasMessageContaining("shard 'main'");
        assertThat(shards.prepared("b")).isZero();
        resource.prepare(xid(2));
        resource.commit(xid(2), false);
        sendInBranch(session, xid(3), "b", "c");
        resource.commit(xid(3), true);
        assertThat(depths()).containsExactly(0L, 2L, 2L);
        shards.heal();
        awaitRedialled(session, "main");
        sendInBranch(session, xid(4), "main");
        resource.commit(xid(4), true);
        assertThat(depths()).containsExactly(1L, 2L, 2L);
    }

    private void awaitRedialled(Session session, String shard) {
        ShardedCluster.await(
                "the shard is redialled",
                () -> catchThrowable(() -> session.createProducer(new LarchQueue(shard + "." + UUID.randomUUID())))
                        == null);
    }

    private void sendInBranch(XASession session, Xid branch, String... targets) throws Exception {
        session.getXAResource().start(branch, TMNOFLAGS);
        for (String shard : targets) send(session, shard, "1");
        session.getXAResource().end(branch, TMSUCCESS);
    }

    /** As in a message-driven bean, the branch starts when the listener already has the message. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBranchFailsIfItsMessageWasRequeuedWithALostConnection(boolean isLostBeforeStart) throws Exception {
        XASession session = xaSession();
        XAResource resource = session.getXAResource();
        List<Optional<Throwable>> outcomes = new CopyOnWriteArrayList<>();
        Runnable loseOnce = () -> {
            if (outcomes.isEmpty()) shards.cut("c");
            awaitRedialled(session, "c");
        };
        input(session, "1")
                .setMessageListener(message -> outcomes.add(Optional.ofNullable(catchThrowable(() -> {
                    Xid branch = xid(outcomes.size());
                    if (isLostBeforeStart) loseOnce.run();
                    resource.start(branch, TMNOFLAGS);
                    if (!isLostBeforeStart) loseOnce.run();
                    send(session, "b", "1");
                    catchThrowable(() -> resource.end(branch, TMSUCCESS));
                    resource.commit(branch, true);
                }))));
        ShardedCluster.await("the message is redelivered", () -> outcomes.size() == 2);
        assertThat(outcomes.get(0).orElseThrow()).hasMessageContaining("shard 'c' was lost");
        assertThat(outcomes.get(1)).isEmpty();
        assertThat(depths()).containsExactly(0L, 1L, 0L);
    }

    @Test
    void aClosedConnectionReleasesItsClientIdOnAllShards() throws Exception {
        factory.setClientId(name);
        var connection = started(factory.createXAConnection());
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        resource.start(xid, TMNOFLAGS);
        send(session, "b", "1");
        resource.end(xid, TMSUCCESS);
        connection.close();

        XASession next = xaSession();
        send(next, "main", "1");
        send(next, "b", "2");

        resource.commit(xid, true);
        assertThat(depths()).containsExactly(1L, 2L, 0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"one phase", "two phases", "rollback"})
    void aClosedSessionResumesItsBranch(String how) throws Exception {
        XASession session = xaSession();
        XAResource resource = session.getXAResource();
        MessageConsumer input = input(session, "1");
        resource.start(xid, TMNOFLAGS);
        assertThat(input.receive(WAIT_MILLIS)).isNotNull();
        send(session, "main", "1");
        send(session, "b", "1");
        session.close();
        resource.end(xid, TMSUSPEND);

        resource.start(xid, TMRESUME);

        resource.end(xid, TMSUCCESS);
        if (!how.equals("one phase")) resource.prepare(xid);
        if (how.equals("rollback")) resource.rollback(xid);
        else resource.commit(xid, how.equals("one phase"));
        assertThat(depths()).isEqualTo(how.equals("rollback") ? ROLLED_BACK : COMMITTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"one phase", "two phases", "rollback"})
    void aJoinedSessionAddsShardsAndMayClose(String how) throws Exception {
        XASession first = xaSession();
        XAResource resource = first.getXAResource();
        MessageConsumer input = input(first, "1");
        resource.start(xid, TMNOFLAGS);
        assertThat(input.receive(WAIT_MILLIS)).isNotNull();
        resource.end(xid, TMSUSPEND);
        XAResource joined;
        try (XAConnection other = factory.createXAConnection()) {
            XASession second = other.createXASession();
            joined = second.getXAResource();
            assertThat(joined.isSameRM(resource)).isTrue();
            joined.start(xid, TMJOIN);
            send(second, "main", "1");
            send(second, "b", "1");
        }
        resource.start(xid, TMRESUME);
        send(first, "b", "2");
        resource.end(xid, TMSUCCESS);
        assertFails(XAException.XAER_PROTO, "still active", () -> resource.prepare(xid));
        joined.end(xid, TMSUCCESS);
        if (!how.equals("one phase")) resource.prepare(xid);
        if (how.equals("rollback")) resource.rollback(xid);
        else resource.commit(xid, how.equals("one phase"));
        assertThat(depths()).isEqualTo(how.equals("rollback") ? ROLLED_BACK : List.of(1L, 2L, 0L));
    }

    @Test
    void aBranchThatTimedOutRefusesWorkOnShardsThatItHadNotUsed() throws Exception {
        XASession session = xaSession();
        XAResource resource = session.getXAResource();
        resource.start(xid, TMNOFLAGS);
        assertThat(CompletableFuture.supplyAsync(() -> catchThrowable(() -> resource.end(xid, TMFAIL)))
                        .get())
                .isNull();
        assertThatThrownBy(() -> send(session, "b", "1")).isInstanceOf(TransactionRolledBackException.class);
        assertFails(XAException.XA_RBROLLBACK, "failed", () -> resource.prepare(xid));
        sendInBranch(session, xid(1));
        assertThat(resource.prepare(xid(1))).isEqualTo(XAResource.XA_RDONLY);
    }

    @Tag("slow")
    @Test
    void aClusterGainsAShardDuringABranch(@TempDir Path directory) throws Exception {
        try (var growing = ShardedCluster.start(directory, "main");
                var wire = new CutWire(growing.port("main"))) {
            XAResource disconnected = started(
                            new LarchXAConnectionFactory("tcp://127.0.0.1:" + wire.port()).createXAConnection())
                    .createXASession()
                    .getXAResource();
            wire.cut();
            XASession session = started(new LarchXAConnectionFactory("tcp://127.0.0.1:" + growing.port("main"))
                            .createXAConnection())
                    .createXASession();
            session.getXAResource().start(xid, TMNOFLAGS);
            send(session, "main", "1");
            growing.addShard("b");
            new Placements(growing).set("b.>", SlotTable.By.NAME, "b");
            send(session, "b", "1");
            session.getXAResource().end(xid, TMSUCCESS);
            session.getXAResource().prepare(xid);
            disconnected.commit(xid, false);
            for (String shard : List.of("main", "b"))
                assertThat(session.createConsumer(queue(shard)).receive(WAIT_MILLIS))
                        .isNotNull();
        }
    }
}
