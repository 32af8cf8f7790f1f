import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.smallrye.mutiny.Multi;
import io.smallrye.reactive.messaging.amqp.IncomingAmqpMetadata;
import io.smallrye.reactive.messaging.amqp.OutgoingAmqpMetadata;
import io.vertx.core.json.JsonObject;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.Sender;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.reactive.messaging.Channel;
import org.eclipse.microprofile.reactive.messaging.Emitter;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.eclipse.microprofile.reactive.messaging.Message;
import org.eclipse.microprofile.reactive.messaging.Outgoing;

/**
 * What users of SmallRye Reactive Messaging, and so of Quarkus, do. One application has the channels of all scenarios, on
 * the connector's defaults: bare addresses, and an anonymous link for sending.
 */
public final class SmallRyeScenarios {
    private static final List<Integer> NUMBERS = IntStream.range(0, 120).boxed().toList();

    private final Scenarios run;
    private final String prefix = Scenarios.unusedName();
    private final Shop shop;

    @ApplicationScoped
    public static class Shop {
        private final BlockingQueue<Message<?>> quotes = new LinkedBlockingQueue<>();
        private final BlockingQueue<Message<?>> urgent = new LinkedBlockingQueue<>();
        private final BlockingQueue<Integer> confirmed = new LinkedBlockingQueue<>();

        @Inject
        @Channel("prices")
        Emitter<String> prices;

        public Emitter<String> prices() {
            return prices;
        }

        public BlockingQueue<Integer> confirmed() {
            return confirmed;
        }

        public BlockingQueue<Message<?>> quotes() {
            return quotes;
        }

        public BlockingQueue<Message<?>> urgent() {
            return urgent;
        }

        /** A stream, because the client reorders an emitter's messages once that has to buffer some of them. */
        @Outgoing("limited")
        public Multi<Message<Integer>> overfill() {
            return Multi.createFrom().iterable(NUMBERS).map(number -> Message.of(number, () -> {
                confirmed.add(number);
                return CompletableFuture.completedFuture(null);
            }));
        }

        @Incoming("orders")
        @Outgoing("shipments")
        public JsonObject ship(String order) {
            return new JsonObject().put("shipped", order);
        }

        @Incoming("requests")
        @Outgoing("replies")
        public Message<String> reply(Message<String> request) {
            IncomingAmqpMetadata from = request.getMetadata(IncomingAmqpMetadata.class).orElseThrow();
            return request.withPayload("re: " + request.getPayload())
                    .addMetadata(OutgoingAmqpMetadata.builder()
                            .withAddress(from.getReplyTo())
                            .withCorrelationId(from.getId())
                            .build());
        }

        @Incoming("quotes")
        public CompletionStage<Void> quote(Message<String> quote) {
            quotes.add(quote);
            return quote.ack();
        }

        @Incoming("urgent")
        public CompletionStage<Void> hurry(Message<String> order) {
            urgent.add(order);
            return order.ack();
        }

        @Incoming("invalid")
        public void fail(String order) {
            throw new IllegalStateException("cannot process the order");
        }

        @Incoming("retried")
        public CompletionStage<Void> postpone(Message<String> order) {
            return order.nack(new IllegalStateException("the warehouse is busy"));
        }
    }

    SmallRyeScenarios(Scenarios run) throws Exception {
        this.run = run;
        System.setProperty("amqp-host", run.url.getHost());
        System.setProperty("amqp-port", "" + run.url.getPort());
        try (Peer peer = new Peer(run.url)) {
            for (String channel : List.of("orders", "requests", "urgent", "invalid", "retried"))
                peer.put("queue", configure("incoming", channel));
            for (String channel : List.of("shipments", "replies", "limited"))
                peer.put("queue", configure("outgoing", channel));
            peer.put("topic", configure("incoming", "quotes"));
            peer.put("topic", configure("outgoing", "prices"));
        }
        System.setProperty("mp.messaging.incoming.urgent.selector", "AMQPriority > 6");
        // the default strategy also rejects, but then closes the connections of all channels
        System.setProperty("mp.messaging.incoming.invalid.failure-strategy", "reject");
        System.setProperty("mp.messaging.incoming.retried.failure-strategy", "modified-failed");
        System.setProperty("org.slf4j.simpleLogger.log.io.smallrye.reactive.messaging", "off"); // failures are intended
        ConfigProvider.getConfig(); // registers the configuration for the container
        shop = SeContainerInitializer.newInstance()
                .addBeanClasses(Shop.class)
                .initialize()
                .select(Shop.class)
                .get();
    }

