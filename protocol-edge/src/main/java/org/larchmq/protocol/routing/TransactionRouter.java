package org.larchmq.protocol.routing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.CrossShardRequest;
import org.larchmq.broker.session.Deliveries;
import org.larchmq.message.CrossShardId;
import org.larchmq.message.CrossShardId.Part;
import org.larchmq.message.CrossShardId.Participant;
import org.larchmq.message.ErrorCode;

/**
 * Ends a session's transactions on the shards that they have touched. Across several it drives the two-phase commit of
 * {@link CrossShardRequest}. If a link is lost meanwhile, the connection ends and the shards finish among themselves.
 */
@NullMarked
final class TransactionRouter {
    private final ShardLinks links;
    private final Map<Long, Set<ShardLink>> open = new HashMap<>();

    TransactionRouter(ShardLinks links) {
        this.links = links;
    }

    void enlist(long transactionId, ShardLink link) {
        open.computeIfAbsent(transactionId, absent -> new LinkedHashSet<>(2)).add(link);
    }

    boolean uses(ShardLink link) {
        return open.values().stream().anyMatch(touched -> touched.contains(link));
    }

    void rollback(long transactionId, Consumer<Answer> done) {
        Set<ShardLink> touched = open.remove(transactionId);
        Answers.all(
                touched == null ? Set.<ShardLink>of() : touched,
                (link, then) -> link.request((broker, id) -> broker.rollback(id, transactionId), then),
                done);
    }

    /** All sends of the transaction must have been answered. */
    void commit(long transactionId, ConsumerRouter.Split acknowledged, Consumer<Answer> done) {
        if (!acknowledged.isComplete) {
            rollback(
                    transactionId,
                    answer -> done.accept(
                            new Answer.Refused(
                                    ErrorCode.ILLEGAL_STATE,
                                    "the transaction is rolled back: it acknowledges a message that a failed commit has requeued")));
            return;
        }
        acknowledged.byShard.keySet().forEach(link -> enlist(transactionId, link));
        List<ShardLink> touched = List.copyOf(open.getOrDefault(transactionId, Set.of(links.local())));
        new Commit(transactionId, touched, acknowledged, done).start();
    }

    private final class Commit {
        private final long transactionId;
        private final ShardLink coordinator;
        private final List<ShardLink> touched;
        private final ConsumerRouter.Split acknowledged;
        private final Consumer<Answer> done;
        private final Map<ShardLink, Set<Part>> prepared = new LinkedHashMap<>();

        Commit(long transactionId, List<ShardLink> touched, ConsumerRouter.Split acknowledged, Consumer<Answer> done) {
            this.transactionId = transactionId;
            this.coordinator = touched.contains(links.local()) ? links.local() : touched.get(0);
            this.touched = touched;
            this.acknowledged = acknowledged;
            this.done = done;
        }

        void start() {
            if (touched.size() == 1) {
                coordinator.request(
                        (broker, id) ->
                                broker.commit(id, transactionId, null, acknowledgedOn(coordinator), MessageList.EMPTY),
                        this::finish);
                return;
            }
            CrossShardId id = new CrossShardId(UUID.randomUUID(), coordinator.shard());
            ask(coordinator, new CrossShardRequest.Begin(id), orAbort(id, () -> prepare(id)));
        }

        private void prepare(CrossShardId id) {
            List<ShardLink> others =
                    touched.stream().filter(link -> link != coordinator).toList();
            Answers.all(
                    others,
                    (link, then) -> ask(link, new CrossShardRequest.Prepare(id, workOn(link)), then),
                    orAbort(id, () -> decide(id)));
        }

        private void decide(CrossShardId id) {
            List<Participant> others = new ArrayList<>();
            prepared.forEach((link, parts) -> parts.forEach(part -> others.add(new Participant(link.shard(), part))));
            Runnable complete =
                    () -> commit(id, Part.SENDS, () -> commit(id, Part.RECEIVES, () -> finish(Answer.DONE)));
            ask(
                    coordinator,
                    new CrossShardRequest.Decide(id, null, others, workOn(coordinator)),
                    orAbort(id, complete));
        }

        /** The decision stands, so a part that is refused here is committed by its shard later. */
        private void commit(CrossShardId id, Part part, Runnable next) {
            List<ShardLink> holders = touched.stream()
                    .filter(link -> prepared.getOrDefault(link, Set.of()).contains(part))
                    .toList();
            Answers.all(holders, (link, then) -> ask(link, new CrossShardRequest.Commit(id, part), then), answer -> {
                if (answer instanceof Answer.Refused) finish(Answer.DONE);
                else next.run();
            });
        }

        private Consumer<Answer> orAbort(CrossShardId id, Runnable next) {
            return answer -> {
                if (!(answer instanceof Answer.Refused)) {
                    next.run();
                    return;
                }
                for (ShardLink link : touched)
                    link.call(broker -> broker.crossShard(0, new CrossShardRequest.Rollback(id)));
                acknowledged.forget(prepared::containsKey);
                rollback(transactionId, rolledBack -> done.accept(answer));
            };
        }

        private void ask(ShardLink link, CrossShardRequest request, Consumer<Answer> then) {
            link.request((broker, id) -> broker.crossShard(id, request), answer -> {
                if (answer instanceof Answer.PreparedParts parts) prepared.put(link, parts.parts());
                then.accept(answer);
            });
        }

        private Deliveries acknowledgedOn(ShardLink link) {
            return acknowledged.byShard.computeIfAbsent(link, absent -> new Deliveries());
        }

        private CrossShardRequest.Work workOn(ShardLink link) {
            return new CrossShardRequest.LocalWork(transactionId, acknowledgedOn(link), MessageList.EMPTY);
        }

        private void finish(Answer answer) {
            open.remove(transactionId);
            if (!(answer instanceof Answer.Refused)) acknowledged.forget(link -> true);
            done.accept(answer);
        }
    }
}
