package org.larchmq.broker.position;

import static org.larchmq.message.DestinationKind.TOPIC;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.guard.OpenObject;
import org.larchmq.broker.guard.SessionGuard;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.PositionRequest.Commit;
import org.larchmq.broker.session.PositionRequest.CommitMode;
import org.larchmq.broker.session.PositionRequest.Fail;
import org.larchmq.broker.session.PositionRequest.FindTime;
import org.larchmq.broker.session.PositionRequest.Open;
import org.larchmq.broker.session.PositionRequest.Read;
import org.larchmq.broker.session.ReservedSubscriptionNames;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.topology.SessionDestinations;
import org.larchmq.broker.topology.TopicQueues;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.GroupTopicNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authorizes one session's {@link PositionRequest}s, finds their topics and groups, and runs them. */
@NullMarked
public final class SessionPositions {
    private static final Logger LOG = LoggerFactory.getLogger(SessionPositions.class);

    /** Below the clients' shortest default timeout, so that they learn the reason. */
    private static final long MAX_NUMBERING_WAIT_MILLIS = 2_000;

    private static final long RETRY_MILLIS = 10;
    /** A parsed selector of this length takes about as much memory as its request. */
    private static final int SELECTOR_CHARS_PER_REQUEST = 32;

    private final Positions services;
    private final Foundation shard;
    private final Client client;
    private final SessionDestinations destinations;
    private final SessionGuard guard;
    private final SessionRetries retries;
    private int pending;

    public SessionPositions(Positions services, Client client, SessionDestinations destinations) {
        this.services = services;
        this.shard = services.shard;
        this.client = client;
        this.destinations = destinations;
        this.guard = destinations.guard();
        this.retries =
                new SessionRetries(services.delivery.feeds(), services.delivery.forwarder(), services.failures, guard);
    }

    public void handle(int requestId, PositionRequest request) {
        int weight = request instanceof Read read ? 1 + read.selector().length() / SELECTOR_CHARS_PER_REQUEST : 1;
        pending += weight;
        new PendingRequest(shard, client, requestId, () -> pending -= weight).run(call -> {
            guard.reserve(OpenObject.POSITION_REQUEST, pending);
            shard.journal().require(FeatureLevel.V3, "an offset in a RocketMQ queue");
            services.ids.requireSupported();
            call.filterAnswer(answer -> services.ids.withIds(request, answer));
            if (request instanceof Open open && !SessionRetries.isOwnRetryTopic(open)) open(open);
            if (request instanceof Read read && GroupTopicNames.isRetry(read.topic()))
                call.filterAnswer(answer -> retries.filter(read, answer));
            dispatch(call, request);
        });
    }

    public void writable() {
        if (pending > 0) services.waiting.writable(client);
    }

    private void dispatch(PendingRequest call, PositionRequest request) {
        if (client.hasEnded()) return;
        if (GroupTopicNames.isGroupTopic(request.topic()) && shard.state().find(true, request.topic()) == null) {
            authorize(request);
            SessionRetries.answerAsEmpty(call, request, again -> dispatch(again, request));
            return;
        }
        Destination topic = authorizedTopic(request);
        boolean keepsMessages = topic.retention() != null || TopicQueues.hasRocketMqClients(topic);
        if (topic.positions() == null && (keepsMessages || request instanceof Commit))
            services.assigner().start(topic);
        if (awaitsIds(call, request, topic)) return;
        if (topic.positions() != null && !topic.positions().isCurrent() && !staysWithinQueue(topic, request)) {
            awaitNumbering(call, request, topic);
            return;
        }
        switch (request) {
            case Read read -> new ReadStep(services, read, () -> readable(read)).run(call);
            case Commit commit -> commit(call, commit, topic);
            case Fail fail -> fail(call, fail, topic);
            case FindTime find -> findTime(call, find, topic);
            case Open _ -> call.answerWhenCommitted(describe(topic, request));
            case PositionRequest.Describe _ -> call.answer(describe(topic, request));
        }
    }

