package org.larchmq.broker.migration;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.PositionEntry;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.position.QueueAssigner;
import org.larchmq.broker.send.MessageImporter;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.Migration.CopiedGroup;
import org.larchmq.broker.session.Migration.CopyCursor;
import org.larchmq.broker.session.Migration.CopyStep;
import org.larchmq.broker.session.Migration.MigrationView;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.PositionRequest.CommitMode;
import org.larchmq.broker.settings.PlacementCommands;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.PositionScan;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.topology.TopicQueues;
import org.larchmq.broker.topology.Topology;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ImplicitGroup;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.routing.GroupTopicNames;
import org.larchmq.routing.Routes;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.queue.Row;

/**
 * Stores the messages of RocketMQ's queues. A message keeps its offset until a producer has used its queue here; later ones are
 * appended, as retries and dead letters always are.
 *
 * <p>A cursor is logged after its messages, so a crash can leave it behind. A message that is copied again is then recognized at its
 * offset. An appended one cannot be, so its cursor follows it directly, and a crash duplicates one message at most.
 */
@NullMarked
public final class QueueCopier {
    private final Foundation shard;
    private final ShardState state;
    private final DestinationPolicy policy;
    private final Topology topology;
    private final QueueAssigner assigner;
    private final MessageImporter importer;
    private final MigrationRecords records;

    public QueueCopier(
            Foundation shard,
            DestinationPolicy policy,
            Topology topology,
            QueueAssigner assigner,
            MessageImporter importer) {
        this.shard = shard;
        this.state = shard.state();
        this.policy = policy;
        this.topology = topology;
        this.assigner = assigner;
        this.importer = importer;
        this.records = new MigrationRecords(state, shard.journal());
    }

    /** @param name RocketMQ's topic, which may be a group's retry or dead-letter topic */
    public MigrationView describe(String name) {
        Destination topic = state.find(true, name);
        List<CopiedGroup> groups = new ArrayList<>();
        records.groupOffsets(name).forEach((subscription, imported) -> {
            Subscription group = state.findSubscription(true, "", subscription);
            List<Long> offsets = IntStream.range(0, imported.size())
                    .mapToObj(queue -> group.destination().positions().firstUnsettled(group, queue))
                    .toList();
            groups.add(new CopiedGroup(subscription, imported, offsets, group.unsettled()));
        });
        return new MigrationView(
                obstacle(name),
                topic != null && (topic.positions() != null || TopicQueues.hasRocketMqClients(topic)),
                topic == null || topic.retention() == null
                        ? 0
                        : topic.retention().messages(),
                List.copyOf(records.cursors(name).values()),
                groups,
                records.brokers());
    }

    private String obstacle(String name) {
        if (!shard.journal().supports(FeatureLevel.V3))
            return "a migration needs feature level 3; upgrade all brokers, then run 'larchmq cluster upgrade'";
        if (GroupTopicNames.isGroupTopic(name)) return "";
        Ownership ownership = topology.ownership();
        if (ownership.isSharded()
                && !ownership.routes().readers(DestinationKind.TOPIC, name).equals(List.of(Routes.MAIN))) {
            return "only a topic on the shard main alone can keep its offsets; run \""
                    + PlacementCommands.set(name, List.of(Routes.MAIN), "")
                    + "\", and place it elsewhere after the migration";
        }
        Destination topic = state.find(true, name);
        if (topic == null || !records.cursors(name).isEmpty() || startsAtZero(topic)) return "";
        return "the topic already has messages or offsets here; stop its clients, delete its subscriptions and run 'larchmq destination delete topic://"
                + name + "', or leave it out";
    }

    private static boolean startsAtZero(Destination topic) {
        return TopicQueues.isUnused(topic)
                && (topic.positions() == null
                        ? !TopicQueues.hasRocketMqClients(topic)
                        : topic.positions().firstOffset() == 0);
    }

