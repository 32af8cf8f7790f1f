package org.larchmq.ra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Destination;
import jakarta.jms.JMSContext;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ActivationSpec;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.checker.waiting.Await;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.larchmq.jms.destination.LarchQueue;
import org.larchmq.jms.destination.LarchTopic;
import org.larchmq.ra.inbound.EndpointActivation;
import org.larchmq.ra.outbound.LarchManagedConnectionFactory;

/** How a message-driven bean finds its broker, its destination and its subscription. */
@Timeout(60)
class ActivationTest {
    private static final int SECONDS = 20;
    private static final Destination IN = new LarchQueue("in"), NEWS = new LarchTopic("news");

    private final EmbeddedLarchMQ broker =
            EmbeddedLarchMQ.builder().user("ann", "secret").start();
    private final TestServer server = new TestServer();
    private final LarchResourceAdapter adapter = new LarchResourceAdapter();
    private final Logger log = Logger.getLogger(EndpointActivation.class.getName());
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final TestBeans.Bean hearing = message -> heard.add(message.getBody(String.class));

    @BeforeEach
    void start() throws ResourceException {
        TestNames.install();
        TestNames.bind("jms/in", IN);
        TestNames.bind("jms/news", NEWS);
        log.setFilter(line -> !lines.add(line.getMessage()));
        adapter.setUrl(broker.uri());
        adapter.setUserName("ann");
        adapter.setPassword("secret");
        adapter.start(server);
    }

    @AfterEach
    void stop() {
        adapter.stop();
        server.close();
        broker.close();
        log.setFilter(null);
        TestNames.uninstall();
    }

    private static LarchActivationSpec of(String destinationLookup) {
        LarchActivationSpec spec = new LarchActivationSpec();
        spec.setDestinationLookup(destinationLookup);
        spec.setMaxSession(1);
        spec.setInitialReconnectDelay(10);
        return spec;
    }

    /** Returns the bean's first line in the log. */
    private String activate(LarchActivationSpec spec, TestBeans.Bean bean) throws Exception {
        adapter.endpointActivation(new TestBeans(false, bean), spec);
        return lines.poll(SECONDS, TimeUnit.SECONDS);
    }

    private void listen(LarchActivationSpec spec) throws Exception {
        assertThat(activate(spec, hearing)).contains(" listens to ");
    }

    private void send(Destination to) {
        try (JMSContext context = broker.connectionFactory().createContext("ann", "secret")) {
            context.createProducer().send(to, "hello");
        }
    }

    private void hear(int times) throws InterruptedException {
        for (int i = 0; i < times; i++)
            assertThat(heard.poll(SECONDS, TimeUnit.SECONDS)).isEqualTo("hello");
    }

    /** Returns a bean that can find the broker only through a connection factory of this name. */
    private LarchActivationSpec throughFactory(String name) throws ResourceException {
        adapter.setUrl("tcp://127.0.0.1:1");
        LarchManagedConnectionFactory managed = new LarchManagedConnectionFactory();
        managed.setResourceAdapter(adapter);
        managed.setUrl(broker.uri());
        TestNames.bind(name, managed.createConnectionFactory(new TestPool()));
        LarchActivationSpec spec = of("jms/in");
        spec.setConnectionFactoryLookup(name);
        return spec;
    }

    @Test
    void aDestinationOfTheApplicationIsFound() throws Exception {
        TestNames.bind("java:app/jms/in", IN);
        listen(of("java:app/jms/in"));
        send(IN);
        hear(1);
    }

