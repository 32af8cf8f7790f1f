package org.larchmq.protocol.routing;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ClientPolicy;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Routes;

/**
 * Keeps a consumer attached to all shards that its source can be read on. Each <em>round</em> tries the missing ones. The consumer
 * is open once one is attached and the rest are unavailable; those are retried in the background.
 */
@NullMarked
final class Attachments {
    interface Listener extends Partition.Listener {
        /** A round has ended, and the consumer is open. */
        void attached();

        /** The shard has left the source's readers, or is lost. */
        void detach(Partition partition);
    }

    private final ShardLinks links;
    private final ConsumerRequest request;
    private final Listener listener;
    private final long sinceNanos;
    private final Map<String, Partition> attached = new LinkedHashMap<>(2);
    private final Set<Partition> attaching = new HashSet<>(2);
    private List<String> missingAtOpen = List.of();

    /** Takes the answer to the open request; null once it has. */
    private @Nullable Consumer<Answer> opened;

    private boolean isBusy;
    private boolean isNameChecked;
    private boolean isDefined;
    private boolean isClosed;

    Attachments(ShardLinks links, ConsumerRequest request, Listener listener, Consumer<Answer> opened) {
        this.links = links;
        this.sinceNanos = links.host().nanoTime();
        this.request = request;
        this.listener = listener;
        this.opened = opened;
    }

    Collection<Partition> partitions() {
        return attached.values();
    }