    /**
     * Takes the steps in order, and keeps those before one that fails.
     *
     * @param uploadId see {@link MessageImporter#store}
     */
    public void copy(Client client, String name, List<CopyStep> steps, String uploadId) {
        String obstacle = obstacle(name);
        if (!obstacle.isEmpty()) throw refusal(obstacle);
        if (steps.isEmpty()) return;
        if (name.contains("/")) throw ProtocolException.malformed("the name of a RocketMQ topic has no slash");
        Batch batch = new Batch(client, name, GroupTopicNames.isGroupTopic(name) ? null : prepare(name), uploadId);
        try {
            steps.forEach(batch::take);
        } catch (ProtocolException e) {
            batch.saveCursors();
            throw e;
        }
        batch.saveCursors();
    }

    private Destination prepare(String name) {
        topology.destinations().declare(true, name);
        Destination topic = state.find(true, name);
        if (topic.kind() != DestinationKind.TOPIC) throw refusal(topic + " is temporary");
        topology.destinations().enableDefaultRetention(topic);
        assigner.skipTo(topic, 0, 0); // assigns the messages that are already stored
        // the clients of a migrated topic hold RocketMQ's offsets, whatever a restore has lost here
        if (topic.positions().isBelowFloor(0) && records.cursors(name).isEmpty())
            shard.journal().append(new PositionEntry.OffsetsRetired(topic.id(), 0));
        return topic;
    }

    /**
     * Returns the requests that give a group RocketMQ's offsets. An offset moves back only if it has done so on RocketMQ, since the
     * group may already consume here.
     */
    public List<PositionRequest> planCommits(String name, String subscription, List<Long> offsets) {
        if (offsets.size() > PositionRequest.MAX_QUEUES)
            throw ProtocolException.malformed("a topic has at most " + PositionRequest.MAX_QUEUES + " queues");
        Collection<CopyCursor> cursors = records.cursors(name).values();
        if (cursors.isEmpty() || GroupTopicNames.isGroupTopic(name))
            throw refusal("the topic '" + name + "' is not being migrated; use 'larchmq import --from-rocketmq'");
        List<Long> before = records.groupOffsets(name).getOrDefault(subscription, List.of());
        List<PositionRequest> requests = new ArrayList<>();
        for (CopyCursor cursor : cursors) {
            long offset = cursor.queue() < offsets.size() ? offsets.get(cursor.queue()) : PositionRequest.NONE;
            long last = cursor.queue() < before.size() ? before.get(cursor.queue()) : PositionRequest.NONE;
            if (offset > cursor.appendedFrom())
                throw refusal("offset " + offset + " of " + cursor.source() + " is not that of a copied message");
            if (offset < 0 || offset == last) continue;
            CommitMode mode = offset < last ? CommitMode.SET : CommitMode.ADVANCE;
            requests.add(new PositionRequest.Commit(name, subscription, cursor.queue(), offset, mode));
        }
        return requests;
    }

    /** Records that the requests of {@link #planCommits} have succeeded. */
    public void committed(String name, String subscription, List<Long> offsets) {
        Subscription group = state.findSubscription(true, "", subscription);
        if (group == null || !group.destination().name().equals(name))
            throw refusal("the group '" + subscription + "' was deleted during the import");
        records.save(group, offsets);
    }

    private static ProtocolException refusal(String why) {
        return new ProtocolException(ErrorCode.ILLEGAL_STATE, why);
    }

    /** The steps of one call. */
    private final class Batch {
        private final Client client;
        private final String name;
        private final @Nullable Destination topic;
        private final String uploadId;
        private final Map<String, CopyCursor> cursors;

        /** @param topic null for retries and dead letters */
        Batch(Client client, String name, @Nullable Destination topic, String uploadId) {
            this.client = client;
            this.name = name;
            this.topic = topic;
            this.uploadId = uploadId;
            this.cursors = records.cursors(name);
        }

