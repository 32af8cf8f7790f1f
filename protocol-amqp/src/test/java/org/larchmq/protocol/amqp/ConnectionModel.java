package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.amqp.RawClient.begin;
import static org.larchmq.protocol.amqp.RawClient.encode;
import static org.larchmq.protocol.amqp.RawClient.outcome;
import static org.larchmq.protocol.amqp.RawClient.receiver;
import static org.larchmq.protocol.amqp.RawClient.sender;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

/**
 * Sends random, pipelined frames on one connection, and checks each frame of the broker against where the messages must be.
 * Sessions share their handles and delivery ids, so that a frame which reaches the wrong session has an effect.
 */
final class ConnectionModel {
    private static final int SESSIONS = 3, HANDLES = 4, COORDINATOR_CHANNEL = SESSIONS;
    /** Stays below the attempts for a dead letter, and the releases for a delay. */
    private static final int MAX_RETURNS = 1;

    private enum Place {
        UNSENT,
        QUEUED,
        HELD,
        ENLISTED,
        GONE
    }

    private static final class Message {
        final String text;
        final String queue;
        Place place = Place.UNSENT;
        int returns;

        Message(String text, String queue) {
            this.text = text;
            this.queue = queue;
        }
    }

    private static final class Session {
        final int channel;
        final Map<Integer, Link> links = new TreeMap<>();
        final TreeMap<Long, Delivery> unsettled = new TreeMap<>();
        final Set<Long> unanswered = new HashSet<>();
        long nextDeliveryId;
        long transfersRead;
        long transferLimit = 100_000;

        Session(int channel) {
            this.channel = channel;
        }
    }

    private static final class Link {
        final Session session;
        final int handle;
        final String queue;
        final boolean receives;
        final ByteArrayOutputStream arriving = new ByteArrayOutputStream();
        long arrivingId;
        long deliveryCount;
        long deliveryLimit;
        int drainsWithoutCredit;
        boolean hasLeft;
        Message sending;
        long sendingId;

        Link(Session session, int handle, String queue, boolean receives) {
            this.session = session;
            this.handle = handle;
            this.queue = queue;
            this.receives = receives;
        }
    }

    private record Delivery(long id, Link link, Message message) {}

    private static final class Transaction {
        final Binary id;
        final List<Message> sent = new ArrayList<>();
        final Map<Delivery, Boolean> acceptedAndSettled = new LinkedHashMap<>();
        boolean mustFail;

        Transaction(Binary id) {
            this.id = id;
        }
    }

    private final RawClient client;
    private final List<String> queues;
    private final Random random;
    private final Map<Integer, Session> sessions = new TreeMap<>();
    private final Map<String, Message> messages = new LinkedHashMap<>();
    private final List<Transaction> transactions = new ArrayList<>();
    private final Map<String, Integer> events = new TreeMap<>();
    private int attaches;

    ConnectionModel(RawClient client, List<String> queues, long seed) throws IOException {
        this.client = client.open(new Open().setContainerId("model").setMaxFrameSize(512));
        this.queues = queues;
        this.random = new Random(seed);
        sessions.put(0, new Session(0));
        client.on(COORDINATOR_CHANNEL).send(begin());
        client.send(sender(0, null).setTarget(new Coordinator()));
    }

    /** How often each kind of step has happened. */
    Map<String, Integer> events() {
        return events;
    }

    void step() throws IOException {
        int channel = random.nextInt(SESSIONS);
        Session session = sessions.get(channel);
        client.on(channel);
        if (session == null) {
            client.send(begin());
            sessions.put(channel, new Session(channel));
            return;
        }
        int handle = random.nextInt(HANDLES);
        Link link = session.links.get(handle);
        int dice = random.nextInt(100);
        if (dice < 1) end(session);
        else if (dice < 10) declareOrDischarge();
        else if (dice < 20) catchUp();
        else if (dice < 45) settle(session);
        else if (link == null) attach(session, handle);
        else if (dice < 51) detach(link);
        else if (link.receives) flow(link);
        else send(link);
    }

    /** Closes the connection, and returns the messages that must be left in a queue. */
    Map<String, Set<String>> finish() throws IOException {
        for (Session session : List.copyOf(sessions.values())) end(session);
        while (!transactions.isEmpty()) discharge(transactions.remove(0), random.nextBoolean());
        client.send(new Close());
        await(frame -> frame instanceof Close close && close.getError() == null);
        Map<String, Set<String>> left = new TreeMap<>();
        for (String queue : queues) left.put(queue, new HashSet<>());
        for (Message message : messages.values()) {
            if (message.place == Place.QUEUED) left.get(message.queue).add(message.text);
        }
        return left;
    }

    private void count(String event) {
        events.merge(event, 1, Integer::sum);
    }

    private <T> T anyOf(Collection<T> values) {
        return List.copyOf(values).get(random.nextInt(values.size()));
    }