    private String configure(String direction, String channel) {
        System.setProperty("mp.messaging." + direction + "." + channel + ".connector", "smallrye-amqp");
        System.setProperty("mp.messaging." + direction + "." + channel + ".address", address(channel));
        return address(channel);
    }

    private String address(String channel) {
        return channel + "." + prefix;
    }

    private static org.apache.qpid.protonj2.client.Message<String> text(String body) {
        return org.apache.qpid.protonj2.client.Message.create(body);
    }

    public void processorMovesMessagesBetweenQueues(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", address("orders"), "tea", "x".repeat(500_000));
            Receiver shipments = peer.receiver("queue", address("shipments"));
            for (String order : List.of("tea", "x".repeat(500_000))) {
                byte[] json = (byte[]) Peer.next(shipments).message().body();
                Scenarios.expect(new JsonObject(new String(json, StandardCharsets.UTF_8)).getString("shipped"), order);
            }
        }
    }

    public void emitterReachesExistingTopics(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            Receiver configured = peer.receiver("topic", address("prices"));
            Receiver wildcard = peer.receiver("topic", name + ".*");
            shop.prices().send("1.08");
            shop.prices()
                    .send(Message.of("0.85")
                            .addMetadata(OutgoingAmqpMetadata.builder()
                                    .withAddress(name + ".gbp")
                                    .build()));
            Scenarios.expect(Peer.take(configured, 1), List.of("1.08"));
            Scenarios.expect(Peer.take(wildcard, 1), List.of("0.85"));
        }
    }

    public void channelSubscribesToExistingTopic(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            Sender sender = peer.sender("topic", address("quotes"));
            long deadline = System.nanoTime() + SECONDS.toNanos(Scenarios.TIMEOUT_SECONDS);
            Message<?> quote = null;
            while (quote == null && System.nanoTime() < deadline) { // the channel attaches in the background
                Peer.send(sender, text("1.08").annotation("x-opt-tenant", "shop"));
                quote = shop.quotes().poll(50, MILLISECONDS);
            }
            Scenarios.expect(quote == null ? null : quote.getPayload(), "1.08");
            var metadata = quote.getMetadata(IncomingAmqpMetadata.class).orElseThrow();
            Scenarios.expect(metadata.getMessageAnnotations().getValue().values().contains("shop"), true);
        }
    }

    public void requestGetsItsReply(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            Receiver replies = peer.connection.openDynamicReceiver();
            Peer.send(peer.sender("queue", address("requests")), text("ping").messageId("m-1").replyTo(replies.address()));
            var reply = Peer.next(replies).message();
            Scenarios.expect(List.of(reply.body(), reply.correlationId()), List.of("re: ping", "m-1"));
        }
    }

    public void selectorLeavesOtherMessages(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            Sender sender = peer.sender("queue", address("urgent"));
            Peer.send(sender, text("normal"));
            Peer.send(sender, text("urgent").priority((byte) 9));
            Scenarios.expect(Scenarios.next(shop.urgent()).getPayload(), "urgent");
            Scenarios.expect(peer.rest(address("urgent")), List.of("normal"));
        }
    }

    public void failedMessagesAreDeadLettered(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            for (String channel : List.of("invalid", "retried")) {
                peer.put("queue", address(channel), channel);
                Scenarios.expect(peer.deadLetter(address(channel)), channel);
            }
        }
    }

    public void fullQueueLosesNothing(String name) throws Exception {
        List<Integer> confirmed = new ArrayList<>();
        while (confirmed.size() < 50) confirmed.add(Scenarios.next(shop.confirmed()));
        try (Peer peer = new Peer(run.url)) {
            Scenarios.expect(Peer.take(peer.receiver("queue", address("limited")), NUMBERS.size()), NUMBERS);
        }
        while (confirmed.size() < NUMBERS.size()) confirmed.add(Scenarios.next(shop.confirmed()));
        Scenarios.expect(confirmed.stream().sorted().toList(), NUMBERS);
    }
}
