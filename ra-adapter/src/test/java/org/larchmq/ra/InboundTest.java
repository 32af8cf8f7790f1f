package org.larchmq.ra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.resource.spi.InvalidPropertyException;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import javax.naming.Context;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.Broker;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Audit;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.checker.waiting.Await;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.ra.inbound.EndpointActivation;
import org.larchmq.ra.outbound.LarchManagedConnectionFactory;

/** Message-driven beans: activation, transactions, redelivery, reconnecting, deactivation. */
@Timeout(60)
class InboundTest {
    private static final int SECONDS = 20;

    @TempDir
    static Path store;

    @TempDir
    Path data;

    private final TestServer server = new TestServer();
    private final TestPool pool = new TestPool();
    private final LarchResourceAdapter adapter = new LarchResourceAdapter();
    private final BlockingQueue<String> processed = new LinkedBlockingQueue<>();
    private EmbeddedLarchMQ broker;
    /** Null unless the test changes settings at run time. */
    private Broker administered;

    @BeforeAll
    static void configure() throws Exception {
        TestServer.configureTransactions(store);
    }

    @BeforeEach
    void start() throws Exception {
        startBroker(0);
        adapter.setUrl(broker.uri());
        adapter.start(server);
    }

    private void startBroker(int port) {
        broker = EmbeddedLarchMQ.builder().directory(data).port(port).start();
    }

    @AfterEach
    void stop() throws Exception {
        adapter.stop();
        pool.close();
        server.close();
        broker.close();
        if (administered != null) administered.close();
    }

    private static LarchActivationSpec queue(String name) {
        LarchActivationSpec spec = new LarchActivationSpec();
        spec.setDestinationType("jakarta.jms.Queue");
        spec.setDestination(name);
        spec.setMaxSession(3);
        return spec;
    }

    private void send(String queue, int count) {
        try (JMSContext context = broker.connectionFactory().createContext()) {
            for (int i = 0; i < count; i++) context.createProducer().send(context.createQueue(queue), "m" + i);
        }
    }

    private static String[] texts(int count) {
        return IntStream.range(0, count).mapToObj(i -> "m" + i).toArray(String[]::new);
    }

    private List<String> take(int count) throws InterruptedException {
        List<String> taken = new ArrayList<>();
        for (int i = 0; i < count; i++) taken.add(processed.poll(SECONDS, TimeUnit.SECONDS));
        return taken;
    }

    private void process(Message message) throws Exception {
        processed.add(message.getBody(String.class));
    }