        void take(CopyStep step) {
            CopyCursor cursor = cursors.containsKey(step.source()) ? cursors.get(step.source()) : addCursor(step);
            if (cursor.next() != step.from() || cursor.queue() != step.queue()) {
                throw refusal(step.source() + " is copied up to offset " + cursor.next() + ", not " + step.from()
                        + "; run the import again, and only one at a time");
            }
            ImportedMessage message = step.message();
            if (topic != null && message != null) checkTarget(topic, step.queue(), message);
            boolean keepsOffset = cursor.appendedFrom() == cursor.next()
                    && (topic == null ? message == null : tryAtOffset(topic, step));
            if (!keepsOffset && message != null) store(message);
            CopyCursor moved = new CopyCursor(
                    step.source(),
                    step.queue(),
                    step.next(),
                    keepsOffset ? step.next() : cursor.appendedFrom(),
                    cursor.copied() + (message == null ? 0 : 1),
                    message == null ? 0 : message.storedAtMillis());
            cursors.put(step.source(), moved);
            if (!keepsOffset) records.save(name, moved, topic != null ? topic : originOf(message));
        }

        private CopyCursor addCursor(CopyStep step) {
            if (topic != null && cursors.values().stream().anyMatch(other -> other.queue() == step.queue()))
                throw refusal("queue " + step.queue() + " of " + topic + " is the copy of another queue");
            CopyCursor cursor = new CopyCursor(step.source(), step.queue(), 0, 0, 0, 0);
            records.addBroker(step.source().split("/", 2)[0]);
            records.save(name, cursor, topic);
            return cursor;
        }

        private void checkTarget(Destination target, int queue, ImportedMessage message) {
            MessageRef content = message.content();
            boolean isPublished = message.isTopic() && !message.isNew() && !message.namesHolders();
            if (!isPublished
                    || !message.name().equals(name)
                    || !content.isPersistent()
                    || content.deliveryTimeMillis() != 0
                    || ImplicitGroup.queueId(content.buffer(), content.at(), -1) != queue) {
                throw ProtocolException.malformed(
                        "a message must be a persistent, undelayed copy for queue " + queue + " of " + target);
            }
            if (queue >= TopicQueues.readQueues(policy, target))
                throw refusal(target + " has no queue " + queue + "; raise its rocketmq.queues");
            if (target.retention() == null)
                throw refusal(target + " has no retention; set its retention.time until the migration is complete");
        }

        /** Takes a step so that its offsets are the same here. Returns false if another message has one of them. */
        private boolean tryAtOffset(Destination target, CopyStep step) {
            ImportedMessage message = step.message();
            long offset = message == null ? step.next() : step.next() - 1;
            if (offset > step.from()) {
                if (target.positions().scan(step.queue(), step.from(), offset).next()) return false;
                assigner.skipTo(target, step.queue(), offset);
            }
            if (message == null) return true;
            // this batch's own messages may not be assigned yet, but they are all below the offset
            if (target.positions().nextOffset(step.queue()) > offset)
                return isAt(target, step.queue(), offset, message.content());
            store(message);
            return true;
        }

        private boolean isAt(Destination target, int queue, long offset, MessageRef content) {
            PositionScan position = target.positions().scan(queue, offset, offset + 1);
            if (!position.next() || !target.lane(position.priority()).isWaiting(position.row())) return false;
            Row row = new Row();
            target.lane(position.priority()).logged().read(position.row(), row);
            try {
                ByteBuffer payload = shard.log().read(row.physicalOffset(), row.sizeBytes());
                int at = StoredPayload.messageAt(payload, payload.position());
                return MessageLayout.producerId(payload, at) == content.producerId()
                        && MessageLayout.sequence(payload, at) == content.sequence();
            } catch (StoreException e) {
                if (e.error() != StoreError.DAMAGED_ENTRY) throw e;
                return false;
            }
        }

        private void store(ImportedMessage message) {
            ImportedMessage.Result result = importer.storeMigrated(client, message, uploadId);
            if (result.imported() == 0) throw refusal(result.rejection());
        }

        private @Nullable Destination originOf(@Nullable ImportedMessage message) {
            Trail trail = message == null ? null : message.trail();
            return trail == null ? null : state.find(true, trail.originName());
        }

        void saveCursors() {
            cursors.values().forEach(cursor -> records.save(name, cursor, topic));
        }
    }
}
