package org.larchmq.broker.position;

import static java.util.Objects.requireNonNull;
import static org.larchmq.broker.session.PositionRequest.NONE;
import static org.larchmq.message.DestinationKind.TOPIC;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.deadletter.Forwarder;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.guard.SessionGuard;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.retry.FailedMessages;
import org.larchmq.broker.retry.GroupTopicRegistry;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionAnswer.Batch;
import org.larchmq.broker.session.PositionAnswer.Status;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.PositionRequest.Commit;
import org.larchmq.broker.session.PositionRequest.CommitMode;
import org.larchmq.broker.session.PositionRequest.Fail;
import org.larchmq.broker.session.PositionRequest.FindTime;
import org.larchmq.broker.session.PositionRequest.Read;
import org.larchmq.broker.state.PositionScan;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.OptionalHeaders;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.routing.GroupTopicNames;

/**
 * The part of one session's position requests that concerns failed messages. A retry topic mixes the messages of several topics, and
 * its consumers need no permission on it: each message that they read, fail or pass is checked against its original topic instead.
 */
@NullMarked
final class SessionRetries {
    private static final int MESSAGES_PER_STEP = 64;
    private static final long RECHECK_MILLIS = 250;
    private static final String ID_PREFIX = "ID:";

    private final Feeds feeds;
    private final Forwarder forwarder;
    private final FailedMessages failures;
    private final SessionGuard guard;

    SessionRetries(Feeds feeds, Forwarder forwarder, FailedMessages failures, SessionGuard guard) {
        this.feeds = feeds;
        this.forwarder = forwarder;
        this.failures = failures;
        this.guard = guard;
    }

    /** Whether a request is for a retry topic, by its own group or by none. */
    static boolean isOwnRetryTopic(PositionRequest request) {
        return GroupTopicNames.isRetry(request.topic())
                && (request.group().isEmpty()
                        || request.group().equals(GroupTopicRegistry.readerName(request.topic())));
    }

    /** Whether checking single messages replaces the permission on the topic. A selector would reveal the hidden ones. */
    boolean checksEachMessage(PositionRequest request) {
        if (!isOwnRetryTopic(request) || !guard.allowsAnything()) return false;
        if (request instanceof Read read && !read.selector().isEmpty()) return false;
        if (request instanceof Commit commit && commit.mode() == CommitMode.RESET) return false;
        return !guard.allows(Permission.CONSUME, TOPIC, request.topic());
    }

    /** Answers for a retry or dead-letter topic that no failure has created yet, as for an empty queue. */
    static void answerAsEmpty(PendingRequest call, PositionRequest request, PendingRequest.Step again) {
        if (request instanceof Read read) {
            long leftMillis = read.waitMillis() - call.ageMillis();
            Status status = read.offset() == 0 ? Status.READ : Status.UNKNOWN_OFFSET;
            if (status == Status.READ && leftMillis > 0) call.runAfter(Math.min(leftMillis, RECHECK_MILLIS), again);
            else call.answer(new Batch(status, List.of(), 0, 0, 0));
        } else if (request instanceof Fail || (request instanceof Commit commit && commit.offset() != 0)) {
            throw new ProtocolException(ErrorCode.ILLEGAL_STATE, "the topic '" + request.topic() + "' is empty");
        } else if (request instanceof Commit || request instanceof FindTime) {
            call.answer(new PositionAnswer.At(0, 0));
        } else {
            long groupOffset = isOwnRetryTopic(request) && !request.group().isEmpty() ? 0 : NONE;
            var range = new PositionAnswer.Range(true, 0, 0, groupOffset, List.of(), NONE, NONE);
            call.answer(new PositionAnswer.Queues(List.of(range), true));
        }
    }

    /** Removes the messages that the user may not read. */
    Answer filter(Read read, Answer answer) {
        if (!(answer instanceof Batch batch) || !checksEachMessage(read)) return answer;
        List<PositionAnswer.Message> permitted = batch.messages().stream()
                .filter(message -> allows(Permission.CONSUME, read.topic(), message.trail())
                        || (read.group().isEmpty() && allows(Permission.BROWSE, read.topic(), message.trail())))
                .toList();
        return new Batch(batch.status(), permitted, batch.next(), batch.min(), batch.max());
    }