    // ---- links and sessions

    private void attach(Session session, int handle) throws IOException {
        Link link = new Link(session, handle, anyOf(queues), random.nextBoolean());
        session.links.put(handle, link);
        Attach attach = link.receives ? receiver(handle, link.queue) : sender(handle, link.queue);
        client.send(attach.setName("link" + attaches++));
    }

    private void detach(Link link) throws IOException {
        leave(link);
        client.send(new Detach().setHandle(link.handle).setClosed(random.nextBoolean()));
        await(frame -> frame instanceof Detach detach && detach.getError() == null);
        assertThat(client.channelOfFrame).isEqualTo(link.session.channel);
        link.session.links.remove(link.handle);
        count("detach");
    }

    private void end(Session session) throws IOException {
        session.links.values().forEach(this::leave);
        client.on(session.channel).send(new End());
        await(frame -> frame instanceof End end && end.getError() == null);
        assertThat(session.unanswered).as("sends without an outcome").isEmpty();
        sessions.remove(session.channel);
        count("end");
    }

    /** The deliveries stay in the session's map, so that a later step may settle one too late. */
    private void leave(Link link) {
        link.hasLeft = true;
        for (Delivery delivery : link.session.unsettled.values()) {
            if (delivery.link == link) delivery.message.place = Place.QUEUED;
        }
    }

    private void flow(Link link) throws IOException {
        int credit = random.nextInt(6);
        int window = random.nextInt(3) == 0 ? random.nextInt(4) : 1000;
        // a lower limit binds the broker only once it has read it
        link.deliveryLimit = Math.max(link.deliveryLimit, link.deliveryCount + credit);
        link.session.transferLimit = Math.max(link.session.transferLimit, link.session.transfersRead + window);
        boolean drain = random.nextInt(4) == 0;
        if (drain && credit == 0) link.drainsWithoutCredit++;
        client.send(client.flow(link.handle, (int) link.deliveryCount, credit)
                .setIncomingWindow(window)
                .setDrain(drain));
        if (random.nextInt(3) > 0) return;
        long readBefore = link.session.transfersRead;
        catchUp();
        link.session.transferLimit = readBefore + window;
    }

    /** Reads the frames that the broker has sent so far. */
    private void catchUp() throws IOException {
        client.on(COORDINATOR_CHANNEL).send(client.flow(0, 0, 0).clearHandle().setEcho(true));
        await(frame -> frame instanceof Flow flow && !flow.hasHandle());
    }

    // ---- messages

    private void send(Link link) throws IOException {
        if (link.sending != null) {
            finishSending(link);
            return;
        }
        Message message = new Message(messages.size() + "x".repeat(random.nextInt(4) * 400), link.queue);
        messages.put(message.text, message);
        Transfer transfer = client.transfer(link.handle);
        byte[] header = encode(new Header().setDurable(random.nextBoolean()));
        link.sending = message;
        link.sendingId = transfer.getDeliveryId();
        Transaction transaction = transactions.isEmpty() || random.nextBoolean() ? null : anyOf(transactions);
        if (transaction != null) transfer.setState(new TransactionalState().setTxnId(transaction.id));
        client.send(transfer.setMore(true), header);
        if (transaction == null && random.nextInt(4) == 0) return;
        finishSending(link);
        if (transaction == null) return;
        message.place = Place.UNSENT;
        transaction.sent.add(message);
    }

    private void finishSending(Link link) throws IOException {
        client.send(new Transfer().setHandle(link.handle), FrameClient.text(link.sending.text));
        link.session.unanswered.add(link.sendingId);
        link.sending.place = Place.QUEUED;
        link.sending = null;
    }

    /** Settles a run of consecutive deliveries, whichever links they came on. */
    private void settle(Session session) throws IOException {
        if (session.unsettled.isEmpty()) return;
        List<Delivery> run = new ArrayList<>();
        long first = anyOf(session.unsettled.keySet());
        for (long id = first; session.unsettled.containsKey(id) && (id == first || random.nextBoolean()); id++)
            run.add(session.unsettled.remove(id));
        Disposition frame = outcome(first, Accepted.getInstance()).setLast(first + run.size() - 1);
        boolean mayReturn = run.stream().allMatch(delivery -> delivery.message.returns < MAX_RETURNS);
        int dice = mayReturn ? random.nextInt(4) : 0;
        Transaction transaction = dice < 2 || transactions.isEmpty() ? null : anyOf(transactions);
        if (dice == 1) frame.setState(Released.getInstance());
        if (transaction != null) {
            frame.setSettled(random.nextBoolean())
                    .setState(new TransactionalState().setTxnId(transaction.id).setOutcome(Accepted.getInstance()));
        }
        for (Delivery delivery : run) {
            if (delivery.link.hasLeft) {
                if (transaction != null) transaction.mustFail = true;
                continue;
            }
            if (dice > 0) delivery.message.returns++;
            if (transaction != null) transaction.acceptedAndSettled.put(delivery, frame.getSettled());
            delivery.message.place = transaction != null ? Place.ENLISTED : dice == 1 ? Place.QUEUED : Place.GONE;
        }
        client.send(frame);
    }