    @Test
    void aDestinationThatIsBoundLaterIsFound() throws Exception {
        assertThat(activate(of("jms/late"), hearing)).contains("LMQ702", "destinationLookup=jms/late");
        TestNames.bind("jms/late", IN);
        send(IN);
        hear(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jms/broker", "java:app/jms/broker"})
    void aBeanHasTheBrokerOfItsConnectionFactory(String name) throws Exception {
        listen(throughFactory(name));
        send(IN);
        hear(1);
    }

    @Test
    void recoveryFindsTheConnectionFactoryOfAnApplication() throws Exception {
        for (int i = 0; i < 10; i++) { // beans of other applications, which lack the name
            LarchActivationSpec broken = of("jms/in");
            broken.setConnectionFactoryLookup("java:app/jms/broker");
            assertThat(activate(broken, hearing)).contains("LMQ702");
        }
        listen(throughFactory("java:app/jms/broker"));
        ActivationSpec[] fromTheLog = {throughFactory("java:app/jms/broker")};
        FutureTask<XAResource[]> recovery = new FutureTask<>(() -> adapter.getXAResources(fromTheLog));
        new Thread(recovery).start();
        assertThat(recovery.get()).hasSize(1);
        assertThat(recovery.get()[0].recover(XAResource.TMSTARTRSCAN)).isEmpty();
    }

    @Test
    void recoveryThatFindsNoBrokerDoesNotLookComplete() throws Exception {
        LarchActivationSpec spec = of("jms/in");
        spec.setConnectionFactoryLookup("jms/missing");
        assertThatThrownBy(() -> adapter.getXAResources(new ActivationSpec[] {spec}))
                .isInstanceOf(ResourceException.class)
                .hasMessageContaining("connectionFactoryLookup=jms/missing");
        assertThat(adapter.getXAResources(new ActivationSpec[] {spec, of("jms/in")}))
                .hasSize(1);
    }

    @Test
    void beansLeaveTheClientIdOfTheAdapterToItsPool() throws Exception {
        adapter.setUrl("tcp://127.0.0.1:" + broker.port() + "?clientId=shop");
        listen(of("jms/in"));
        listen(of("jms/news"));
    }

    @Test
    void aBeanHasTheClientIdOfItsOwnUrl() throws Exception {
        LarchActivationSpec spec = of("jms/in");
        spec.setUrl("tcp://127.0.0.1:" + broker.port() + "?clientId=shop");
        listen(spec);
        assertThat(activate(spec, hearing)).contains("LMQ702", "shop");
    }

    @Test
    void aWrongPasswordIsLoggedWithTheBeanAndNotShown() throws Exception {
        adapter.setPassword("guessed");
        assertThat(activate(of("jms/in"), hearing))
                .contains("LMQ702", "TestBeans$Bean", "retries", "password")
                .doesNotContain("guessed");
    }

    @Test
    void aDurableSubscriptionOfALookedUpQueueIsRefused() {
        LarchActivationSpec spec = of("jms/in");
        spec.setDestinationType("jakarta.jms.Queue");
        spec.setSubscriptionDurability("Durable");
        spec.setSubscriptionName("reader");
        assertThatThrownBy(spec::validate).hasMessageContaining("jakarta.jms.Topic for subscriptionDurability");
    }

    @Test
    void eachBeanWithoutASubscriptionNameGetsEveryMessage() throws Exception {
        listen(of("jms/news"));
        listen(of("jms/news"));
        send(NEWS);
        hear(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Durable", "NonDurable"})
    void beansOfOneSubscriptionWorkOnDifferentMessagesAtOnce(String durability) throws Exception {
        LarchActivationSpec spec = of("jms/news");
        spec.setSubscriptionName("reader");
        spec.setSubscriptionDurability(durability);
        CyclicBarrier both = new CyclicBarrier(2);
        TestBeans.Bean meeting = message -> {
            if (!heard.isEmpty()) return;
            both.await(SECONDS, TimeUnit.SECONDS);
            heard.add(message.getJMSMessageID());
        };
        for (int i = 0; i < 2; i++) assertThat(activate(spec, meeting)).contains(" listens to ");
        for (int i = 0; i < 10; i++) send(NEWS);
        Await.until("both beans have a message", () -> heard.size() == 2);
        assertThat(heard).doesNotHaveDuplicates();
    }
}