    @Test
    void whatABeanSendsIsOneTransactionWithItsMessage() throws Exception {
        LarchManagedConnectionFactory managed = new LarchManagedConnectionFactory();
        managed.setResourceAdapter(adapter);
        ConnectionFactory factory = (ConnectionFactory) managed.createConnectionFactory(pool);
        send("in", 20);
        adapter.endpointActivation(
                new TestBeans(true, message -> {
                    String text = message.getBody(String.class);
                    try (JMSContext context = factory.createContext()) {
                        context.createProducer().send(context.createQueue("out"), text);
                    }
                    boolean isFirst = message.getIntProperty("JMSXDeliveryCount") == 1;
                    if (isFirst && text.endsWith("5")) throw new Exception("thrown by the test");
                }),
                queue("in"));
        adapter.endpointActivation(new TestBeans(true, this::process), queue("out"));
        assertThat(take(20)).containsExactlyInAnyOrder(texts(20));
        assertThat(processed.poll(200, TimeUnit.MILLISECONDS)).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageWhoseBeanFailsComesAgain(boolean isTransacted) throws Exception {
        adapter.endpointActivation(
                new TestBeans(isTransacted, message -> {
                    processed.add(message.getIntProperty("JMSXDeliveryCount") + ", " + message.getJMSRedelivered());
                    if (!message.getJMSRedelivered()) throw new Exception("thrown by the test");
                }),
                queue("in"));
        send("in", 1);
        assertThat(take(2)).containsExactly("1, false", "2, true");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherInstanceTakesOverFromOneThatHangs(boolean isTransacted) throws Exception {
        String uri = startAdministeredBroker();
        LarchManagedConnectionFactory managed = new LarchManagedConnectionFactory();
        managed.setResourceAdapter(adapter);
        ConnectionFactory factory = (ConnectionFactory) managed.createConnectionFactory(pool);
        CountDownLatch release = new CountDownLatch(1);
        adapter.endpointActivation(
                new TestBeans(isTransacted, message -> {
                    String text = message.getBody(String.class) + "/" + message.getIntProperty("JMSXDeliveryCount");
                    boolean hangs = text.equals("m0/1");
                    setConsumerTimeout(hangs ? "1s" : "1h"); // the successor's send may take any time
                    if (hangs) release.await();
                    try (JMSContext context = factory.createContext()) {
                        context.createProducer().send(context.createQueue("out"), text);
                    }
                }),
                queue("in"));
        try (JMSContext context = new LarchConnectionFactory(uri).createContext()) {
            context.createProducer()
                    .setProperty("JMSXGroupID", "g")
                    .send(context.createQueue("in"), "m0")
                    .send(context.createQueue("in"), "m1");
            var out = context.createConsumer(context.createQueue("out"));
            assertThat(out.receiveBody(String.class, 20_000)).startsWith("m0/").isNotEqualTo("m0/1");
            assertThat(out.receiveBody(String.class, 20_000)).startsWith("m1/");

            release.countDown();
            server.awaitIdle();

            assertThat(out.receiveBodyNoWait(String.class)).isEqualTo(isTransacted ? null : "m0/1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pacedBeansGetEveryMessageAndCanPauseWithoutAnAttempt(boolean isTransacted) throws Exception {
        String uri = startAdministeredBroker();
        set(DestinationSettings.CONSUMERS_RATE.name(), "200/s");
        set(DestinationSettings.MAX_DELIVERIES.name(), "1");
        adapter.endpointActivation(
                new TestBeans(isTransacted, message -> {
                    if (!message.getJMSRedelivered()) {
                        LarchMessages.pauseConsumers(message, Duration.ZERO);
                        throw new Exception("thrown by the test");
                    }
                    processed.add(message.getBody(String.class));
                }),
                queue("in"));
        try (JMSContext context = new LarchConnectionFactory(uri).createContext()) {
            for (String text : List.of("a", "b", "c")) context.createProducer().send(context.createQueue("in"), text);
        }

        assertThat(take(3)).containsExactlyInAnyOrder("a", "b", "c");
    }

    private String startAdministeredBroker() throws Exception {
        BrokerSettings defaults = BrokerSettings.defaults(data);
        var small = new BrokerSettings.Store(
                defaults.store().flush(), 1000, 16 << 20, 4 << 20, 16 << 20, 60_000, 4 << 20, 0);
        administered = Broker.startInMemory(
                defaults.with(defaults.network().withPort(0)).with(small), 128 << 20);
        String uri = "tcp://127.0.0.1:" + administered.port();
        adapter.setUrl(uri);
        return uri;
    }

    private void setConsumerTimeout(String value) {
        set(DestinationSettings.CONSUMERS_TIMEOUT.name(), value);
    }

    private void set(String setting, String value) {
        set("queue://in", setting, value);
    }

    private void set(String destination, String setting, String value) {
        administered
                .inspection()
                .administrator()
                .orElseThrow()
                .submit(admin -> admin.changes().set(destination, setting, value))
                .join();
    }

    @Test
    void messagesOfAKeyAreProcessedOneAfterTheOtherAndInOrder() throws Exception {
        Map<String, List<Integer>> heard = new ConcurrentHashMap<>();
        Set<String> busy = ConcurrentHashMap.newKeySet();
        CountDownLatch left = new CountDownLatch(60);
        try (JMSContext context = broker.connectionFactory().createContext()) {
            for (int i = 0; i < 60; i++) {
                context.createProducer()
                        .setProperty("JMSXGroupID", "key" + i % 4)
                        .send(context.createQueue("in"), context.createObjectMessage(i));
            }
        }
        adapter.endpointActivation(
                new TestBeans(true, message -> {
                    String key = message.getStringProperty("JMSXGroupID");
                    if (!busy.add(key)) heard.put("two at once", List.of());
                    if (message.getBody(Integer.class) == 20 && !message.getJMSRedelivered()) {
                        busy.remove(key);
                        throw new Exception("thrown by the test");
                    }
                    heard.computeIfAbsent(key, k -> new ArrayList<>()).add(message.getBody(Integer.class));
                    busy.remove(key);
                    left.countDown();
                }),
                queue("in"));
        assertThat(left.await(SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(heard).hasSize(4);
        assertThat(heard.values()).allSatisfy(key -> assertThat(key).hasSize(15).isSorted());
    }

    /** The specification writes them with hyphens, the platform's ActivationConfigProperty with underscores. */
    @ParameterizedTest
    @ValueSource(strings = {"Auto-acknowledge", "Dups-ok-acknowledge", "Auto_acknowledge", "Dups_ok_acknowledge"})
    void aBeanWithoutTransactionsAcknowledgesInEachMode(String mode) throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setAcknowledgeMode(mode);
        TestBeans beans = new TestBeans(false, this::process);
        adapter.endpointActivation(beans, spec);
        send("in", 5);
        assertThat(take(5)).containsExactlyInAnyOrder(texts(5));
        adapter.endpointDeactivation(beans, spec);
        try (JMSContext context = broker.connectionFactory().createContext()) {
            assertThat(context.createConsumer(context.createQueue("in")).receiveNoWait())
                    .isNull();
        }
    }

    @Test
    void aDurableSubscriptionWithoutAClientIdIsSharedByServers() throws Exception {
        List<MessageEndpointFactory> servers =
                List.of(new TestBeans(true, this::process), new TestBeans(true, this::process));
        LarchActivationSpec spec = queue("news");
        spec.setDestinationType("jakarta.jms.Topic");
        spec.setSubscriptionDurability("Durable");
        spec.setSubscriptionName("reader");
        activateAndHearNews(servers.get(0), spec);
        adapter.endpointActivation(servers.get(1), spec);
        adapter.endpointDeactivation(servers.get(0), spec);
        processed.clear();
        publish("later");
        assertThat(take(1)).containsExactly("later");
        adapter.endpointDeactivation(servers.get(1), spec);
        publish("while nobody listens");
        adapter.endpointActivation(servers.get(0), spec);
        assertThat(take(1)).containsExactly("while nobody listens");
    }

    @Test
    void aDurableSubscriptionWithAClientIdIsThisServersAlone() throws Exception {
        LarchActivationSpec spec = queue("news");
        spec.setDestinationType("jakarta.jms.Topic");
        spec.setSubscriptionDurability("Durable");
        spec.setSubscriptionName("reader");
        spec.setClientId("server-1");
        spec.setMaxSession(1);
        TestBeans beans = new TestBeans(true, this::process);
        activateAndHearNews(beans, spec);
        adapter.endpointDeactivation(beans, spec);
        processed.clear();
        publish("missed");
        spec.setClientId("server-2");
        adapter.endpointActivation(beans, spec);
        publish("other");
        adapter.endpointDeactivation(beans, spec);
        processed.clear();
        spec.setClientId("server-1");
        adapter.endpointActivation(beans, spec);
        assertThat(take(1)).containsExactly("missed");
    }

    private void publish(String text) {
        try (JMSContext context = broker.connectionFactory().createContext()) {
            context.createProducer().send(context.createTopic("news"), text);
        }
    }

    /** The subscription exists from some moment after the activation on, which the log tells. */
    private void activateAndHearNews(MessageEndpointFactory beans, LarchActivationSpec spec) throws Exception {
        CountDownLatch listens = new CountDownLatch(1);
        Logger log = Logger.getLogger(EndpointActivation.class.getName());
        log.setFilter(line -> {
            if (line.getMessage().contains(" listens to ")) listens.countDown();
            return true;
        });
        try {
            adapter.endpointActivation(beans, spec);
            assertThat(listens.await(SECONDS, TimeUnit.SECONDS)).isTrue();
        } finally {
            log.setFilter(null);
        }
        publish("first");
        assertThat(take(1)).containsExactly("first");
    }

    @Test
    void aBeanIsActivatedWithoutABrokerAndConnectedAgainAfterALoss() throws Exception {
        int port = broker.port();
        broker.close();
        adapter.endpointActivation(new TestBeans(true, this::process), queue("in"));
        startBroker(port);
        send("in", 5);
        assertThat(take(5)).containsExactlyInAnyOrder(texts(5));
        broker.close();
        startBroker(port);
        send("in", 10);
        Set<String> heard = new HashSet<>(); // what was not committed when the broker went comes again
        while (heard.size() < 10) heard.addAll(take(1));
        assertThat(heard).containsExactlyInAnyOrder(texts(10));
    }

    @Test
    @Tag("slow")
    void aBeanIsConnectedWhenTheServerHasAThreadForIt() throws Exception {
        server.refuse(2);
        adapter.endpointActivation(new TestBeans(true, this::process), queue("in"));
        send("in", 1);
        assertThat(take(1)).containsExactly("m0");
    }

    @Test
    @Tag("slow")
    void aMessageThatTheServerHasNoThreadForHasNotBeenAttempted() throws Exception {
        adapter.endpointActivation(
                new TestBeans(
                        true,
                        message -> processed.add(
                                message.getBody(String.class) + " " + message.getIntProperty("JMSXDeliveryCount"))),
                queue("in"));
        send("in", 1);
        assertThat(take(1)).containsExactly("m0 1");
        server.awaitIdle(); // a session that still runs takes the next message without asking for a thread
        server.refuse(2);
        send("in", 1);
        assertThat(take(1)).containsExactly("m0 1");
        assertThat(server.hasRefused()).isTrue();
    }

    @Test
    void afterDeactivationNoBeanWorksAndNothingIsLost() throws Exception {
        CountDownLatch working = new CountDownLatch(1);
        TestBeans beans = new TestBeans(true, message -> {
            working.countDown();
            process(message);
        });
        LarchActivationSpec spec = queue("in");
        send("in", 100);
        adapter.endpointActivation(beans, spec);
        assertThat(working.await(SECONDS, TimeUnit.SECONDS)).isTrue();
        adapter.endpointDeactivation(beans, spec);
        int done = processed.size();
        assertThat(beans.released.get()).isPositive();
        try (JMSContext context = broker.connectionFactory().createContext()) {
            var consumer = context.createConsumer(context.createQueue("in"));
            for (String text; (text = consumer.receiveBodyNoWait(String.class)) != null; ) processed.add(text);
        }
        assertThat(done).isBetween(1, 100);
        assertThat(processed).containsExactlyInAnyOrder(texts(100));
    }

    @Test
    void aWrongPropertyIsNamedWithWhatWasExpected() {
        LarchActivationSpec spec = queue("in");
        spec.setSubscriptionDurability("Forever");
        assertThatThrownBy(() -> adapter.endpointActivation(new TestBeans(true, this::process), spec))
                .isInstanceOf(InvalidPropertyException.class)
                .hasMessageContainingAll(
                        "TestBeans$Bean", "subscriptionDurability", "Forever", "Durable or NonDurable");
        assertThatThrownBy(() -> new LarchActivationSpec().validate())
                .hasMessageContainingAll("destinationLookup", "JNDI");
    }

    @Test
    void aDurableSubscriptionOfAQueueIsRefused() {
        LarchActivationSpec spec = queue("in");
        spec.setSubscriptionDurability("Durable");
        spec.setSubscriptionName("reader");
        assertThatThrownBy(spec::validate)
                .isInstanceOf(InvalidPropertyException.class)
                .hasMessageContainingAll("destinationType", "jakarta.jms.Topic", "subscriptionDurability");
    }

    @Test
    void aMessageComesAgainWhenTheServerFailsBeforeItIsPartOfATransaction() throws Exception {
        TestBeans beans = new TestBeans(true, message -> {
            if (!message.getJMSRedelivered()) throw new Exception("thrown by the test");
            process(message);
        });
        beans.unenlisted.set(1);
        adapter.endpointActivation(beans, queue("in"));
        send("in", 1);
        assertThat(take(1)).containsExactly("m0");
    }

    /** WildFly commits in afterDelivery unless the transaction is marked, whatever onMessage has thrown. */
    @Test
    void aMessageComesAgainWhenTheServerFailsInItsTransactionBeforeTheBean() throws Exception {
        TestBeans beans = new TestBeans(true, this::process);
        beans.refusedCalls.set(1);
        adapter.endpointActivation(beans, queue("in"));
        send("in", 1);
        assertThat(take(1)).containsExactly("m0");
    }

    @Test
    void aMessageComesAgainWhenItsTransactionTimesOutInTheBean() throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setMaxSession(1);
        TestBeans beans = new TestBeans(true, message -> {
            if (message.getBody(String.class).equals("m0") && !message.getJMSRedelivered()) {
                TestServer.reap(TestServer.transactions().getTransaction());
            } else {
                process(message);
                reportTheOutcome();
            }
        });
        send("in", 2);
        adapter.endpointActivation(beans, spec);
        assertThat(take(4)).containsExactlyInAnyOrder("m0", "m1", "committed", "committed");
    }

    @Test
    void anApplicationExceptionLeavesTheTransactionToTheServer() throws Exception {
        adapter.endpointActivation(
                new TestBeans(true, message -> {
                    reportTheOutcome();
                    throw new TestBeans.Declined() {
                        private static final long serialVersionUID = 1;
                    };
                }),
                queue("in"));
        send("in", 1);
        assertThat(take(1)).containsExactly("committed");
    }

    private static void failTheCommit() throws Exception {
        InvocationHandler refusing = (resource, method, arguments) -> switch (method.getName()) {
            case "prepare" -> throw new XAException(XAException.XA_RBINTEGRITY);
            case "equals" -> resource == arguments[0];
            case "hashCode", "getTransactionTimeout" -> 0;
            case "isSameRM", "setTransactionTimeout" -> false;
            default -> null;
        };
        Object database =
                Proxy.newProxyInstance(InboundTest.class.getClassLoader(), new Class<?>[] {XAResource.class}, refusing);
        TestServer.transactions().getTransaction().enlistResource((XAResource) database);
    }

    private void reportTheOutcome() throws Exception {
        TestServer.transactions().getTransaction().registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {}

            @Override
            public void afterCompletion(int status) {
                processed.add(status == Status.STATUS_COMMITTED ? "committed" : "status " + status);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"throws in a transaction", "marks its transaction", "cannot commit its transaction", "throws"})
    void aMessageIsADeadLetterAfterTheDeliveriesOfItsBean(String how) throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setMaxDeliveries(2);
        adapter.endpointActivation(
                new TestBeans(how.endsWith("transaction"), message -> {
                    process(message);
                    if (how.startsWith("throws")) throw new Exception("thrown by the test");
                    if (how.startsWith("marks")) TestServer.transactions().setRollbackOnly();
                    else failTheCommit();
                }),
                spec);
        adapter.endpointActivation(
                new TestBeans(
                        true, message -> processed.add(message.getStringProperty("JMS_LARCH_DEAD_LETTER_REASON"))),
                queue("DLQ"));
        send("in", 1);
        assertThat(take(3)).containsExactly("m0", "m0", "maxDeliveries=2 of the message-driven bean");
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void aPauseSparesAMessageTheLimitOfItsBean(boolean isTransacted, boolean asksForDeadLetter) throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setMaxDeliveries(1);
        AtomicInteger calls = new AtomicInteger();
        adapter.endpointActivation(
                new TestBeans(isTransacted, message -> {
                    process(message);
                    if (asksForDeadLetter) LarchMessages.onReturn(message).deadLetter("malformed");
                    if (calls.incrementAndGet() <= 2) LarchMessages.pauseConsumers(message, Duration.ZERO);
                    throw new Exception("thrown by the test");
                }),
                spec);
        adapter.endpointActivation(
                new TestBeans(
                        true, message -> processed.add(message.getStringProperty("JMS_LARCH_DEAD_LETTER_REASON"))),
                queue("DLQ"));
        send("in", 1);
        if (asksForDeadLetter) assertThat(take(2)).containsExactly("m0", "malformed");
        else assertThat(take(4)).containsExactly("m0", "m0", "m0", "maxDeliveries=1 of the message-driven bean");
    }

    /** A large message is staged, and so refused before the commit. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"1, 1", "1, 1500000", "2, 1"})
    void aRefusedSendSparesAMessageTheLimitOfItsBean(int maxDeliveries, int size) throws Exception {
        String uri = startAdministeredBroker();
        set("queue://out", "limit.messages", "1");
        LarchManagedConnectionFactory managed = new LarchManagedConnectionFactory();
        managed.setResourceAdapter(adapter);
        ConnectionFactory factory = (ConnectionFactory) managed.createConnectionFactory(pool);
        LarchActivationSpec spec = queue("in");
        spec.setMaxDeliveries(maxDeliveries);
        adapter.endpointActivation(
                new TestBeans(true, message -> {
                    process(message);
                    try (JMSContext context = factory.createContext()) {
                        context.createProducer().send(context.createQueue("out"), "x".repeat(size));
                    }
                }),
                spec);
        adapter.endpointActivation(new TestBeans(true, message -> processed.add("dead letter")), queue("DLQ"));
        try (JMSContext context = new LarchConnectionFactory(uri).createContext()) {
            context.createProducer().send(context.createQueue("out"), "full").send(context.createQueue("in"), "m0");

            assertThat(take(3)).containsExactly("m0", "m0", "m0");

            set("queue://out", "limit.messages", "2");
            var out = context.createConsumer(context.createQueue("out"));
            assertThat(out.receiveBody(String.class, 20_000)).isEqualTo("full");
            assertThat(out.receiveBody(String.class, 20_000)).hasSize(size);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "throws, 2, maxDeliveries=2 of the message-driven bean",
        "marks its transaction, 2, maxDeliveries=2 of the message-driven bean",
        "cannot commit, 2, maxDeliveries=2 of the message-driven bean",
        "cannot commit and asks for a dead letter, 1, malformed"
    })
    void theLimitAppliesToABeanThatSends(String how, int deliveries, String reason) throws Exception {
        LarchManagedConnectionFactory managed = new LarchManagedConnectionFactory();
        managed.setResourceAdapter(adapter);
        ConnectionFactory factory = (ConnectionFactory) managed.createConnectionFactory(pool);
        LarchActivationSpec spec = queue("in");
        spec.setMaxDeliveries(2);
        adapter.endpointActivation(
                new TestBeans(true, message -> {
                    process(message);
                    try (JMSContext context = factory.createContext()) {
                        context.createProducer().send(context.createQueue("out"), "result");
                    }
                    if (how.endsWith("dead letter"))
                        LarchMessages.onReturn(message).deadLetter("malformed");
                    if (how.equals("throws")) throw new Exception("thrown by the test");
                    if (how.startsWith("marks")) TestServer.transactions().setRollbackOnly();
                    else failTheCommit();
                }),
                spec);
        adapter.endpointActivation(
                new TestBeans(
                        true, message -> processed.add(message.getStringProperty("JMS_LARCH_DEAD_LETTER_REASON"))),
                queue("DLQ"));
        send("in", 1);
        assertThat(take(deliveries)).containsOnly("m0");
        assertThat(take(1)).containsExactly(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"transaction manager", "client"})
    void aMessageWhoseTransactionTimesOutIsADeadLetterAfterTheDeliveriesOfItsBean(String noticedBy) throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setMaxDeliveries(1);
        CountDownLatch mayReturn = new CountDownLatch(1);
        TestBeans beans = new TestBeans(true, message -> {
            process(message);
            if (noticedBy.equals("client")) mayReturn.await();
            else TestServer.reap(TestServer.transactions().getTransaction());
            processed.add("returns");
        });
        if (noticedBy.equals("client")) beans.branchTimeoutSeconds = 1;
        adapter.endpointActivation(beans, spec);
        adapter.endpointActivation(
                new TestBeans(true, message -> {
                    processed.add(message.getStringProperty("JMS_LARCH_DEAD_LETTER_REASON"));
                    mayReturn.countDown();
                }),
                queue("DLQ"));
        send("in", 1);
        assertThat(take(3)).containsExactlyInAnyOrder("m0", "maxDeliveries=1 of the message-driven bean", "returns");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theBrokerLearnsTheExceptionOfABean(boolean isTransacted) throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setMaxDeliveries(1);
        adapter.endpointActivation(
                new TestBeans(isTransacted, message -> {
                    throw new Exception("the database is down");
                }),
                spec);
        adapter.endpointActivation(
                new TestBeans(
                        true,
                        message -> processed.add("cause: " + message.getStringProperty("JMS_LARCH_DEAD_LETTER_CAUSE"))),
                queue("DLQ"));
        send("in", 1);
        assertThat(take(1)).singleElement().asString().contains("the database is down");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedMessageWaitsForTheDelayOfItsBean(boolean isTransacted) throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setMaxSession(1);
        spec.setRedeliveryDelay(3_600_000);
        send("in", 10);
        adapter.endpointActivation(
                new TestBeans(isTransacted, message -> {
                    process(message);
                    throw new Exception("thrown by the test");
                }),
                spec);
        assertThat(take(10)).containsExactly(texts(10));
    }

    @Test
    void asManyInstancesAsMaxSessionWorkAtOnce() throws Exception {
        CyclicBarrier together = new CyclicBarrier(3);
        LarchActivationSpec spec = queue("in");
        TestBeans beans = new TestBeans(true, message -> {
            together.await(SECONDS, TimeUnit.SECONDS);
            process(message);
        });
        send("in", 9);
        adapter.endpointActivation(beans, spec);
        assertThat(take(9)).containsExactlyInAnyOrder(texts(9));
        adapter.endpointDeactivation(beans, spec);
        assertThat(beans.released).hasValue(3);
    }

    @Test
    @Tag("slow")
    void messagesThatAreLentTogetherHaveATransactionEach() throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setMaxMessages(10);
        send("in", 100);
        adapter.endpointActivation(
                new TestBeans(true, message -> {
                    boolean fails = message.getBody(String.class).endsWith("5") && !message.getJMSRedelivered();
                    if (fails) throw new Exception("thrown by the test");
                    process(message);
                }),
                spec);
        assertThat(take(100)).containsExactlyInAnyOrder(texts(100));
    }

    /** Activates a bean that cannot listen, and returns what is logged until it gives up. */
    private List<String> logOf(LarchActivationSpec spec) throws Exception {
        Logger log = Logger.getLogger(EndpointActivation.class.getName());
        log.setFilter(line -> !processed.add(line.getLevel() + " " + line.getMessage()));
        try {
            spec.setInitialReconnectDelay(1);
            spec.setMaxReconnectDelay(5);
            spec.setMaxReconnectAttempts(4);
            adapter.endpointActivation(new TestBeans(true, this::process), spec);
            return take(2);
        } finally {
            log.setFilter(null);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "failover:(%s)"})
    void anOutageIsLoggedOnceAndTheBeanGivesUpAfterItsAttempts(String url) throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setUrl(url.formatted("tcp://127.0.0.1:1") + "?user=ann&password=hidden");
        List<String> log = logOf(spec);
        assertThat(log.get(0)).contains("WARNING", "TestBeans$Bean", "queue in", "127.0.0.1:1", "every 5 ms");
        assertThat(log.get(1)).contains("SEVERE", "maxReconnectAttempts=4");
        assertThat(log).noneMatch(line -> line.contains("hidden"));
    }

    @Test
    void aLookupThatFindsNothingIsRetriedAndNeverAQueueOfThatName() throws Exception {
        send("in", 1);
        LarchActivationSpec spec = queue("in");
        spec.setDestinationLookup("jms/in");
        assertThat(logOf(spec)).allMatch(line -> line.contains("cannot listen to destinationLookup=jms/in"));
    }

    @Test
    void aLookupThatFindsAnotherTypeOfDestinationIsRefused() throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setDestinationLookup("dynamicTopics/in");
        System.setProperty(Context.INITIAL_CONTEXT_FACTORY, "org.larchmq.jms.LarchInitialContextFactory");
        try {
            assertThat(logOf(spec).get(0))
                    .contains("WARNING", "destinationLookup=dynamicTopics/in", "destinationType=jakarta.jms.Queue");
        } finally {
            System.clearProperty(Context.INITIAL_CONTEXT_FACTORY);
        }
    }

    @Test
    void aBeanLogsInWithItsOwnUser() throws Exception {
        broker.close();
        broker = EmbeddedLarchMQ.builder().user("ann", "secret").start();
        LarchActivationSpec spec = queue("in");
        spec.setUrl(broker.uri());
        spec.setUser("ann");
        spec.setPassword("secret");
        TestBeans beans = new TestBeans(true, this::process);
        adapter.endpointActivation(beans, spec);
        try (JMSContext context = broker.connectionFactory().createContext("ann", "secret")) {
            context.createProducer().send(context.createQueue("in"), "m0");
        }
        assertThat(take(1)).containsExactly("m0");
    }

    @Test
    void branchesOfADeadServerAreRecovered() throws Exception {
        LarchActivationSpec spec = queue("in");
        try (var context = new org.larchmq.jms.LarchXAConnectionFactory(broker.uri()).createXAContext()) {
            XAResource resource = context.getXAResource();
            Xid branch = new TestXid();
            resource.start(branch, XAResource.TMNOFLAGS);
            context.createProducer().send(context.createQueue("in"), "prepared");
            resource.end(branch, XAResource.TMSUCCESS);
            resource.prepare(branch);
        }
        XAResource[] resources = adapter.getXAResources(new LarchActivationSpec[] {spec, queue("other")});
        assertThat(resources).hasSize(1);
        Xid[] found = resources[0].recover(XAResource.TMSTARTRSCAN);
        assertThat(found).hasSize(1);
        resources[0].commit(found[0], false);
        adapter.endpointActivation(new TestBeans(true, this::process), spec);
        assertThat(take(1)).containsExactly("prepared");
    }

    private record TestXid() implements Xid {
        @Override
        public int getFormatId() {
            return 4712;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {1};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }

    @Test
    @Tag("slow")
    void aBeanThatOutlastsItsDeactivationEndsItsTransaction() throws Exception {
        CountDownLatch mayReturn = new CountDownLatch(1);
        LarchActivationSpec spec = queue("in");
        spec.setUrl(broker.uri() + "?closeTimeout=1s");
        TestBeans beans = new TestBeans(true, message -> {
            reportTheOutcome();
            process(message);
            mayReturn.await();
        });
        adapter.endpointActivation(beans, spec);
        send("in", 1);
        assertThat(take(1)).containsExactly("m0");
        adapter.endpointDeactivation(beans, spec);
        mayReturn.countDown();
        assertThat(take(1)).containsExactly("committed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBeanThatDeactivatesItselfEndsItsMessageAndThenItsConnection(boolean isTransacted) throws Exception {
        LarchActivationSpec spec = queue("in");
        spec.setClientId("bean");
        spec.setMaxSession(1);
        spec.setMaxMessages(3);
        CompletableFuture<TestBeans> self = new CompletableFuture<>();
        self.complete(new TestBeans(isTransacted, message -> {
            adapter.endpointDeactivation(self.get(), spec);
            process(message);
        }));
        send("in", 3);
        adapter.endpointActivation(self.get(), spec);
        assertThat(take(1)).containsExactly("m0");
        server.awaitIdle();
        try (JMSContext context = broker.connectionFactory().createContext()) {
            context.setClientID("bean"); // refused while the bean's connection is open
            var consumer = context.createConsumer(context.createQueue("in"));
            List<String> left = new ArrayList<>();
            for (String text; (text = consumer.receiveBodyNoWait(String.class)) != null; ) left.add(text);
            assertThat(left).containsExactlyInAnyOrder("m1", "m2");
        }
        assertThat(self.get().released.get()).isOne();
    }

    @Test
    @Tag("slow")
    void allInstancesOfABeanShareOneCloseTimeout() throws Exception {
        int instances = 10;
        CountDownLatch mayReturn = new CountDownLatch(1);
        LarchActivationSpec spec = queue("in");
        spec.setMaxSession(instances);
        spec.setUrl(broker.uri() + "?closeTimeout=1s");
        TestBeans beans = new TestBeans(true, message -> {
            process(message);
            mayReturn.await();
        });
        adapter.endpointActivation(beans, spec);
        send("in", instances);
        assertThat(take(instances)).containsExactlyInAnyOrder(texts(instances));
        long begin = System.nanoTime();
        adapter.endpointDeactivation(beans, spec);
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin);
        mayReturn.countDown();
        Await.until("all instances are released", () -> beans.released.get() == instances);
        assertThat(seconds).isLessThan(instances - 2);
    }

    @Test
    void aBeanListensAgainWhenItsPermissionIsBack() throws Exception {
        Rules access = new Rules();
        broker.close();
        broker = EmbeddedLarchMQ.builder()
                .settings(settings -> settings.with(access))
                .start();
        LarchActivationSpec spec = queue("in");
        spec.setUrl(broker.uri());
        adapter.endpointActivation(new TestBeans(true, this::process), spec);
        send("in", 1);
        assertThat(take(1)).containsExactly("m0");
        try (JMSContext context = broker.connectionFactory().createContext()) {
            var witness = context.createConsumer(context.createQueue("other"));
            access.rules = AccessRules.CLOSED;
            assertThatThrownBy(() -> witness.receive(SECONDS * 1000)).hasMessageContaining("has closed a consumer");
        }
        access.rules = AccessRules.FRESH;
        send("in", 1);
        assertThat(take(1)).containsExactly("m0");
    }

    /** Lets everybody in, with rules that a test can change. */
    private static final class Rules implements Access, Authenticator {
        volatile AccessRules rules = AccessRules.FRESH;

        @Override
        public AccessRules rules() {
            return rules;
        }

        @Override
        public Audit audit() {
            return event -> {};
        }

        @Override
        public Access access() {
            return this;
        }

        @Override
        public CompletableFuture<Void> change(UnaryOperator<AccessRules> change) {
            rules = change.apply(rules);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Boolean> authenticate(String user, String password) {
            return CompletableFuture.completedFuture(true);
        }
    }
}