    // ---- transactions

    private void declareOrDischarge() throws IOException {
        if (transactions.size() > random.nextInt(4))
            discharge(transactions.remove(random.nextInt(transactions.size())), random.nextInt(3) > 0);
        else transactions.add(new Transaction(((Declared) request(new Declare())).getTxnId()));
    }

    private void discharge(Transaction transaction, boolean commit) throws IOException {
        boolean commits = commit && !transaction.mustFail;
        for (Message message : transaction.sent) message.place = commits ? Place.QUEUED : Place.GONE;
        transaction.acceptedAndSettled.forEach((delivery, isSettled) -> {
            boolean isKept = !commits && !isSettled && !delivery.link.hasLeft;
            delivery.message.place = commits ? Place.GONE : isKept ? Place.HELD : Place.QUEUED;
            if (isKept) delivery.link.session.unsettled.put(delivery.id, delivery);
        });
        assertThat(request(new Discharge().setTxnId(transaction.id).setFail(!commit)))
                .isInstanceOf(commit && !commits ? Rejected.class : Accepted.class);
        if (!transaction.acceptedAndSettled.isEmpty() || transaction.mustFail)
            count(commits ? "commit" : commit ? "failed commit" : "rollback");
    }

    private DeliveryState request(Object body) throws IOException {
        client.on(COORDINATOR_CHANNEL).send(client.transfer(0), encode(new AmqpValue<>(body)));
        Object reply = await(frame -> frame instanceof Disposition && client.channelOfFrame == COORDINATOR_CHANNEL);
        return ((Disposition) reply).getState();
    }

    // ---- the broker's frames

    private Object await(Predicate<Object> isWanted) throws IOException {
        while (true) {
            Object frame = client.read();
            if (isWanted.test(frame)) return frame;
            assertThat(frame).isNotInstanceOfAny(Detach.class, End.class, Close.class);
            Session session = sessions.get(client.channelOfFrame);
            if (client.channelOfFrame == COORDINATOR_CHANNEL) continue;
            if (frame instanceof Transfer transfer) received(session.links.get((int) transfer.getHandle()), transfer);
            else if (frame instanceof Disposition disposition) answered(session, disposition);
            else if (frame instanceof Flow flow) drained(session.links.get((int) flow.getHandle()), flow);
        }
    }

    private void received(Link link, Transfer transfer) {
        Session session = link.session;
        assertThat(++session.transfersRead).as("the session window").isLessThanOrEqualTo(session.transferLimit);
        if (link.arriving.size() == 0) {
            link.arrivingId = session.nextDeliveryId++;
            assertThat(transfer.getDeliveryId()).isEqualTo(link.arrivingId);
            assertThat(++link.deliveryCount).as("the link credit").isLessThanOrEqualTo(link.deliveryLimit);
        }
        link.arriving.writeBytes(client.payload);
        if (transfer.getMore()) return;
        Message message = messages.get(bodyOf(link.arriving.toByteArray()));
        link.arriving.reset();
        assertThat(message.queue).isEqualTo(link.queue);
        if (link.hasLeft) return;
        assertThat(message.place).as("a delivered message").isEqualTo(Place.QUEUED);
        message.place = Place.HELD;
        session.unsettled.put(link.arrivingId, new Delivery(link.arrivingId, link, message));
        count("delivery");
    }

    private static Object bodyOf(byte[] message) {
        ProtonBuffer sections = ProtonByteArrayBufferAllocator.wrapped(message);
        Decoder decoder = CodecFactory.getDecoder();
        while (true) {
            if (decoder.readObject(sections, decoder.newDecoderState()) instanceof AmqpValue<?> body)
                return body.getValue();
        }
    }

    private void answered(Session session, Disposition disposition) {
        if (disposition.getRole() == Role.SENDER) return;
        assertThat(session.unanswered.remove(disposition.getFirst()))
                .as("an outcome of an unanswered send")
                .isTrue();
        Object state = disposition.getState();
        assertThat(state instanceof TransactionalState transactional ? transactional.getOutcome() : state)
                .isInstanceOf(Accepted.class);
    }

    private void drained(Link link, Flow flow) {
        if (!link.receives) return;
        if (flow.getDeliveryCount() == link.deliveryCount) {
            assertThat(link.drainsWithoutCredit--)
                    .as("a flow that was asked for")
                    .isPositive();
            return;
        }
        assertThat(flow.getLinkCredit()).isZero();
        assertThat(flow.getDeliveryCount()).isBetween(link.deliveryCount + 1, link.deliveryLimit);
        link.deliveryCount = flow.getDeliveryCount();
        count("drain");
    }
}
