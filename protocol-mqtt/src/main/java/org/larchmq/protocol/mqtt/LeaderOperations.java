package org.larchmq.protocol.mqtt;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.MqttSubscriptions;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.mqtt.message.Publication;
import org.larchmq.protocol.mqtt.message.TopicFilter;
import org.larchmq.protocol.mqtt.retained.RetainedMessage;
import org.larchmq.protocol.mqtt.retained.RetainedMessages;
import org.larchmq.protocol.mqtt.session.Incidents;
import org.larchmq.protocol.mqtt.session.Services;
import org.larchmq.protocol.mqtt.session.Session;
import org.larchmq.protocol.mqtt.session.SessionFilter;
import org.larchmq.protocol.mqtt.session.SessionSlot;

/** Runs an operator's requests on the shard's loop. */
@NullMarked
final class LeaderOperations implements MqttOperations {
    private static final int MESSAGES_PER_TASK = 256;
    private static final int NAMED_ORPHANS = 5;

    private final MqttService service;
    private final Services services;
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    LeaderOperations(MqttService service) {
        this.service = service;
        this.services = service.services();
    }

    @Override
    public CompletableFuture<List<SessionInfo>> sessions(
            Optional<String> user, String prefix, String afterClientId, int limit) {
        return submit(result -> {
            boolean isFirstPage = afterClientId.compareTo(prefix) < 0;
            List<SessionInfo> found = new ArrayList<>();
            for (SessionSlot slot : service.sessions()
                    .slots()
                    .tailMap(isFirstPage ? prefix : afterClientId, isFirstPage)
                    .values()) {
                Session session = slot.session();
                if (session == null) continue;
                if (found.size() == limit || !session.clientId().startsWith(prefix)) break;
                if (user.map(session.owner().user()::equals).orElse(true)) found.add(describe(session, slot.hasWill()));
            }
            result.complete(found);
        });
    }

    private SessionInfo describe(Session session, boolean hasWill) {
        return new SessionInfo(
                session.clientId(),
                session.owner().user(),
                session.isConnected(),
                session.isPersistent(),
                session.expiresAtMillis() == Long.MAX_VALUE ? 0 : session.expiresAtMillis(),
                session.filters().stream()
                        .filter(filter -> !filter.isCompleting())
                        .map(SessionFilter::text)
                        .toList(),
                session.filters().stream()
                        .filter(filter -> !services.shared().hasSeveralMembers(filter.text()))
                        .map(session::subscriptionOf)
                        .toList(),
                session.flights().size() + session.receipts().size(),
                hasWill);
    }

    @Override
    public CompletableFuture<Boolean> deleteSession(String clientId) {
        return submit(result -> {
            SessionSlot slot = service.sessions().slots().get(clientId);
            if (slot == null || slot.session() == null) {
                result.complete(false);
                return;
            }
            slot.delete(answer -> {
                if (answer instanceof Answer.Refused why)
                    result.completeExceptionally(new ProtocolException(why.code(), why.why()));
                else services.store().whenDurable(() -> result.complete(true));
            });
        });
    }

    @Override
    public CompletableFuture<List<RetainedInfo>> retained(String filter, String afterTopic, int limit) {
        List<RetainedInfo> found = new ArrayList<>();
        return submit(result -> scan(
                match(filter, afterTopic),
                result,
                message -> found.size() < limit && found.add(describe(message)),
                () -> result.complete(found)));
    }

    private static RetainedInfo describe(RetainedMessage retained) {
        Publication message = Publication.decode(ByteBuffer.wrap(retained.message()));
        return new RetainedInfo(message.topic(), message.qos(), message.payloadBytes(), message.expirationMillis());
    }

    @Override
    public CompletableFuture<Integer> deleteRetained(String filter) {
        var count = new AtomicInteger();
        Predicate<RetainedMessage> delete = message -> {
            services.retained().clear(message.topic());
            count.incrementAndGet();
            return true;
        };
        return submit(result -> scan(
                match(filter, ""),
                result,
                delete,
                () -> services.store().whenDurable(() -> result.complete(count.get()))));
    }

    private RetainedMessages.Cursor match(String filter, String afterTopic) {
        return services.retained().match(TopicFilter.parse(filter).text(), afterTopic);
    }

    /** Visits messages in short tasks, until the visitor returns false. */
    private void scan(
            RetainedMessages.Cursor cursor,
            CompletableFuture<?> result,
            Predicate<RetainedMessage> visitor,
            Runnable done) {
        boolean wantsMore = true;
        for (int i = 0; i < MESSAGES_PER_TASK && wantsMore; i++) {
            RetainedMessage next = cursor.next();
            if (next == null) break;
            wantsMore = visitor.test(next);
        }
        if (wantsMore && !cursor.isDone()) execute(result, () -> scan(cursor, result, visitor, done));
        else done.run();
    }

    @Override
    public CompletableFuture<Figures> figures() {
        Incidents incidents = services.incidents();
        return submit(result -> result.complete(new Figures(
                service.sessions().connectedCount(),
                service.sessions().persistentCount(),
                services.retained().count(),
                services.retained().bytes(),
                incidents.refusedPublications(),
                incidents.oversizedDeliveries(),
                incidents.publishedWills(),
                incidents.droppedPublications())));
    }

    @Override
    public CompletableFuture<Orphans> orphans() {
        MqttSubscriptions subscriptions = services.subscriptions();
        Set<MqttSubscriptions.Id> found = new HashSet<>();
        List<String> commands = new ArrayList<>();
        return submit(result -> subscriptions
                .forEach(each -> {
                    if (service.sessions().uses(each) || !found.add(each)) return;
                    if (commands.size() < NAMED_ORPHANS) commands.add(subscriptions.deleteCommand(each));
                })
                .whenComplete((done, failure) -> {
                    if (failure == null) result.complete(new Orphans(found.size(), commands));
                    else result.completeExceptionally(failure);
                }));
    }

    private <T> CompletableFuture<T> submit(Consumer<CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        pending.add(result);
        execute(result, () -> request.accept(result));
        if (isClosed) close();
        return result.whenComplete((value, failure) -> pending.remove(result));
    }

    private void execute(CompletableFuture<?> result, Runnable step) {
        services.leadership()
                .execute(() -> service.whenLoaded(() -> {
                    try {
                        step.run();
                    } catch (ProtocolException e) {
                        result.completeExceptionally(e);
                    }
                }));
    }

    /** Fails the requests in progress. */
    void close() {
        isClosed = true;
        var why = new ProtocolException(
                ErrorCode.NOT_LEADER, "this broker no longer serves MQTT; ask the leader of main again");
        pending.forEach(result -> result.completeExceptionally(why));
    }
}
