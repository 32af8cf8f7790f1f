package org.larchmq.protocol.routing;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.CreditRequest;
import org.larchmq.broker.session.Deliveries;
import org.larchmq.broker.session.GroupRequest;
import org.larchmq.broker.session.HalfRequest;
import org.larchmq.broker.session.Login;
import org.larchmq.broker.session.Messages;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.routing.Routes;

/**
 * Serves the destinations of all shards to a client that cannot follow routes. It stores nothing, confirms what the owner has
 * confirmed, and repeats only what a shard has certainly not done.
 *
 * <p>Unlike other sessions it keeps the messages, parts and deliveries that it is given, so the caller must not reuse them.
 */
@NullMarked
public final class RoutingSession extends PartialSession {
    /** How soon another shard is asked to confirm acknowledgements for which the client awaits no answer. */
    private static final long SYNC_MILLIS = 1_000;

    private final RouterHost host;
    private final ShardLinks links;
    private final GroupTopics topics;
    private final TransactionRouter transactions;
    private final SendRouter sends;
    private final ConsumerRouter consumers;
    private final GroupRouter groups;
    private final PendingMessageRouter pendingMessages;
    private final PositionRouter positions;
    private final Map<Integer, RoutedBrowser> browsers = new HashMap<>();

    /** The shards whose acknowledgements may not be durable yet, each with the number of its last one. */
    private final Map<ShardLink, Long> unsynced = new HashMap<>();

    private long settlements;
    private boolean isSyncScheduled;

    /** A shard that was lost before it had confirmed all acknowledgements; null if there is none. */
    private @Nullable String unconfirmedShard;

    /** @throws ProtocolException if the local shard refuses the session */
    public RoutingSession(RouterHost host, BrokerDoor door, Login login, ProxySettings settings) {
        this.host = host;
        this.links = new ShardLinks(host, door, login, settings, new LinkEvents());
        SlotChooser slots = new SlotChooser(links, door, settings.resends());
        this.topics = new GroupTopics(links, slots);
        this.transactions = new TransactionRouter(links);
        this.sends = new SendRouter(links, slots, topics, transactions);
        this.consumers = new ConsumerRouter(links, unsynced::containsKey);
        this.groups = new GroupRouter(links);
        this.pendingMessages = new PendingMessageRouter(links, sends);
        this.positions = new PositionRouter(links, door);
    }

    private final class LinkEvents implements ShardLinks.Listener {
        @Override
        public void reconcile() {
            if (!client().clientId().isEmpty()) links.to(Routes.MAIN);
            consumers.reconcile();
            sends.reconcile();
            pendingMessages.reconcile();
        }

        @Override
        public boolean dependsOn(ShardLink link) {
            return transactions.uses(link) || consumers.holdsDeliveriesOf(link);
        }
    }

    private Consumer<Answer> answerTo(int requestId) {
        return answer -> host.answered(requestId, answer);
    }

    @Override
    public Client client() {
        return links.local().localClient();
    }

    @Override
    public void renew(Identity identity) {
        links.renew(identity);
    }

    public boolean isSharded() {
        return links.routes().isSharded();
    }

    public boolean reachesShardsOf(String topicPattern) {
        return links.routes().readers(DestinationKind.TOPIC, topicPattern).stream()
                .allMatch(links::hasLeader);
    }

    /**
     * Claims the client's new id on main and on the other shards that it uses; a conflict ends the connection. While main is down,
     * the claim there is made up later.
     */
    public void clientIdTaken(Runnable claimed) {
        links.stateClientId();
        links.to(Routes.MAIN)
                .request((broker, id) -> broker.acknowledge(id, new Deliveries()), answer -> claimed.run());
    }

    // ---- sending

    @Override
    public void openDestination(int requestId, DestinationKind kind, String name) {
        sends.open(kind, name, answerTo(requestId));
    }

    /** The local shard asks the others itself. */
    @Override
    public void findDestination(int requestId, DestinationKind kind, String name) {
        links.local().request((broker, id) -> broker.findDestination(id, kind, name), answerTo(requestId));
    }

    @Override
    public void prepareTopic(int requestId, String name, BrokerSession.TopicUse use) {
        topics.prepare(name, use, answerTo(requestId));
    }

    @Override
    public void closeDestination(int destination) {
        sends.close(destination);
    }

    /** For temporary destinations, which have one shard. */
    @Override
    public void deleteDestination(int requestId, int destination) {
        sends.request(
                destination,
                null,
                (link, broker, id, handle) -> broker.deleteDestination(id, handle),
                answerTo(requestId));
        sends.close(destination);
    }