    /** Whether the answer cannot depend on messages that have no position yet. */
    private boolean staysWithinQueue(Destination topic, PositionRequest request) {
        if (request instanceof Commit commit) return commit.mode() != CommitMode.RESET;
        if (request instanceof Fail) return true;
        if (!(request instanceof Read read)) return false;
        QueueView view = view(topic, read, read.queue());
        return view.hasHad(read.offset()) && read.offset() < view.max();
    }

    /** Look-ups make do with the expected ids, so that they work while main is down. */
    private boolean awaitsIds(PendingRequest call, PositionRequest request, Destination topic) {
        services.topology.queueReporter().check(topic.name());
        boolean isLookUp = request instanceof PositionRequest.Describe || request instanceof FindTime;
        if (isLookUp || topic.positions() == null || services.ids.isDurable(topic.name())) return false;
        if (call.ageMillis() > MAX_NUMBERING_WAIT_MILLIS) {
            throw new ProtocolException(
                    ErrorCode.SHARD_UNAVAILABLE,
                    "shard 'main' has yet to record the queues of " + topic
                            + "; try again, and see 'larchmq shard list'");
        }
        call.runAfter(RETRY_MILLIS, again -> dispatch(again, request));
        return true;
    }

    private void awaitNumbering(PendingRequest call, PositionRequest request, Destination topic) {
        if (call.ageMillis() > MAX_NUMBERING_WAIT_MILLIS)
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "the stored messages of " + topic + " are still getting their offsets; try again");
        call.runAfter(RETRY_MILLIS, again -> dispatch(again, request));
    }

    // ---- topics and groups

    private Destination authorizedTopic(PositionRequest request) {
        String name = request.topic();
        authorize(request);
        destinations.routes().requireReadable(TOPIC, name);
        Destination topic = shard.state().find(true, name);
        if (topic != null && topic.kind() == TOPIC && !topic.isTraceTopic()) return topic;
        throw new ProtocolException(
                ErrorCode.INVALID_DESTINATION, "the topic '" + Names.checkName(name) + "' does not exist");
    }

    private void authorize(PositionRequest request) {
        if (!retries.checksEachMessage(request)) guard.require(permissionFor(request), TOPIC, request.topic());
    }

    private Permission permissionFor(PositionRequest request) {
        if (request instanceof Fail) return Permission.CONSUME;
        if (request instanceof Commit commit)
            return commit.mode() == CommitMode.RESET ? Permission.MANAGE : Permission.CONSUME;
        if (request instanceof Read && !request.group().isEmpty()) return Permission.CONSUME;
        if (guard.allows(Permission.BROWSE, TOPIC, request.topic())) return Permission.BROWSE;
        return !(request instanceof Read) && guard.allows(Permission.SEND, TOPIC, request.topic())
                ? Permission.SEND
                : Permission.CONSUME;
    }

    private void open(Open request) {
        destinations.routes().requireReadable(TOPIC, Names.checkName(request.topic()));
        Destination topic = destinations.resolve(Permission.CONSUME, TOPIC, request.topic());
        services.topology.destinations().enableDefaultRetention(topic);
        if (!request.group().isEmpty()) join(topic, request);
    }

    private @Nullable Subscription group(Destination topic, PositionRequest request) {
        ReservedSubscriptionNames.checkMayUse(client, request.group());
        Subscription group =
                request.group().isEmpty() ? null : shard.state().findSubscription(true, "", request.group());
        return group != null && group.destination() == topic ? group : null;
    }

    /** Creates the group, or removes its selector, which would settle messages that a read's own filter wants. */
    private void join(Destination topic, PositionRequest request) {
        if (SessionRetries.isOwnRetryTopic(request) && !request.group().isEmpty()) {
            services.failures.topics().openRetries(topic.name());
            return;
        }
        Subscription existing = group(topic, request);
        if (existing != null
                && (existing.terms().selector().isEmpty()
                        || services.delivery.feeds().isInUse(existing))) return;
        var consumer = new ConsumerRequest(
                0,
                new ConsumerRequest.Source(TOPIC, topic.name(), ""),
                ConsumerRequest.Terms.ofGroup(request.group(), ConsumerRequest.GroupStart.POSITIONS),
                ConsumerRequest.Handling.ACKNOWLEDGED,
                new ConsumerRequest.Credit(0, 0));
        services.topology.requireDefined(client, topic, consumer);
        if (existing == null) guard.checkRoom(UserLimit.DESTINATIONS);
        Subscription group = services.topology.subscriptions().open(client, topic, consumer);
        if (existing == null) guard.created(group);
    }

    private QueueView view(Destination topic, PositionRequest request, int id) {
        int queue = services.ids.queueOf(topic.name(), id);
        if (queue < 0 || queue >= PositionRequest.MAX_QUEUES) throw missingQueue(topic, queue);
        boolean readsUnusedQueue =
                request instanceof Read && queue >= topic.positions().usedQueues();
        if (readsUnusedQueue && queue >= queueCount(topic)) throw missingQueue(topic, queue);
        return new QueueView(topic.positions(), group(topic, request), queue);
    }

    private int queueCount(Destination topic) {
        return Math.max(TopicQueues.readQueues(services.policy, topic), services.ids.countHere(topic.name()));
    }

    private ProtocolException missingQueue(Destination topic, int queue) {
        return new ProtocolException(
                ErrorCode.ILLEGAL_STATE, topic + " has the queues 0 to " + (queueCount(topic) - 1) + ", not " + queue);
    }

    // ---- requests

    private QueueView readable(Read read) {
        Destination topic = authorizedTopic(read);
        Subscription group = group(topic, read);
        if (topic.positions() == null || (group == null && topic.retention() == null)) {
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE,
                    topic + " retains no messages, so only a consumer group can read it; set its retention.time");
        }
        if (group != null && services.delivery.feeds().isInUse(group) && services.warnings.permits(read.group())) {
            LOG.warn(
                    "LMQ240 The group '{}' has both consumers that commit offsets and consumers that acknowledge messages, so"
                            + " messages may be delivered to both. Remedy: use one kind of client in a group",
                    read.group());
        }
        if (group == null && read.waitMillis() > 0)
            services.polledWithoutGroupNanos.put(topic, shard.clock().nanoTime());
        return view(topic, read, read.queue());
    }

    private void commit(PendingRequest call, Commit commit, Destination topic) {
        QueueView view = view(topic, commit, commit.queue());
        if (!view.hasHad(commit.offset())) {
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE,
                    "offset " + commit.offset() + " is outside that queue of " + topic + "; commit one from "
                            + view.min() + " to " + view.max());
        }
        if (view.group() == null || commit.mode() != CommitMode.RESET) join(topic, commit);
        QueueView joined = view(topic, commit, commit.queue());
        if (retries.checksEachMessage(commit)) {
            // moving back would replay the messages of other topics too
            PendingRequest.Step advance =
                    next -> services.commits.commit(next, joined, commit.offset(), CommitMode.ADVANCE);
            retries.returnHidden(call, joined, joined.firstUnsettled(joined.group()), commit.offset(), advance);
        } else {
            services.commits.commit(call, joined, commit.offset(), commit.mode());
        }
    }

    private void fail(PendingRequest call, Fail report, Destination topic) {
        // only a retry needs a subscription; a broadcasting consumer has none, and would never read one
        boolean needsGroup = !report.isExhausted() || SessionRetries.isOwnRetryTopic(report);
        services.assigner().start(topic);
        if (needsGroup && group(topic, report) == null) {
            // a report with the wrong topic must not leave a subscription that nobody reads
            if (!SessionRetries.isOwnRetryTopic(report))
                SessionRetries.requireOffset(view(topic, report, report.queue()), report.offset());
            join(topic, report);
        }
        retries.fail(call, view(topic, report, report.queue()), report);
    }

    private Answer describe(Destination topic, PositionRequest request) {
        List<PositionAnswer.Range> ranges = IntStream.range(0, queueCount(topic))
                .mapToObj(queue -> topic.positions() == null
                        ? PositionAnswer.Range.UNUSED
                        : new QueueView(topic.positions(), group(topic, request), queue).range(shard.log()))
                .toList();
        return new PositionAnswer.Queues(ranges, topic.retention() != null);
    }

    private void findTime(PendingRequest call, FindTime request, Destination topic) {
        if (topic.positions() == null) call.answer(new PositionAnswer.At(request.queue(), 0));
        else new TimeSearch(shard, view(topic, request, request.queue()), request.timeMillis()).run(call);
    }
}