    /** A message that was sent to the retry topic directly is for the users of all its group's topics. */
    private boolean allows(Permission permission, String retryTopic, @Nullable Trail trail) {
        if (guard.allows(permission, TOPIC, retryTopic)) return true;
        if (trail != null && !trail.originName().equals(retryTopic))
            return guard.allows(permission, trail.originKind(), trail.originName());
        Set<String> topics = failures.topics().topicsByGroup().get(GroupTopicNames.ownerOf(retryTopic));
        return topics != null && topics.stream().allMatch(topic -> guard.allows(permission, TOPIC, topic));
    }

    /** Before a commit, returns the retries that {@link #filter} has hidden to their original subscriptions. */
    void returnHidden(PendingRequest call, QueueView view, long from, long to, PendingRequest.Step commit) {
        Subscription group = requireNonNull(view.group());
        if (group.isGone()) throw new ProtocolException(ErrorCode.ILLEGAL_STATE, "the group was deleted");
        PositionScan position = view.positions().scanUnsettled(group, view.queue(), from, to);
        List<WaitingMessage> passed = new ArrayList<>();
        while (passed.size() < MESSAGES_PER_STEP && position.next())
            passed.add(new WaitingMessage(group, position.priority(), position.row(), false));
        for (WaitingMessage message : passed) {
            StoredPayload stored = forwarder.readIfIntact(message);
            if (allows(Permission.CONSUME, view.topic().name(), stored == null ? null : stored.trail())) continue;
            if (stored != null && Forwarder.isRetry(message, stored)) failures.returnToOrigin(message, stored);
            else guard.require(Permission.CONSUME, TOPIC, view.topic().name());
        }
        if (passed.size() < MESSAGES_PER_STEP) commit.run(call);
        else call.runLater(again -> returnHidden(again, view, position.offset() + 1, to, commit));
    }

    void fail(PendingRequest call, QueueView view, Fail report) {
        WaitingMessage message = locate(view, report.offset());
        StoredPayload stored = message == null ? null : forwarder.readIfIntact(message);
        if (message == null || stored == null) {
            throw new ProtocolException(
                    message == null ? ErrorCode.CONSUMER_UNKNOWN : ErrorCode.ILLEGAL_STATE,
                    "the message at offset " + report.offset() + " in " + view
                            + " is no longer stored, so it cannot be retried");
        }
        if (checksEachMessage(report) && !allows(Permission.CONSUME, report.topic(), stored.trail()))
            guard.require(Permission.CONSUME, TOPIC, report.topic());
        if (!report.messageId().isEmpty() && !report.messageId().equals(idOf(stored.message()))) {
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE,
                    "offset " + report.offset() + " in " + view
                            + " has another message; send a message back with its topic unchanged");
        }
        if (view.group() == null || message.cursor().isSettled(message.queueOffset())) {
            guard.charge(1, stored.message().size()); // this adds a message, like a send
        } else if (!feeds.isAvailable(message.subscription(), message.priority(), message.queueOffset(), false)) {
            // an acknowledging consumer holds it and decides about it; a commit does not settle it either
            call.answerWhenCommitted(Answer.DONE);
            return;
        }
        String consumer = call.client().describe();
        if (view.group() == null) failures.deadLetterRetained(view.topic(), stored, report, consumer);
        else failures.fail(message, stored, report, consumer);
        call.answerWhenCommitted(Answer.DONE);
    }

    static void requireOffset(QueueView view, long offset) {
        if (!view.positions().scan(view.queue(), offset, offset + 1).next()) throw outside(view, offset);
    }

    private static ProtocolException outside(QueueView view, long offset) {
        return new ProtocolException(ErrorCode.ILLEGAL_STATE, "offset " + offset + " is outside " + view);
    }

    private static @Nullable WaitingMessage locate(QueueView view, long offset) {
        if (!view.hasHad(offset) || offset == view.max()) throw outside(view, offset);
        PositionScan position = view.positions().scan(view.queue(), offset, offset + 1);
        if (!position.next() || !view.sees(position)) return null;
        Subscription holder = view.group() != null ? view.group() : requireNonNull(view.retention());
        return new WaitingMessage(holder, position.priority(), position.row(), false);
    }

    private static String idOf(MessageRef message) {
        String id = OptionalHeaders.foreignId(message.buffer(), message.at());
        if (id == null) id = MessageLayout.messageId(message.producerId(), message.sequence());
        return id.startsWith(ID_PREFIX) ? id.substring(ID_PREFIX.length()) : id;
    }
}
