import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.camel.CamelContext;
import org.apache.camel.Exchange;
import org.apache.camel.Message;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.amqp.AMQPComponent;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.model.RouteDefinition;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.client.Receiver;

/** What users of camel-amqp do. The component is Spring JMS on Qpid JMS. */
final class CamelScenarios {
    private final Scenarios run;
    private final CamelContext camel = new DefaultCamelContext();
    private final ProducerTemplate template;

    CamelScenarios(Scenarios run) {
        this.run = run;
        System.setProperty("org.slf4j.simpleLogger.log.org.apache.camel.processor", "off"); // failures are intended
        camel.addComponent("amqp", new AMQPComponent(new JmsConnectionFactory(run.url)));
        camel.start();
        template = camel.createProducerTemplate();
    }

    private synchronized String route(String from, Consumer<RouteDefinition> steps) throws Exception {
        String id = Scenarios.unusedName();
        RouteBuilder.addRoutes(camel, builder -> steps.accept(builder.from(from).routeId(id)));
        return id;
    }

    private BlockingQueue<Message> collect(String from) throws Exception {
        BlockingQueue<Message> arrivals = new LinkedBlockingQueue<>();
        route(from, route -> route.process(exchange -> arrivals.add(exchange.getMessage())));
        return arrivals;
    }

    /** The simple listener container has subscribed when its route has started; the default one subscribes later. */
    private BlockingQueue<Message> subscribe(String topic) throws Exception {
        return collect("amqp:topic:" + topic + "?consumerType=Simple");
    }

    private static Object nextBody(BlockingQueue<Message> arrivals) throws InterruptedException {
        return Scenarios.next(arrivals).getBody();
    }

    public void routeKeepsBodiesAndHeaders(String name) throws Exception {
        byte[] large = new byte[1_000_000];
        new Random(1).nextBytes(large);
        route("amqp:queue:" + name, route -> route.to("amqp:queue:" + name + ".out"));
        BlockingQueue<Message> arrivals = collect("amqp:queue:" + name + ".out");
        for (Object body : List.of("thé", Map.of("count", 2), large)) {
            template.sendBodyAndHeaders("amqp:queue:" + name, body, Map.of("region", "eu", "JMSCorrelationID", "c-1"));
            Message got = Scenarios.next(arrivals);
            Scenarios.expect(got.getBody(), body);
            Scenarios.expect(List.of(got.getHeader("region"), got.getHeader("JMSCorrelationID")), List.of("eu", "c-1"));
        }
    }

    public void wildcardSubscriberGetsSendsToBareName(String name) throws Exception {
        BlockingQueue<Message> exact = subscribe(name + ".eur");
        BlockingQueue<Message> wildcard = subscribe(name + ".*");
        try (Peer peer = new Peer(run.url)) {
            Peer.send(
                    peer.connection.openSender(name + ".eur"), org.apache.qpid.protonj2.client.Message.create("1.08"));
        }
        Scenarios.expect(nextBody(exact), "1.08");
        Scenarios.expect(nextBody(wildcard), "1.08");
    }

    public void selectorsDivideQueue(String name) throws Exception {
        BlockingQueue<Message> small = collect("amqp:queue:" + name + "?selector=amount<10");
        BlockingQueue<Message> large = collect("amqp:queue:" + name + "?selector=amount>9");
        for (int amount : List.of(20, 1)) template.sendBodyAndHeader("amqp:queue:" + name, "" + amount, "amount", amount);
        Scenarios.expect(List.of(nextBody(small), nextBody(large)), List.of("1", "20"));
    }

    public void requestGetsItsReply(String name) throws Exception {
        route("amqp:queue:" + name, route -> route.process(exchange -> exchange.getMessage()
                .setBody("re: " + exchange.getMessage().getBody())));
        String requests = "amqp:queue:" + name + "?requestTimeout=60000";
        Scenarios.expect(template.requestBody(requests, "temporary"), "re: temporary");
        String shared = requests + "&receiveTimeout=100&replyTo=" + name + ".replies";
        Scenarios.expect(template.requestBody(shared, "shared"), "re: shared");
    }