    @Override
    public void requestCredit(int requestId, int destination, CreditRequest request) {
        sends.requestCredit(destination, request, answerTo(requestId));
    }

    @Override
    public void send(long sendSequence, int destination, MessageRef message) {
        sends.send(sendSequence, 0, destination, message, false);
    }

    @Override
    public void stage(long sendSequence, long transactionId, int destination, MessageRef message) {
        sends.send(sendSequence, transactionId, destination, message, false);
    }

    @Override
    public void part(int bodyAt, ByteBuffer buffer, int at, int size) {
        sends.part(bodyAt, buffer.slice(at, size));
    }

    /** Frees the parts of a body whose head will not come. */
    public void abortUpload() {
        sends.abortUpload();
    }

    @Override
    public void sendLarge(long sendSequence, long transactionId, long sentSince, int destination, MessageRef head) {
        sends.send(sendSequence, transactionId, destination, head, true);
    }

    @Override
    public void half(int requestId, HalfRequest request) {
        pendingMessages.half(request, answerTo(requestId));
    }

    @Override
    public void reschedule(int requestId, ScheduleRequest request) {
        pendingMessages.reschedule(request, answerTo(requestId));
    }

    // ---- receiving

    @Override
    public void consume(int requestId, ConsumerRequest request) {
        consumers.open(request, answerTo(requestId));
    }

    @Override
    public void credit(int consumerId, int messages, int bytes) {
        RoutedConsumer consumer = consumers.find(consumerId);
        if (consumer != null) consumer.credit(messages, bytes);
    }

    @Override
    public void applicationWaits(int consumerId) {
        RoutedConsumer consumer = consumers.find(consumerId);
        if (consumer != null) consumer.applicationWaits();
    }

    @Override
    public void continueGroup(int requestId, int consumerId, long sequence, int processed) {
        Map<ShardLink, Deliveries> origin = consumers.split(one(consumerId, sequence)).byShard;
        if (origin.isEmpty()) host.answered(requestId, Answer.Fact.UNORDERED);
        origin.forEach((link, own) -> link.request(
                (broker, id) -> broker.continueGroup(id, own.consumerId(0), own.from(0), processed),
                answerTo(requestId)));
    }

    @Override
    public void drain(int requestId, int consumerId, boolean takesCreditBack) {
        RoutedConsumer consumer = consumers.find(consumerId);
        if (consumer == null) host.answered(requestId, Answer.DONE);
        else consumer.drain(takesCreditBack, answerTo(requestId));
    }

    @Override
    public void groups(int requestId, GroupRequest request) {
        groups.route(request, answerTo(requestId));
    }

    @Override
    public void openBrowser(int requestId, int browserId, ConsumerRequest.Source source) {
        RoutedBrowser browser = new RoutedBrowser(links, browserId);
        browsers.put(browserId, browser);
        links.retrying(then -> browser.open(source, then), answer -> {
            if (answer instanceof Answer.Refused) browsers.remove(browserId);
            host.answered(requestId, answer);
        });
    }

    @Override
    public void browse(int requestId, int browserId, int messages, int bytes) {
        requireNonNull(browsers.get(browserId)).browse(messages, bytes, answerTo(requestId));
    }

    @Override
    public void closeConsumer(int requestId, int consumerId, long lastSeen) {
        RoutedBrowser browser = browsers.remove(consumerId);
        if (browser != null) browser.close(answerTo(requestId));
        else consumers.close(consumerId, lastSeen, answerTo(requestId));
    }

    @Override
    public void findSubscription(int requestId, String subscription, boolean isGlobal) {
        links.onMain((broker, id) -> broker.findSubscription(id, subscription, isGlobal), answerTo(requestId));
    }

    @Override
    public void unsubscribe(int requestId, String subscription, boolean isGlobal) {
        links.onMain((broker, id) -> broker.unsubscribe(id, subscription, isGlobal), answerTo(requestId));
    }

    @Override
    public void positions(int requestId, PositionRequest request) {
        positions.handle(request, requestId == 0 ? null : answerTo(requestId));
    }

    @Override
    public void writable() {
        links.open().forEach(link -> link.call(BrokerSession::writable));
    }

    // ---- settling

    @Override
    public void acknowledge(int requestId, Deliveries deliveries) {
        settle(requestId, deliveries, (broker, own) -> broker.acknowledge(0, own));
    }

