package org.larchmq.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.InvalidDestinationRuntimeException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.LarchMessages;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jms.JmsException;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("slow")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class TopicListenerTest {
    @AutoClose
    private final EmbeddedLarchMQ broker =
            Applications.configure(EmbeddedLarchMQ.builder()).start();

    private final List<String> seen = new CopyOnWriteArrayList<>();

    record Warehouse(List<String> seen) {
        @TopicListener(topic = "orders", subscription = "warehouse", tags = "${tags}", selector = "${selector:}")
        void on(String event) {
            seen.add(event);
        }
    }

    private ApplicationContextRunner application() {
        return Applications.runner().withPropertyValues("larchmq.broker-url=" + broker.uri());
    }

    private ApplicationContextRunner warehouse(String tags, List<String> into) {
        return application().withBean(Warehouse.class, into).withPropertyValues("tags=" + tags);
    }

    /** The tag of an event is its first word. */
    private void publish(String... events) {
        try (var jms = new LarchConnectionFactory(broker.uri()).createContext()) {
            for (String event : events) {
                jms.createProducer()
                        .send(
                                jms.createTopic("orders"),
                                LarchMessages.tagged(jms.createTextMessage(event), event.split(" ")[0]));
            }
        }
    }

    private static void awaitEvents(List<String> actual, String... expected) {
        await().atMost(Applications.WAIT).untilAsserted(() -> assertThat(actual).containsExactlyInAnyOrder(expected));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void addingRemovingAndRestoringATagLosesNothing(boolean isPooled) {
        String pool = "larchmq.pool.enabled=" + isPooled;
        warehouse("paid", seen)
                .withPropertyValues(pool)
                .run(context -> assertThat(context).hasNotFailed());
        publish("paid 1", "refunded 1");
        warehouse("paid, refunded", seen).withPropertyValues(pool).run(context -> {
            publish("refunded 2");
            awaitEvents(seen, "paid 1", "refunded 2");
        });
        seen.clear();
        publish("paid 3");
        warehouse("refunded", seen).withPropertyValues(pool).run(context -> {
            publish("paid 4", "refunded 4");
            awaitEvents(seen, "refunded 4");
        });
        seen.clear();
        warehouse("paid", seen).withPropertyValues(pool).run(context -> awaitEvents(seen, "paid 3", "paid 4"));
    }

    @Test
    void lazyInitializationStillSubscribes() {
        warehouse("paid", seen)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> {
                    publish("paid 1");
                    awaitEvents(seen, "paid 1");
                });
    }

    @Test
    void overlappingVersionsGetOnlyTheirOwnTags() {
        List<String> seenByNew = new CopyOnWriteArrayList<>();
        warehouse("placed", seen)
                .run(older -> warehouse("paid", seenByNew).run(newer -> {
                    publish("placed 1", "paid 1", "expired 1", "placed 2", "paid 2");
                    awaitEvents(seen, "placed 1", "placed 2");
                    awaitEvents(seenByNew, "paid 1", "paid 2");
                }));
    }

    record Configured(List<String> seen) {
        @JmsListener(destination = "orders", subscription = "warehouse", selector = "JMS_LARCH_TAG = 'paid'")
        void on(String event) {
            seen.add(event);
        }
    }

    @Test
    void takesOverTheSubscriptionOfAPlainListenerWithItsBacklog() {
        try (var jms = new LarchConnectionFactory(broker.uri()).createContext()) {
            jms.createSharedDurableConsumer(jms.createTopic("orders"), "warehouse", "JMS_LARCH_TAG = 'paid'");
        }
        publish("paid 1");
        warehouse("paid,refunded", seen).run(context -> awaitEvents(seen, "paid 1"));
    }

    /** Stands for the web server, which starts before the listeners. */
    private record EarlySender(Runnable send) implements SmartLifecycle {
        @Override
        public void start() {
            send.run();
        }

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }

        @Override
        public int getPhase() {
            return 0;
        }
    }

    @Test
    void subscriptionExistsBeforeTheListenersStartAndTheSelectorAppliesToo() {
        warehouse("paid,it's 🌲", seen)
                .withPropertyValues("selector=JMSPriority = 4 OR JMSPriority = 5")
                .withBean(EarlySender.class, () -> new EarlySender(() -> publish("placed 1", "paid 1")))
                .run(context -> {
                    LarchTemplate larch = context.getBean(LarchTemplate.class);
                    larch.send(OutboundMessage.toTopic("orders", "urgent")
                            .tag("paid")
                            .priority(9));
                    larch.send(OutboundMessage.toTopic("orders", "other")
                            .tag("placed")
                            .priority(5));
                    larch.send(OutboundMessage.toTopic("orders", "tree").tag("it's 🌲"));
                    awaitEvents(seen, "paid 1", "tree");
                });
    }

    record Audit(List<String> seen) {
        @Batched(size = "2", maxWait = "1m")
        @TopicListener(topic = "orders", subscription = "audit")
        void on(List<String> events) {
            seen.add(events.toString());
        }
    }

    @Test
    void listenerWithoutTagsGetsEverythingAlsoInLists() {
        application().withBean(Audit.class, seen).run(context -> {
            publish("placed 1");
            context.getBean(LarchTemplate.class).send(OutboundMessage.toTopic("orders", "untagged"));
            awaitEvents(seen, "[placed 1, untagged]");
        });
    }

    @Test
    void applicationStartsWithoutABroker(CapturedOutput output) {
        String url = broker.uri() + "?startupMaxReconnectAttempts=0";
        broker.close();
        warehouse("paid", seen)
                .withPropertyValues("larchmq.broker-url=" + url)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output).containsOnlyOnce("LMQ661");
    }

    record Archive(List<String> seen) {
        @TopicListener(topic = "topic://orders.#", subscription = "archive")
        void on(String event) {
            seen.add("archived " + event);
        }
    }

    private ApplicationContextRunner warehouseWithoutBroker(String options) {
        broker.close();
        return warehouse("paid", seen)
                .withPropertyValues("larchmq.broker-url=" + broker.uri() + "?startupMaxReconnectAttempts=0" + options);
    }

    private EmbeddedLarchMQ restartBroker() {
        return Applications.configure(EmbeddedLarchMQ.builder())
                .port(broker.port())
                .start();
    }

    private static void sendPaid(AssertableApplicationContext context, String event) {
        context.getBean(LarchTemplate.class)
                .send(OutboundMessage.toTopic("orders", event).tag("paid").group("1"));
    }

    @ParameterizedTest
    @CsvSource({
        "'', spring.jms.cache.enabled=true, false",
        "'', spring.jms.cache.enabled=true, true",
        "'', larchmq.pool.enabled=true, false",
        "'', spring.jms.client-id=shop-1, true",
        "&clientId=shop-1, spring.jms.cache.enabled=true, false",
        "&clientId=shop-1, larchmq.pool.enabled=true, true"
    })
    void sendCreatesTheSubscriptionsThatFailedAtStartup(
            String options, String property, boolean isTransactional, CapturedOutput output) {
        try (TestDatabase database = new TestDatabase(TestDatabase.Product.H2)) {
            var transaction = new TransactionTemplate(new DataSourceTransactionManager(database.pool));
            warehouseWithoutBroker(options)
                    .withPropertyValues(property)
                    .withBean(Archive.class, seen)
                    .withBean(DataSource.class, () -> database.pool)
                    .run(context -> {
                        var listeners = context.getBean(JmsListenerEndpointRegistry.class);
                        listeners.stop(); // so that no container subscribes before the send
                        try (EmbeddedLarchMQ restarted = restartBroker()) {
                            if (isTransactional) transaction.executeWithoutResult(status -> sendPaid(context, "1"));
                            else sendPaid(context, "1");
                            listeners.start();
                            awaitEvents(seen, "1", "archived 1");
                            context.close();
                        }
                    });
        }
        assertThat(output.getAll().lines().filter(line -> line.contains("LMQ661")))
                .singleElement()
                .asString()
                .contains("'warehouse'", "'archive'", "Remedy");
    }

    @Test
    void sendWorksAfterTheContainerHasSubscribed() {
        warehouseWithoutBroker("")
                .withPropertyValues("spring.jms.client-id=shop-1")
                .run(context -> {
                    try (EmbeddedLarchMQ restarted = restartBroker()) {
                        var container =
                                (DefaultMessageListenerContainer) context.getBean(JmsListenerEndpointRegistry.class)
                                        .getListenerContainers()
                                        .iterator()
                                        .next();
                        await().atMost(Applications.WAIT).until(container::isRegisteredWithDestination);
                        sendPaid(context, "1");
                        awaitEvents(seen, "1");
                        context.close();
                    }
                });
    }

    @Test
    void refusedSubscriptionFailsOnlySendsToItsTopicUntilTheCauseIsGone() {
        warehouseWithoutBroker("").run(context -> {
            var listeners = context.getBean(JmsListenerEndpointRegistry.class);
            listeners.stop();
            try (EmbeddedLarchMQ restarted = restartBroker();
                    var jms = restarted.connectionFactory().createContext()) {
                jms.createSharedDurableConsumer(jms.createTopic("returns"), "warehouse")
                        .close();
                assertThatThrownBy(() -> sendPaid(context, "1"))
                        .isInstanceOf(JmsException.class)
                        .hasMessageContainingAll("Warehouse.on", "returns", "Remedy");
                LarchTemplate larch = context.getBean(LarchTemplate.class);
                larch.send(OutboundMessage.toQueue("orders", "queued"));
                larch.send(OutboundMessage.toTopic("news", "published"));

                jms.unsubscribe("warehouse");
                sendPaid(context, "2");
                listeners.start();
                awaitEvents(seen, "2");
                context.close();
            }
        });
    }

    @Test
    void secondInstanceWithTheSameClientIdIsToldTheRemedy() {
        var instance = warehouse("paid", seen).withPropertyValues("spring.jms.client-id=shop");
        instance.run(first -> instance.run(second -> {
            assertThatThrownBy(() -> sendPaid(second, "1")).hasMessageContainingAll("Warehouse.on", "no client id");
            first.close();
            await().atMost(Applications.WAIT).ignoreExceptions().untilAsserted(() -> sendPaid(second, "2"));
            awaitEvents(seen, "2");
        }));
    }

    @Test
    void containerThatIgnoresItsClientIdSubscribesWithoutItAtStartup() {
        var containers = new DefaultJmsListenerContainerFactory();
        containers.setConnectionFactory(new LarchConnectionFactory(broker.uri()));
        containers.setSessionTransacted(true);
        containers.setCacheLevel(DefaultMessageListenerContainer.CACHE_NONE);
        containers.setClientId("shop");
        warehouse("paid", seen)
                .withBean("jmsListenerContainerFactory", DefaultJmsListenerContainerFactory.class, () -> containers)
                .withBean(EarlySender.class, () -> new EarlySender(() -> publish("paid 1")))
                .run(context -> awaitEvents(seen, "paid 1"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "tags=; leave tags out",
                "spring.jms.listener.session.transacted=false; would lose a message",
                "tags=*; leave tags out",
                "tags=paid || refunded; leave tags out",
                "selector=region ==; cannot subscribe"
            })
    void badSettingStopsTheApplication(String property, String remedy) {
        warehouse("paid", seen)
                .withPropertyValues(property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("Warehouse.on")
                        .hasStackTraceContaining(remedy));
    }

    record Returns() {
        @TopicListener(topic = "${topic:returns}", subscription = "${subscription:warehouse}")
        void on(String event) {}
    }

    @Test
    void subscriptionOfAnotherApplicationIsNotReplaced() {
        ContextConsumer<AssertableApplicationContext> isRefused =
                context -> assertThat(context).getFailure().hasStackTraceContaining("Returns.on cannot subscribe");
        warehouse("paid", seen)
                .run(context -> application().withBean(Returns.class).run(isRefused));
        publish("paid 1");
        application().withBean(Returns.class).run(isRefused);
        warehouse("paid", seen).run(context -> awaitEvents(seen, "paid 1"));
    }

    @ParameterizedTest
    @CsvSource({"x, 1025, at most 1024 characters", "$larchmq.mqtt:, 1, reserved for MQTT"})
    void invalidSubscriptionNameStopsTheApplication(String part, int times, String reason) {
        application()
                .withBean(Returns.class)
                .withPropertyValues("subscription=" + part.repeat(times))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("Returns.on")
                        .hasStackTraceContaining(reason));
    }

    @Test
    void invalidTopicNameStopsTheApplication() {
        application()
                .withBean(Returns.class)
                .withPropertyValues("topic=" + "x".repeat(5000))
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("Returns.on cannot subscribe"));
    }

    static class OneNameOnTwoTopics {
        @TopicListener(topic = "orders", subscription = "warehouse")
        void order(String event) {}

        @TopicListener(topic = "returns", subscription = "warehouse")
        void giveBack(String event) {}
    }

    static class TwoAnnotations {
        @JmsListener(destination = "orders")
        @TopicListener(topic = "orders", subscription = "warehouse")
        void on(String event) {}
    }

    @Test
    void listenerThatWouldReadSomethingElseStopsTheApplication() {
        application()
                .withBean(OneNameOnTwoTopics.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("A subscription has one topic"));
        try (var jms = new LarchConnectionFactory(broker.uri()).createContext()) {
            assertThatThrownBy(() -> jms.unsubscribe("warehouse"))
                    .as("no subscription is left")
                    .isInstanceOf(InvalidDestinationRuntimeException.class);
        }
        application()
                .withBean(TwoAnnotations.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("its own method"));
        warehouse("paid", seen)
                .withBean(ConnectionFactory.class, () -> new LarchConnectionFactory(broker.uri()))
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("the starter's ConnectionFactory"));
    }

    @ParameterizedTest
    @CsvSource({"false, reads a queue", "true, neither durable nor shared"})
    void subscriptionThatSpringIgnoresIsWarnedOf(boolean readsTopics, String problem, CapturedOutput output) {
        application()
                .withBean(Configured.class, seen)
                .withBean(Audit.class, seen)
                .withPropertyValues("spring.jms.pub-sub-domain=" + readsTopics)
                .run(context -> assertThat(output)
                        .containsOnlyOnce("LMQ660")
                        .contains(problem, "@TopicListener(topic = \"orders\", subscription = \"warehouse\")"));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void listenerThatLosesFailedMessagesIsWarnedOf(boolean isTransacted, boolean isWarnedOf, CapturedOutput output) {
        application()
                .withBean(Configured.class, seen)
                .withPropertyValues("spring.jms.listener.session.transacted=" + isTransacted)
                .run(context -> assertThat(output.getAll().contains("LMQ671 The listener of 'orders'"))
                        .isEqualTo(isWarnedOf));
    }
}