    public void transactedRouteRetriesAndDeadLetters(String name) throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        String transacted = "?transacted=true&lazyCreateTransactionManager=false&cacheLevelName=CACHE_CONSUMER";
        route("amqp:queue:" + name + transacted, route -> route.to(
                        "amqp:queue:" + name + ".out" + transacted)
                .process(exchange -> failIfPoison(exchange, attempts, Integer.MAX_VALUE)));
        try (Peer peer = new Peer(run.url)) {
            Receiver out = peer.receiver("queue", name + ".out");
            peer.put("queue", name, "poison");
            Scenarios.expect(peer.deadLetter(name), "poison");
            Scenarios.expect(attempts.get(), 10);
            peer.put("queue", name, "tea");
            Scenarios.expect(Peer.take(out, 1), List.of("tea"));
        }
    }

    /** On its defaults, a transacted route opens a connection for each message. */
    public void uncachedTransactedRouteDeadLetters(String name) throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name, "poison", "tea");
            route("amqp:queue:" + name + "?transacted=true", route -> route.process(
                            exchange -> failIfPoison(exchange, attempts, Integer.MAX_VALUE))
                    .to("amqp:queue:" + name + ".out"));
            Scenarios.expect(peer.deadLetter(name), "poison");
            Scenarios.expect(Peer.take(peer.receiver("queue", name + ".out"), 1), List.of("tea"));
        }
    }

    public void failedMessageSucceedsInTheEnd(String name) throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        route("amqp:queue:" + name + "?acknowledgementModeName=CLIENT_ACKNOWLEDGE", route -> route.process(
                        exchange -> failIfPoison(exchange, attempts, 4))
                .to("amqp:queue:" + name + ".out"));
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name, "poison", "tea");
            Scenarios.expect(Set.copyOf(Peer.take(peer.receiver("queue", name + ".out"), 2)), Set.of("poison", "tea"));
        }
    }

    private static void failIfPoison(Exchange exchange, AtomicInteger attempts, int failures) {
        if (exchange.getMessage().getBody().equals("poison") && attempts.incrementAndGet() <= failures)
            throw new IllegalStateException("cannot process the order");
    }

    public void concurrentConsumersGetEachMessageOnce(String name) throws Exception {
        List<Integer> numbers = IntStream.range(0, 60).boxed().toList();
        BlockingQueue<Message> arrivals = collect("amqp:queue:" + name + "?concurrentConsumers=3&maxMessagesPerTask=5");
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name, numbers.stream().map(String::valueOf).toArray());
        }
        List<Integer> received = new ArrayList<>();
        while (received.size() < numbers.size()) received.add(Integer.valueOf((String) nextBody(arrivals)));
        Scenarios.expect(received.stream().sorted().toList(), numbers);
    }

    public void durableSubscriptionSurvivesItsRoute(String name) throws Exception {
        String options = "&clientId=" + name + "&durableSubscriptionName=audit";
        String first = route("amqp:topic:" + name + "?consumerType=Simple" + options, route -> route.stop());
        camel.getRouteController().stopRoute(first);
        template.sendBody("amqp:topic:" + name, "missed");
        Scenarios.expect(nextBody(collect("amqp:topic:" + name + "?receiveTimeout=500" + options)), "missed");
    }

    public void delayedMessageComesLater(String name) throws Exception {
        template.sendBody("amqp:queue:" + name + "?deliveryDelay=86400000", "tomorrow");
        template.sendBody("amqp:queue:" + name + "?deliveryDelay=200", "soon");
        Scenarios.expect(nextBody(collect("amqp:queue:" + name)), "soon");
    }

    public void fullyQualifiedQueueName(String name) throws Exception {
        String endpoint = "amqp:queue:" + name + "::" + name + "-billing";
        if (run.differs("`address::queue`", false, true)) {
            Scenarios.expectRefusal("shared", () -> {
                template.sendBody(endpoint, "tea");
                return null;
            });
        } else {
            template.sendBody(endpoint, "tea");
            Scenarios.expect(nextBody(collect(endpoint)), "tea");
        }
    }
}