    @Override
    public void giveBack(int requestId, Deliveries deliveries, BrokerSession.GivenBack how) {
        consumers.beforeRequeue(deliveries);
        settle(requestId, deliveries, (broker, own) -> broker.giveBack(0, own, how));
    }

    @Override
    public void giveBack(int consumerId, long sequence, OnReturn said) {
        consumers.beforeRequeue(one(consumerId, sequence));
        settle(0, one(consumerId, sequence), (broker, own) -> broker.giveBack(own.consumerId(0), own.from(0), said));
    }

    @Override
    public void seen(int consumerId, long sequence) {
        consumers
                .split(one(consumerId, sequence))
                .byShard
                .forEach((link, own) -> link.call(broker -> broker.seen(own.consumerId(0), own.from(0))));
    }

    /** Passes an outcome to the leader of the other shard that has issued its handle. */
    public void forward(int requestId, ReceiptRequest outcome) {
        ReceiptForwarding.forward(links, outcome, answerTo(requestId));
    }

    private static Deliveries one(int consumerId, long sequence) {
        return new Deliveries().of(consumerId, 0).add(sequence, 1);
    }

    private void settle(int requestId, Deliveries deliveries, BiConsumer<BrokerSession, Deliveries> how) {
        ConsumerRouter.Split split = consumers.split(deliveries);
        split.forget(link -> true);
        split.byShard.forEach((link, own) -> {
            unsynced.put(link, ++settlements);
            link.call(broker -> how.accept(broker, own));
            if (requestId == 0 && link != links.local()) scheduleSync();
        });
        if (requestId != 0) sync(answerTo(requestId));
    }

    /** Keeps the loss of a shard from casting doubt on old acknowledgements. It is a query, so that loss keeps the connection. */
    private void scheduleSync() {
        if (isSyncScheduled) return;
        isSyncScheduled = true;
        host.schedule(
                () -> {
                    isSyncScheduled = false;
                    dropLostLinks();
                    Map.copyOf(unsynced).forEach((link, last) -> {
                        if (link != links.local()) syncInBackground(link, last);
                    });
                },
                SYNC_MILLIS);
    }

    private void syncInBackground(ShardLink link, Long last) {
        link.query((broker, id) -> broker.acknowledge(id, new Deliveries()), answer -> {
            if (!(answer instanceof Answer.Refused)) unsynced.remove(link, last);
        });
    }

    private void dropLostLinks() {
        unsynced.keySet().removeIf(link -> {
            if (link.isClosed()) unconfirmedShard = link.shard();
            return link.isClosed();
        });
    }

    /** Confirms the acknowledgements on the links that are left. Closing their consumer or leaving reports the others. */
    private void sync(Consumer<Answer> done) {
        dropLostLinks();
        Answers.all(
                unsynced.keySet(),
                (link, then) -> {
                    Long last = unsynced.get(link);
                    link.request((broker, id) -> broker.acknowledge(id, new Deliveries()), answer -> {
                        unsynced.remove(link, last);
                        then.accept(answer);
                    });
                },
                done);
    }

    @Override
    public void commit(
            int requestId, long transactionId, @Nullable Long namedBy, Deliveries acknowledged, Messages messages) {
        if (messages.count() > 0) throw unsupported("a commit with messages that are not staged");
        transactions.commit(transactionId, consumers.split(acknowledged), answerTo(requestId));
    }

    @Override
    public void excuse(@Nullable BranchId branch, Deliveries received) {
        consumers.split(received).byShard.forEach((link, own) -> link.call(broker -> broker.excuse(branch, own)));
    }

    @Override
    public void rollback(int requestId, long transactionId) {
        transactions.rollback(transactionId, answerTo(requestId));
    }

    // ---- the end

    /** Ends the sessions on other shards. The local one lasts until {@link #ended}. Refuses if an acknowledgement may be lost. */
    @Override
    public void leave(int requestId) {
        positions.flush();
        dropLostLinks();
        String shard = unconfirmedShard;
        links.leave(answer -> host.answered(requestId, shard == null ? answer : acknowledgementsInDoubt(shard)));
    }

    static Answer acknowledgementsInDoubt(String shard) {
        return new Answer.Refused(
                ErrorCode.SHARD_UNAVAILABLE,
                "the leader of the shard '" + shard + "' was lost before it had confirmed all acknowledgements of this"
                        + " connection; expect those messages to be delivered again");
    }

    @Override
    public void ended() {
        positions.flush();
        consumers.sessionEnded();
        links.end();
    }
}
