import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.qpid.protonj2.client.Client;
import org.apache.qpid.protonj2.client.ClientOptions;
import org.apache.qpid.protonj2.client.Delivery;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.apache.qpid.protonj2.client.Sender;
import org.apache.qpid.protonj2.client.Session;
import org.apache.qpid.protonj2.client.StreamSenderMessage;
import org.apache.qpid.protonj2.client.Tracker;

/** What users of protonj2-client do. */
final class ProtonJ2Scenarios {
    private final Scenarios run;

    ProtonJ2Scenarios(Scenarios run) {
        this.run = run;
    }

    private static ReceiverOptions manual() {
        return new ReceiverOptions().autoAccept(false);
    }

    public void messageArrivesUnchanged(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            Map<String, Object> body = Map.of("articles", List.of("tea", 2L));
            Peer.send(
                    peer.sender("queue", name),
                    Message.create(body).messageId("m-1").property("count", (short) 2).annotation("x-opt-tenant", "shop"));
            Message<Object> got = Peer.next(peer.connection.openReceiver(name)).message();
            Scenarios.expect(
                    List.of(got.body(), got.messageId(), got.property("count"), got.annotation("x-opt-tenant")),
                    List.of(body, "m-1", (short) 2, "shop"));
        }
    }

    public void bareNameReachesExistingTopic(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            Receiver subscriber = peer.receiver("topic", name);
            Receiver bare = peer.connection.openReceiver(name).openFuture().get();
            Peer.send(peer.connection.openSender(name), Message.create("link"));
            peer.connection.send(Message.create("relay").to(name));
            Scenarios.expect(Peer.take(subscriber, 2), List.of("link", "relay"));
            Scenarios.expect(Peer.take(bare, 2), List.of("link", "relay"));
        }
    }

    public void optionInAddress(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name, "tea");
            Receiver receiver = peer.connection.openReceiver(name + "?consumer-priority=5");
            if (run.differs("Consumer priority", false, true))
                Scenarios.expectRefusal("remove", () -> receiver.openFuture().get());
            else Scenarios.expect(Peer.take(receiver, 1), List.of("tea"));
        }
    }

    public void selectorLeavesOtherMessages(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            Sender sender = peer.sender("queue", name);
            for (int priority : List.of(5, 2)) Peer.send(sender, Message.create(priority).priority((byte) priority));
            Scenarios.expect(Peer.take(peer.selecting(name, "AMQPriority < 4"), 1), List.of(2));
            Scenarios.expect(peer.rest(name), List.of(5));
        }
    }

    public void requestGetsItsReply(String name) throws Exception {
        try (Peer client = new Peer(run.url);
                Peer server = new Peer(run.url)) {
            Receiver replies = client.connection.openDynamicReceiver();
            Peer.send(client.sender("queue", name), Message.create("ping").replyTo(replies.address()));
            String replyTo = Peer.next(server.receiver("queue", name)).message().replyTo();
            Peer.send(server.connection.openSender(replyTo), Message.create("pong"));
            Scenarios.expect(Peer.take(replies, 1), List.of("pong"));
        }
    }

    public void eachOutcomeTakesEffect(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name, "tea");
            Receiver receiver = peer.connection.openReceiver(name, manual());
            Peer.next(receiver).release();
            Peer.next(receiver).modified(true, false);
            Delivery third = Peer.next(receiver);
            Scenarios.expect(third.message().deliveryCount(), 1L);
            third.reject("shop:invalid", "no such article");
            Scenarios.expect(peer.deadLetter(name), "tea");
        }
    }

    public void closingLinkLeavesOtherSession(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name, "kept");
            peer.put("queue", name + ".closed", "returned");
            Receiver kept = peer.connection.openReceiver(name, manual());
            Receiver closed = peer.connection.openSession().openReceiver(name + ".closed", manual());
            Delivery held = Peer.next(kept);
            Peer.next(closed);
            closed.close();
            Scenarios.expect(peer.rest(name), List.of());
            held.accept();
            kept.close();
            Scenarios.expect(peer.rest(name), List.of());
            Scenarios.expect(Peer.take(peer.receiver("queue", name + ".closed"), 1), List.of("returned"));
        }
    }

    public void transactionMovesMessageOrNothing(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name, "tea");
            peer.put("queue", name + ".out");
            Session session = peer.connection.openSession();
            Receiver receiver = session.openReceiver(name);
            Sender sender = session.openSender(name + ".out");
            session.beginTransaction();
            sender.send(Message.create("undone " + Peer.take(receiver, 1)));
            session.rollbackTransaction();
            session.beginTransaction();
            sender.send(Message.create("done " + Peer.take(receiver, 1)));
            session.commitTransaction();
            receiver.close();
            Scenarios.expect(List.of(peer.rest(name), peer.rest(name + ".out")), List.of(List.of(), List.of("done [tea]")));
        }
    }

    public void transactionCollectsBatchOfOneGroup(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            Sender sender = peer.sender("queue", name);
            for (int number = 0; number < 6; number++) Peer.send(sender, Message.create(number).groupId("g"));
            Session session = peer.connection.openSession();
            Receiver receiver = session.openReceiver(name);
            for (List<Integer> batch : List.of(List.of(0, 1, 2), List.of(3, 4, 5))) {
                session.beginTransaction();
                Scenarios.expect(Peer.take(receiver, 3), batch);
                session.commitTransaction();
            }
            receiver.close();
            Scenarios.expect(peer.rest(name), List.of());
        }
    }

    public void transactionsOfTwoSessionsAreIndependent(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name);
            Session undone = peer.connection.openSession().beginTransaction();
            Session done = peer.connection.openSession().beginTransaction();
            undone.openSender(name).send(Message.create("undone"));
            done.openSender(name).send(Message.create("done"));
            undone.close();
            done.commitTransaction();
            Scenarios.expect(peer.rest(name), List.of("done"));
        }
    }

    public void commitAfterCloseOfReceiverIncludesAcceptance(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name, "tea");
            Session session = peer.connection.openSession().beginTransaction();
            try (Receiver receiver = session.openReceiver(name)) {
                Peer.next(receiver);
            }
            session.commitTransaction();
            Scenarios.expect(peer.rest(name), List.of());
        }
    }

    public void largeMessageIsStreamed(String name) throws Exception {
        byte[] content = new byte[2_000_000];
        new Random(1).nextBytes(content);
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name);
            StreamSenderMessage message = peer.connection.openStreamSender(name).beginMessage();
            try (OutputStream body = message.body()) {
                for (int at = 0; at < content.length; at += 100_000) body.write(content, at, 100_000);
            }
            message.tracker().awaitAccepted(Scenarios.TIMEOUT_SECONDS, SECONDS);
            var delivery = peer.connection.openStreamReceiver(name).receive(Scenarios.TIMEOUT_SECONDS, SECONDS);
            Scenarios.expect(delivery.message().body().readAllBytes(), content);
        }
    }

    public void abortedMessageIsDiscarded(String name) throws Exception {
        try (Peer peer = new Peer(run.url)) {
            peer.put("queue", name);
            var sender = peer.connection.openStreamSender(name);
            StreamSenderMessage aborted = sender.beginMessage();
            OutputStream body = aborted.body();
            body.write(new byte[300_000]);
            body.flush();
            aborted.abort();
            sender.send(Message.create("tea")).awaitAccepted(Scenarios.TIMEOUT_SECONDS, SECONDS);
            Scenarios.expect(peer.rest(name), List.of("tea"));
        }
    }

    public void durableSubscriptionSurvivesItsConnection(String name) throws Exception {
        Client owner = Client.create(new ClientOptions().id(name));
        try (Peer peer = new Peer(run.url, owner)) {
            peer.put("topic", name);
            peer.connection.openDurableReceiver(name, "audit").openFuture().get().detach();
            peer.put("topic", name, "missed");
        }
        try (Peer peer = new Peer(run.url, owner)) {
            Scenarios.expect(Peer.take(peer.connection.openDurableReceiver(name, "audit"), 1), List.of("missed"));
        }
    }

    public void fullQueueBlocksOnlyItsSender(String name) throws Exception {
        List<Integer> numbers = IntStream.range(0, 1200).boxed().toList();
        try (Peer peer = new Peer(run.url)) {
            Sender sender = peer.sender("queue", "limited." + name);
            List<Tracker> sent = new ArrayList<>();
            while (sent.size() < 50) sent.add(sender.send(Message.create(sent.size())));
            var sending = new FutureTask<>(() -> {
                while (sent.size() < numbers.size()) sent.add(sender.send(Message.create(sent.size())));
                return sent;
            });
            new Thread(sending).start();
            peer.put("queue", name, "tea");
            Scenarios.expect(peer.rest(name), List.of("tea"));
            Scenarios.expect(Peer.take(peer.receiver("queue", "limited." + name), numbers.size()), numbers);
            for (Tracker tracker : sending.get()) tracker.awaitAccepted(Scenarios.TIMEOUT_SECONDS, SECONDS);
        }
    }
}
