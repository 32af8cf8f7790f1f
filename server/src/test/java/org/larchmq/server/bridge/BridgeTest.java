package org.larchmq.server.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import jakarta.jms.TransactionRolledBackException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.spi.RelayedMessages;
import org.larchmq.message.ForwardingProperties;
import org.larchmq.message.RelayedDeadLetter;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.bridge.RouteStatus.State;
import org.larchmq.server.http.ProbeServer;
import org.larchmq.server.monitor.Address;

/** A second LarchMQ plays the other broker. The soak test activemq-migration uses the real ones. */
@Tag("slow")
class BridgeTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static AdministeredBroker remote;
    private static AdministeredBroker local;

    private final String name = "orders" + NAMES.incrementAndGet();
    private final JMSContext there = factory(remote).createContext();
    private final JMSContext here = factory(local).createContext();
    private final Queue queue = here.createQueue(name);
    private final Interception atRemote = new Interception();
    private final Interception atLocal = new Interception();
    private final List<Bridge> bridges = new ArrayList<>();
    private AdministeredBroker ours = local;
    private List<String> trusted = List.of();
    private Duration untilIdle;
    private boolean forwards = true;

    @BeforeAll
    static void startBrokers(@TempDir Path first, @TempDir Path second) throws Exception {
        remote = new AdministeredBroker(first, "redelivery.delays=0").start();
        local = new AdministeredBroker(second, "limits.maxMessage=1MiB").start();
    }

    @AfterAll
    static void stopBrokers() {
        remote.close();
        local.close();
    }

    @AfterEach
    void close() {
        bridges.forEach(Bridge::close);
        there.close();
        here.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bodiesAndHeadersCross(boolean isInbound) throws Exception {
        trusted = List.of("java.util");
        JMSContext from = isInbound ? there : here;
        StreamMessage stream = from.createStreamMessage();
        stream.writeLong(7);
        List<Object> bodies = List.of("text", new byte[] {1}, Map.of("a", 1), new UUID(1, 2));
        from.createProducer()
                .setPriority(7)
                .setTimeToLive(3_600_000)
                .setJMSType("order")
                .setJMSCorrelationID("c")
                .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                .setJMSReplyTo(from.createTopic("replies"))
                .setProperty("JMSXGroupID", "g")
                .setProperty("amount", (short) 3)
                .send(queue, stream)
                .send(queue, "text")
                .send(queue, new byte[] {1})
                .send(queue, Map.<String, Object>of("a", 1))
                .send(queue, new UUID(1, 2));

        start(new BridgeConfig.Route(isInbound, Address.parse(name), null));

        JMSConsumer consumer = (isInbound ? here : there).createConsumer(queue);
        StreamMessage first = (StreamMessage) consumer.receive(PATIENCE.toMillis());
        assertThat(first.readObject()).isEqualTo(7L);
        assertThat(headers(first)).isEqualTo(headers(stream));
        if (isInbound) {
            assertThat(first.getJMSMessageID()).isEqualTo(stream.getJMSMessageID());
            assertThat(first.getJMSTimestamp()).isEqualTo(stream.getJMSTimestamp());
            assertThat(first.getJMSExpiration()).isEqualTo(stream.getJMSExpiration());
        } else {
            assertThat(first.getStringProperty(MessageCopier.ORIGINAL_ID)).isEqualTo(stream.getJMSMessageID());
            assertThat(first.getJMSExpiration()).isPositive();
        }
        for (Object body : bodies)
            assertThat(consumer.receive(PATIENCE.toMillis()).getBody(Object.class))
                    .isEqualTo(body);
    }

    private static List<Object> headers(Message message) throws JMSException {
        return List.of(
                message.getJMSPriority(),
                message.getJMSDeliveryMode(),
                message.getJMSType(),
                message.getJMSCorrelationID(),
                message.getJMSReplyTo(),
                message.getObjectProperty("JMSXGroupID"),
                message.getObjectProperty("amount"));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aCommitWithAnUnknownOutcomeStoresEachMessageOnce(boolean isAtSource, boolean takesEffect) throws Exception {
        List<String> sent = send(20);
        (isAtSource ? atRemote : atLocal).once("commit", commit -> {
            if (takesEffect) commit.call();
            throw new JMSException("no answer");
        });

        Bridge bridge = start();

        assertDrainedTo(sent);
        RouteStatus status = bridge.status().get(0);
        assertThat(status.duplicates() > 0).isEqualTo(isAtSource != takesEffect);
        assertThat(status.moved() + (isAtSource ? 0 : status.duplicates())).isEqualTo(sent.size());
    }

    @Test
    void aBacklogLeavesASourceThatLimitsItsTransactions() throws Exception {
        List<String> sent = send(30);
        AtomicInteger received = new AtomicInteger();
        atRemote.always("receive", receive -> {
            Object message = receive.call();
            if (message != null) received.incrementAndGet();
            return message;
        });
        atRemote.always("commit", commit -> {
            if (received.getAndSet(0) > 3) throw new TransactionRolledBackException("too many messages");
            return commit.call();
        });

        start();

        assertDrainedTo(sent);
    }

    /** Artemis does that at a message that it cannot convert, and counts a delivery attempt. */
    @Test
    void aSourceThatClosesEachConsumerAfterAnEmptyReceiveStopsTheRoute() {
        var receives = new AtomicInteger();
        atRemote.always("receive", receive -> {
            if (receives.incrementAndGet() % 2 == 0) throw new JMSException("Consumer is closed");
            return null;
        });

        Bridge bridge = start();

        awaitStatus(bridge, status -> status.state() == State.STOPPED);
        assertThat(bridge.status().get(0).toString()).contains("would soon be dead-lettered", "Consumer is closed");
    }

    @Test
    void aPropertyThatTheOtherClientRefusesIsRenamed() throws Exception {
        Message sent = here.createTextMessage("text");
        RelayedMessages.setProperty(sent, "trace-id", "refused");
        sent.setStringProperty("larchmq_trace_id", "own");
        here.createProducer().send(queue, sent);

        start(new BridgeConfig.Route(false, Address.parse(name), null));

        Message received = there.createConsumer(queue).receive(PATIENCE.toMillis());
        assertThat(received.getStringProperty("larchmq_trace_id")).isEqualTo("own");
        assertThat(received.getStringProperty("larchmq_trace_id_")).isEqualTo("refused");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRemoteNameAppliesToTheDestinationAndToReplyAddresses(boolean isInbound) throws Exception {
        Queue renamed = there.createQueue("old." + name);
        Queue source = isInbound ? renamed : queue;
        Queue target = isInbound ? queue : renamed;
        (isInbound ? there : here).createProducer().setJMSReplyTo(source).send(source, "text");

        start(new BridgeConfig.Route(isInbound, Address.parse(name), null, Address.parse(name), false, "old." + name));

        assertThat((isInbound ? here : there)
                        .createConsumer(target)
                        .receive(PATIENCE.toMillis())
                        .getJMSReplyTo())
                .isEqualTo(target);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheFileDecidesWhetherMessagesAreForwarded(boolean isForwarded) throws Exception {
        forwards = isForwarded;
        run("destination", "create", name + ".audit");
        set(local, "forward.copyTo", "queue://" + name + ".audit");
        Message sent = there.createTextMessage("text");
        RelayedMessages.setProperty(sent, ForwardingProperties.SKIP, isForwarded);
        there.createProducer().send(queue, sent);

        start();

        assertDrainedTo(List.of("text"));
        assertThat(local.unsettled(name + ".audit")).isEqualTo(isForwarded ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"forward.copyTo", "forward.redirectTo"})
    void anOutRouteStartsOnlyIfOneBrokerAloneAppliesTheRule(String setting) throws Exception {
        forwards = false;
        String audit = name + ".audit";
        set(local, setting, "queue://" + audit);
        set(remote, setting, "queue://" + audit);
        var route = new BridgeConfig.Route(false, Address.parse(name), null);

        Bridge refused = start(route);

        until(refused::isFinished);
        assertThat(refused.status().get(0).reason()).contains("set " + setting + " of queue://" + name + " to none");
        set(local, setting, "none");
        here.createProducer().send(queue, "text");
        start(route);
        until(() -> local.unsettled(name) == 0);
        assertThat(remote.unsettled(audit)).isEqualTo(1);
    }

    @Test
    void aRunningOutRouteWaitsWhileBothBrokersWouldForward() {
        forwards = false;
        Bridge bridge = start(new BridgeConfig.Route(false, Address.parse(name), null));
        awaitStatus(bridge, status -> status.state() == State.RUNNING);

        set(local, "forward.copyTo", "queue://" + name + ".audit");

        awaitStatus(
                bridge,
                status -> status.state() == State.WAITING && status.reason().contains("forward.copyTo"));
        set(local, "forward.copyTo", "none");
        here.createProducer().send(queue, "text");
        awaitTexts(there, "text");
    }

    @Test
    void anOutRouteRunsBesideARuleThatOnlyLarchMqHas() throws Exception {
        set(local, "forward.copyTo", "queue://" + name + ".audit");
        here.createProducer().send(queue, "text");

        start(new BridgeConfig.Route(false, Address.parse(name), null));

        awaitTexts(there, "text");
        assertThat(local.unsettled(name + ".audit")).isEqualTo(1);
    }

    @Test
    void theMarkThatSkipsForwardingDoesNotReachAQueueWithoutARule() throws Exception {
        forwards = false;
        run("destination", "set", name + ".other", "forward.copyTo", "queue://" + name + ".audit");
        there.createProducer().send(queue, "text");

        start();

        assertThat(here.createConsumer(queue).receive(PATIENCE.toMillis()).propertyExists(ForwardingProperties.SKIP))
                .isFalse();
    }

    @Test
    void aQueueWithoutARouteIsReportedOnce() throws Exception {
        List<String> queues = new ArrayList<>(List.of("routed", "set-aside", "early"));
        Discovery.Lister lister = new Discovery.Lister() {
            @Override
            public Inventory list(Session session, boolean isDetailed) {
                return new Inventory(
                        queues.stream()
                                .map(each ->
                                        Inventory.Item.queue(each, Inventory.Backlog.UNKNOWN, Inventory.Use.ORDINARY))
                                .toList(),
                        List.of());
            }

            @Override
            public String requirement() {
                return "nothing";
            }
        };
        var route = new BridgeConfig.Route(true, Address.parse("routed"), Address.parse("set-aside"));
        QueueWatch watch = new QueueWatch(new Discovery(brokers(), lister), List.of(route));

        assertThat(watch.newQueues()).containsExactly(Address.parse("early"));
        queues.add("late");
        assertThat(watch.newQueues()).containsExactly(Address.parse("late"));
        assertThat(watch.summary().orElseThrow()).contains("route: early, late.");
    }

    /** Artemis's client never reports an untrusted certificate as the cause, and Classic's does only sometimes. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRouteThatCannotConnectNamesTheTrustStore(boolean isInbound) {
        atRemote.always("createSession", BridgeTest::fail);

        Bridge bridge = start(new BridgeConfig.Route(isInbound, Address.parse(name), null));

        assertThat(awaitStatus(bridge, status -> status.state() == State.WAITING)
                        .toString())
                .contains("TLS", "trust store");
    }

    @Test
    void aDiscoveryThatCannotConnectNamesTheTrustStore() {
        atRemote.always("createSession", BridgeTest::fail);

        assertThatThrownBy(() -> new Discovery(brokers(), new ClassicAdvisories()).list(true))
                .hasMessageContainingAll("connection lost", "TLS", "trust store")
                .hasMessageNotContaining("advisorySupport");
    }

    @Test
    void aReplayAfterARestartIsCountedAsADuplicate() throws Exception {
        atRemote.always("receive", BridgeTest::withOneId);
        there.createProducer().setDisableMessageTimestamp(true).send(queue, "a");
        Bridge first = start();
        assertDrainedTo(List.of("a"));
        first.close();
        there.createProducer().setDisableMessageTimestamp(true).send(queue, "a").send(queue, "b");

        Bridge second = start();

        assertDrainedTo(List.of("a", "b"));
        assertThat(second.status().get(0).toString()).contains("1 moved, 0 rejected, 1 duplicates dropped");
    }

    @Test
    void aRepeatedBatchMeetsItsOriginalsOnAPartitionedQueue(@TempDir Path first, @TempDir Path second)
            throws Exception {
        try (var main = AdministeredBroker.leader(first);
                var other = main.shard("b", second)) {
            assertThat(main.larchmq("placement", "set", name, "--shards", "main,b", "--by", "key")
                            .exitCode())
                    .isZero();
            ours = other;
            List<String> sent = send(40);
            AtomicLong repeated = new AtomicLong();
            atRemote.once("commit", commit -> {
                repeated.set(bridges.get(0).status().get(0).moved());
                return fail(commit);
            });

            try (Bridge bridge = start();
                    JMSContext context = factory(main).createContext()) {
                until(() -> remote.unsettled(name) == 0);
                assertThat(bridge.status().get(0).moved()).isEqualTo(sent.size());
                assertThat(bridge.status().get(0).duplicates()).isPositive().isEqualTo(repeated.get());
                assertThat(texts(context)).containsExactlyInAnyOrderElementsOf(sent);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"deduplication.window, 0, 1000", "deduplication.window, 999, 1000", "readOnly, true, false"})
    void aRefusedBatchIsHeldWithoutARollback(String setting, String refusing, String accepting) throws Exception {
        List<String> sent = send(5);
        set(remote, "redelivery.maxDeliveries", "1");
        set(local, setting, refusing);

        Bridge bridge = start();

        awaitStatus(
                bridge,
                status -> status.reason().contains(setting) && status.reason().contains("the next message"));
        assertThat(BridgePages.of(bridge).get("/health/ready").call().isHealthy())
                .isFalse();
        set(local, setting, accepting);
        assertDrainedTo(sent);
    }

    @Test
    void aBatchPassesThroughAFullQueueThatIsSmallerThanIt() throws Exception {
        set(local, "limit.messages", "1");
        here.createProducer().send(queue, "earlier");
        List<String> sent = send(3);
        set(remote, "redelivery.maxDeliveries", "1");

        awaitStatus(start(), status -> status.state() == State.WAITING);

        JMSConsumer consumer = here.createConsumer(queue);
        consumer.receive(PATIENCE.toMillis());
        for (String text : sent)
            assertThat(consumer.receiveBody(String.class, PATIENCE.toMillis())).isEqualTo(text);
    }

    @Test
    void aStagedBatchThatIsRepeatedIsStoredOnceAndInOrder() throws Exception {
        List<String> sent =
                IntStream.range(0, 20).mapToObj(i -> i + "x".repeat(20_000)).toList();
        for (String text : sent) there.createProducer().send(queue, text);
        atLocal.once("commit", BridgeTest::fail);
        atRemote.once("commit", BridgeTest::fail);

        Bridge bridge = start();

        assertDrainedTo(sent);
        assertThat(bridge.status().get(0).moved()).isEqualTo(sent.size());
    }

    @Test
    void messagesThatShareAnIdAreAllStored() throws Exception {
        set(remote, "deduplication.window", "0");
        List<String> sent = List.of("a", "b", "a", "a");
        for (String text : sent)
            there.createProducer()
                    .setDisableMessageTimestamp(true)
                    .setProperty("_AMQ_DUPL_ID", "same")
                    .send(queue, text);
        atRemote.always("receive", BridgeTest::withOneId);
        atRemote.once("commit", BridgeTest::fail);

        start();

        assertDrainedTo(sent);
    }

    @Test
    void aTopicMessageThatIsDispatchedTwiceIsStoredOnce() {
        JMSConsumer subscriber = here.createConsumer(here.createTopic(name));
        atRemote.always("receive", BridgeTest::withOneId);
        awaitStatus(
                start(new BridgeConfig.Route(true, new Address(true, name), null)),
                status -> status.state() == State.RUNNING);

        for (String text : List.of("a", "a", "b"))
            there.createProducer().setDisableMessageTimestamp(true).send(there.createTopic(name), text);

        for (String text : List.of("a", "b"))
            assertThat(subscriber.receiveBody(String.class, PATIENCE.toMillis()))
                    .isEqualTo(text);
    }

    @Test
    void identicalMessagesWithoutAnIdAreAllStored() throws Exception {
        there.createProducer()
                .setDisableMessageID(true)
                .setDisableMessageTimestamp(true)
                .send(queue, "a")
                .send(queue, "a");
        start();
        assertDrainedTo(List.of("a", "a"));
    }

    @Test
    void anApplicationCanSendAMessageBackToItsQueue() {
        send(1);
        start();
        JMSConsumer consumer = here.createConsumer(queue);

        here.createProducer().send(queue, consumer.receive(PATIENCE.toMillis()));

        assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
    }

    @Test
    void aMessageThatExpiresOnTheWayReachesTheExpiryQueue() throws Exception {
        set(local, "expiry.queue", name + ".expired");
        send(1);
        atRemote.always("receive", receive -> {
            Message message = (Message) receive.call();
            if (message != null) message.setJMSExpiration(1);
            return message;
        });
        here.createConsumer(queue);

        start();

        assertThat(here.createConsumer(here.createQueue(name + ".expired")).receive(PATIENCE.toMillis()))
                .isNotNull();
    }

    @Test
    void objectsAndOversizedMessagesGoToTheRejectedQueue() throws Exception {
        there.createProducer()
                .send(queue, "a")
                .send(queue, new UUID(1, 2))
                .send(queue, new byte[2 << 20])
                .send(queue, "b");

        Bridge bridge = start(new BridgeConfig.Route(true, Address.parse(name), Address.parse(name + ".rejected")));

        assertDrainedTo(List.of("a", "b"));
        awaitStatus(bridge, status -> status.moved() == 2 && status.rejected() == 2);
        assertThat(remote.unsettled(name + ".rejected")).isEqualTo(2);
    }

    @Test
    void aLargeMessageThatEndsEveryConnectionIsRejected() {
        here.createProducer().send(queue, new byte[100_000]);
        atRemote.always("commit", BridgeTest::fail);
        atRemote.always("rollback", BridgeTest::fail);
        Bridge bridge = start(new BridgeConfig.Route(false, Address.parse(name), Address.parse(name + ".rejected")));
        awaitStatus(bridge, status -> status.rejected() == 1);
        assertThat(here.createConsumer(here.createQueue(name + ".rejected"))
                        .receiveBody(byte[].class, PATIENCE.toMillis()))
                .hasSize(100_000);
    }

    @Test
    void aMessageAboveClassicsFrameSizeIsRejected() throws Exception {
        here.createProducer().send(queue, "a").send(queue, new byte[2000]).send(queue, "b");
        atRemote.always("createBytesMessage", BridgeTest::exceedFrameSize);

        Bridge bridge = start(new BridgeConfig.Route(false, Address.parse(name), Address.parse(name + ".rejected")));

        awaitStatus(bridge, status -> status.moved() == 2 && status.rejected() == 1);
        assertThat(texts(there)).containsExactly("a", "b");
        assertThat(here.createConsumer(here.createQueue(name + ".rejected"))
                        .receiveBody(byte[].class, PATIENCE.toMillis()))
                .hasSize(2000);
    }

    @Test
    void withoutARejectedQueueAMessageWaitsForALargerFrameSize() throws Exception {
        here.createProducer().send(queue, new byte[2000]);
        var fits = new AtomicBoolean();
        atRemote.always("createBytesMessage", original -> fits.get() ? original.call() : exceedFrameSize(original));
        Bridge bridge = start(new BridgeConfig.Route(false, Address.parse(name), null));
        awaitStatus(bridge, status -> status.reason().matches(".*Frame size.*Remedy.*"));
        assertThat(local.unsettled(name)).isEqualTo(1);

        fits.set(true);

        awaitStatus(bridge, status -> status.moved() == 1 && status.rejected() == 0);
    }

    @Test
    void withoutARejectedQueueTheRouteStopsAtTheMessage() throws Exception {
        Message object = there.createObjectMessage(new UUID(1, 2));
        there.createProducer().send(queue, "a").send(queue, object).send(queue, "b");

        Bridge bridge = start();

        assertThat(awaitStatus(bridge, status -> status.state() == State.STOPPED)
                        .reason())
                .contains(object.getJMSMessageID(), "trustedPackages");
        assertThat(texts(here)).containsExactly("a");
        assertThat(remote.unsettled(name)).isEqualTo(2);
        assertThat(bridge.isFinished()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"receive", "commit"})
    void aRouteStopsBeforeItExhaustsTheDeliveryAttempts(String failing) throws Exception {
        send(1);
        atRemote.always(failing, BridgeTest::fail);

        awaitStatus(start(), status -> status.state() == State.STOPPED);

        assertThat(remote.unsettled(name)).isEqualTo(1);
    }

    @Test
    void aStandbyContinuesTheSubscriptionOfATopic() {
        var route = new BridgeConfig.Route(true, new Address(true, name), null);
        JMSConsumer subscriber = here.createConsumer(here.createTopic(name));
        Bridge active = start(route);
        awaitStatus(active, status -> status.state() == State.RUNNING);
        awaitStatus(start(route), status -> status.state() == State.STANDBY);

        active.close();
        there.createProducer().send(there.createTopic(name), "price");

        assertThat(subscriber.receiveBody(String.class, PATIENCE.toMillis())).isEqualTo("price");
    }

    @Test
    void twoBridgesCannotFormALoop() {
        awaitStatus(start(), status -> status.state() == State.RUNNING);
        awaitStatus(
                start(new BridgeConfig.Route(false, Address.parse(name), null)),
                status -> status.state() == State.STANDBY);
    }

    @Test
    void aSourceThatOnlySeemsEmptyIsNotIdle() throws Exception {
        untilIdle = Duration.ZERO;
        atRemote.once("createConsumer", first -> {
            atRemote.always("createConsumer", BridgeTest::fail);
            return first.call();
        });

        Bridge bridge = start();

        awaitStatus(bridge, status -> status.state() == State.WAITING);
        assertThat(bridge.isFinished()).isFalse();
    }

    @Test
    @Tag("soak")
    void aRouteWhoseBrokerFallsSilentIsNoLongerIdle() {
        untilIdle = Duration.ZERO;
        Bridge bridge = start();
        until(bridge::isFinished);
        CountDownLatch answer = new CountDownLatch(1);
        try {
            atRemote.once("receive", receive -> {
                answer.await();
                return receive.call();
            });

            awaitStatus(bridge, status -> status.state() == State.WAITING);
            assertThat(bridge.isFinished()).isFalse();
        } finally {
            answer.countDown();
        }
        until(bridge::isFinished);
    }

    @Test
    void anIdleBridgeFinishesAndItsMetricsAreDocumented() throws Exception {
        untilIdle = Duration.ZERO;
        send(3);

        Bridge bridge = start();

        awaitStatus(bridge, status -> status.moved() == 3);
        until(bridge::isFinished);
        try (ProbeServer server = new ProbeServer("127.0.0.1", 0, BridgePages.of(bridge))) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/metrics"))
                    .build();
            String metrics = AdministeredBroker.HTTP
                    .send(request, HttpResponse.BodyHandlers.ofString())
                    .body();
            assertThat(metrics).contains("larchmq_bridge_moved_total{route=\"in queue://" + name + "\"} 3");
            assertThat(metrics).contains("larchmq_bridge_state{name=\"test\",route=");
            assertThat(Files.readString(Path.of("../docs/reference/bridge.md")))
                    .contains(Pattern.compile("larchmq_\\w+")
                            .matcher(metrics)
                            .results()
                            .map(MatchResult::group)
                            .toList());
        }
    }

    @Test
    void deadLettersAreRedrivenToWhereTheyFailed() throws Exception {
        String topic = name + ".events";
        run("destination", "create", name + ".origin");
        run("destination", "create", "topic://" + topic);
        JMSConsumer failed = here.createSharedDurableConsumer(here.createTopic(topic), topic + "::a");
        JMSConsumer other = here.createSharedDurableConsumer(here.createTopic(topic), topic + "::b");
        there.createProducer()
                .send(queue, "without an origin")
                .setProperty("_AMQ_ORIG_ADDRESS", name + ".origin")
                .send(queue, "order")
                .setProperty("_AMQ_ORIG_ADDRESS", topic)
                .setProperty("_AMQ_ORIG_QUEUE", "a")
                .send(queue, "event");
        Address address = Address.parse(name);
        start(new BridgeConfig.Route(true, address, Address.parse(name + ".rejected"), address, true));
        assertDrainedTo(List.of("order", "event"));

        run("message", "redrive", name, "--yes");

        assertThat(here.createConsumer(here.createQueue(name + ".origin"))
                        .receiveBody(String.class, PATIENCE.toMillis()))
                .isEqualTo("order");
        assertThat(failed.receiveBody(String.class, PATIENCE.toMillis())).isEqualTo("event");
        here.createProducer().send(here.createTopic(topic), "next");
        assertThat(other.receiveBody(String.class, PATIENCE.toMillis())).isEqualTo("next");
        assertThat(remote.unsettled(name + ".rejected")).isEqualTo(1);
    }

    @Test
    void aDeadLetterNeedsThePermissionToSendToItsOrigin(@TempDir Path data) throws Exception {
        try (var broker = new AdministeredBroker(data).start()) {
            ours = broker;
            run("permission", "revoke", "loopback", "all", "#");
            run("role", "add", "mover");
            run("permission", "grant", "mover", "send,create", name);
            broker.addUser("mover", "mover");
            try (JMSContext mover = factory(broker).createContext("mover", broker.password)) {
                Message message = mover.createMessage();
                message.setJMSMessageID("ID:1");
                RelayedMessages.keepIdentity(
                        message,
                        message,
                        message.getJMSMessageID(),
                        0,
                        new RelayedDeadLetter(false, "payments", "", ""));

                assertThatThrownBy(() -> mover.createProducer().send(queue, message))
                        .hasMessageContainingAll("its origin", "payments");
            }
        }
    }

    @Test
    void aSubscriptionQueueMovesToAnOrdinaryQueue() {
        Address source = Address.parse("Consumer.A.VirtualTopic." + name);
        there.createProducer().send(there.createQueue(source.name()), "event");

        start(new BridgeConfig.Route(true, source, null, Address.parse(name), false));

        assertThat(here.createConsumer(queue).receiveBody(String.class, PATIENCE.toMillis()))
                .isEqualTo("event");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMalformedUrlEndsTheBridge(boolean isInbound) {
        atRemote.always("setClientID", connect -> {
            throw new IllegalArgumentException("Invalid connect parameters: {password=s3cret}");
        });

        Bridge bridge = start(new BridgeConfig.Route(isInbound, Address.parse(name), null));

        until(bridge::isFinished);
        assertThat(bridge.status().get(0).reason()).contains("correct the URL").doesNotContain("s3cret");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void theLastValueWinsWhenTheBridgeDiesBetweenItsCommits(boolean isInbound, boolean sourceKeepsAll)
            throws Exception {
        AdministeredBroker source = isInbound ? remote : local;
        set(source, "redelivery.delays", "0");
        set(isInbound ? local : remote, "lastValue.key", "key");
        if (!sourceKeepsAll) set(source, "lastValue.key", "key");
        JMSProducer producer = (isInbound ? there : here).createProducer();
        for (String text : List.of("a1", "b1", "a2", "b2")) {
            producer.setProperty("key", text.substring(0, 1)).send(queue, text);
            long sentMillis = System.currentTimeMillis();
            until(() -> System.currentTimeMillis() > sentMillis);
        }
        (isInbound ? atRemote : atLocal).once("commit", commit -> {
            producer.setProperty("key", "a").send(queue, "a3");
            throw new InternalError("killed");
        });
        var route = new BridgeConfig.Route(isInbound, Address.parse(name), null);
        awaitStatus(start(route), status -> status.state() == State.STOPPED);

        start(route);

        until(() -> source.unsettled(name) == 0);
        awaitTexts(isInbound ? here : there, "b2", "a3");
    }

    @Test
    void aBridgedValueDoesNotReplaceOneThatWasSentLater() throws Exception {
        set(local, "lastValue.key", "key");
        Message old = there.createTextMessage("old");
        there.createProducer().setProperty("key", "a").send(queue, old);
        until(() -> System.currentTimeMillis() > old.getJMSTimestamp());
        here.createProducer().setProperty("key", "a").send(queue, "new");
        atRemote.once("commit", BridgeTest::fail);

        start();

        until(() -> remote.unsettled(name) == 0);
        awaitTexts(here, "new", "old");
    }

    private void awaitTexts(JMSContext context, String... expected) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> assertThat(texts(context)).containsExactly(expected));
    }

    private void run(String... command) {
        AdministeredBroker.Ran ran = ours.larchmq(command);
        assertThat(ran.exitCode()).as(ran.out() + ran.err()).isZero();
    }

    private static Object withOneId(Callable<Object> receive) throws Exception {
        Message message = (Message) receive.call();
        if (message != null) message.setJMSMessageID("ID:same");
        return message;
    }

    private static Object fail(Callable<Object> skipped) throws JMSException {
        throw new JMSException("connection lost");
    }

    /** Fails as the client of Classic 6.4.1 does, which keeps its connection. */
    private static Object exceedFrameSize(Callable<Object> skipped) throws JMSException {
        throw new JMSException("Frame size of 2 KB is larger than max allowed 1 KB", "41300");
    }

    private static ConnectionFactory factory(AdministeredBroker broker) {
        return new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port());
    }

    private Bridge start() {
        return start(new BridgeConfig.Route(true, Address.parse(name), null));
    }

    private Brokers brokers() {
        return new Brokers(
                atRemote.of(factory(remote)),
                atLocal.of(factory(ours)),
                getClass().getClassLoader(),
                new TrustedObjects(trusted),
                true);
    }

    private Bridge start(BridgeConfig.Route route) {
        Bridge bridge = new Bridge(
                List.of(route), brokers(), new Bridge.Options("test", untilIdle, Batch.MAX_MESSAGES, forwards));
        bridges.add(bridge);
        bridge.start();
        return bridge;
    }

    private void set(AdministeredBroker broker, String setting, String value) {
        AdministeredBroker.Ran ran = broker.larchmq("destination", "set", "queue://" + name, setting, value);
        assertThat(ran.exitCode()).as(ran.err()).isZero();
    }

    private List<String> send(int count) {
        List<String> texts =
                IntStream.range(0, count).mapToObj(i -> "order " + i).toList();
        for (String text : texts) there.createProducer().send(queue, text);
        return texts;
    }

    private void assertDrainedTo(List<String> expected) throws JMSException {
        until(() -> remote.unsettled(name) == 0);
        assertThat(texts(here)).isEqualTo(expected);
    }

    private List<String> texts(JMSContext context) throws JMSException {
        List<String> texts = new ArrayList<>();
        for (Enumeration<?> all = context.createBrowser(queue).getEnumeration(); all.hasMoreElements(); )
            texts.add(((TextMessage) all.nextElement()).getText());
        return texts;
    }

    private static RouteStatus awaitStatus(Bridge bridge, Predicate<RouteStatus> condition) {
        return await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> bridge.status().get(0), condition);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(condition);
    }
}