    boolean isOpen() {
        return opened == null && !isClosed;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Whether a new owner's messages would be lost to this subscriber if the routes were confirmed now. */
    boolean blocksRoutes() {
        return isOpen()
                && request.source().kind().isTopic()
                && !request.terms().durable()
                && !missingAtOpen.containsAll(missing());
    }

    /** While a rule is releasing, a message may be in transit or held back by its new owner. */
    boolean isComplete() {
        return isOpen()
                && missing().isEmpty()
                && links
                        .routes()
                        .sources(request.source().kind(), request.source().name())
                        .stream()
                        .noneMatch(route -> route.rule().phase() == PlacementRule.Phase.RELEASING);
    }

    /** An unshared subscription is not, because the shard may still count the lost session as its consumer. */
    boolean isResumable() {
        return request.source().kind() == DestinationKind.QUEUE
                || (request.terms().durable() && request.terms().shared());
    }

    /** The next round attaches to the shard again. */
    void lost(Partition partition) {
        if (attached.remove(partition.link.shard(), partition)) listener.detach(partition);
    }

    private List<String> readers() {
        return links.routes().readers(request.source().kind(), request.source().name());
    }

    private List<String> missing() {
        return readers().stream().filter(shard -> !attached.containsKey(shard)).toList();
    }

    void reconcile() {
        if (isBusy || isClosed) return;
        List<String> readers = readers();
        for (String shard : List.copyOf(attached.keySet()))
            if (!readers.contains(shard)) listener.detach(requireNonNull(attached.remove(shard)));
        List<String> missing = missing();
        if (missing.isEmpty() && opened == null) return;
        Routes routes = links.routes();
        isBusy = true;
        Answers.gather(missing, this::attach, answers -> {
            isBusy = false;
            if (isClosed) return;
            if (!missing().isEmpty()) links.retryLater(); // also for a shard that was lost during the round
            if (routes != links.routes()) reconcile();
            else evaluate(answers);
            if (isOpen()) listener.attached();
        });
    }

    private void attach(String shard, Consumer<Answer> done) {
        Partition partition = new Partition(links.to(shard), listener);
        var own = new ConsumerRequest(
                partition.id,
                request.source(),
                terms(),
                request.handling(),
                new ConsumerRequest.Credit(0, 0),
                false,
                false);
        attaching.add(partition);
        partition.link.query((broker, id) -> broker.consume(id, own), given -> {
            // the link can be lost between its answer and this task
            Answer answer = given instanceof Answer.Refused ? given : partition.link.failureOr(given);
            attaching.remove(partition);
            if (answer instanceof Answer.Refused) partition.link.unregister(partition.id);
            else if (!isClosed) attached.put(shard, partition);
            done.accept(answer);
        });
    }

    /** A group's selector may have changed since this consumer was opened. */
    private ConsumerRequest.Terms terms() {
        boolean rejoins = opened == null && request.terms().groupStart() != ConsumerRequest.GroupStart.NONE;
        return rejoins
                ? ConsumerRequest.Terms.ofGroup(request.terms().name(), ConsumerRequest.GroupStart.EXISTING)
                : request.terms();
    }

    private void evaluate(List<Answer> answers) {
        Answer.Refused blocking = null;
        for (Answer answer : answers) {
            if (!(answer instanceof Answer.Refused refused)) continue;
            if (!isRetried(refused)) {
                fail(refused);
                return;
            }
            if (refused.code() == ErrorCode.SUBSCRIPTION_UNKNOWN) blocking = refused;
            else if (blocking == null
                    && (needsFirstShard() || needsAllShards() || refused.code() == ErrorCode.STALE_ROUTE))
                blocking = refused;
        }
        if (opened == null) return;
        if (blocking == null && needsNameCheck()) {
            checkName();
        } else if (blocking == null) {
            missingAtOpen = missing();
            answer(Answer.DONE);
        } else if (links.isOverdue(sinceNanos)) {
            fail(blocking);
        } else if (blocking.code() == ErrorCode.SUBSCRIPTION_UNKNOWN
                || (isConfirmedByDefinition() && needsFirstShard())) {
            define();
        }
    }

    /** An MQTT session must connect although all shards of one filter are down, so main's definition of the subscription suffices. */
    private boolean needsFirstShard() {
        return attached.isEmpty() && !(isDefined && isConfirmedByDefinition());
    }

    private boolean isConfirmedByDefinition() {
        return request.terms().durable() && links.local().localClient().has(ClientPolicy.SUBSCRIBES_ON_ALL_SHARDS);
    }

    /** SUBACK promises every later publication, and a shard keeps none for a non-durable subscriber that has yet to attach. */
    private boolean needsAllShards() {
        return !request.terms().durable() && links.local().localClient().has(ClientPolicy.SUBSCRIBES_ON_ALL_SHARDS);
    }

    /** A partition, such as one of a dead-letter queue, may not exist yet. */
    private boolean isRetried(Answer.Refused refused) {
        return switch (refused.code()) {
            case STALE_ROUTE, SHARD_UNAVAILABLE, SUBSCRIPTION_UNKNOWN -> true;
            case INVALID_DESTINATION -> !attached.isEmpty();
            default -> false;
        };
    }

    /** Main creates or replaces a durable subscription, which must have no consumer then. */
    private void define() {
        isBusy = true;
        Answers.all(
                takeAll(),
                (partition, then) -> partition.close(Long.MAX_VALUE, then),
                closed -> links.onMain(
                        (broker, id) -> broker.defineSubscription(id, request.source(), request.terms()),
                        this::defined));
    }

    private boolean needsNameCheck() {
        return !isNameChecked
                && request.terms().shared()
                && !request.terms().durable()
                && links.routes().isSharded();
    }

    /** The name of a shared non-durable subscription must not be active with another topic on any shard. */
    private void checkName() {
        isBusy = true;
        isNameChecked = true;
        partitions()
                .iterator()
                .next()
                .link
                .request(
                        (broker, id) -> broker.defineSubscription(id, request.source(), request.terms()),
                        this::defined);
    }

    private void defined(Answer answer) {
        isBusy = false;
        if (isClosed) return;
        isDefined = !(answer instanceof Answer.Refused);
        if (answer instanceof Answer.Refused refused) fail(refused);
        else reconcile();
    }

    private void fail(Answer.Refused why) {
        if (opened == null) {
            listener.ended(why);
            return;
        }
        isClosed = true;
        Answers.all(takeAll(), (partition, then) -> partition.close(Long.MAX_VALUE, then), closed -> answer(why));
    }

    private void answer(Answer answer) {
        Consumer<Answer> done = opened;
        opened = null;
        if (done != null) done.accept(answer);
    }

    /** Stops following the routes, and returns the partitions for the caller to close. */
    List<Partition> close() {
        isClosed = true;
        answer(new Answer.Refused(ErrorCode.CONSUMER_UNKNOWN, "the consumer is closed"));
        return takeAll();
    }

    private List<Partition> takeAll() {
        List<Partition> all = new ArrayList<>(attached.values());
        all.addAll(attaching);
        attached.clear();
        attaching.clear();
        return all;
    }
}
