package org.larchmq.broker.bulk;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.larchmq.broker.backlog.Backlogs;
import org.larchmq.broker.browse.Browsers;
import org.larchmq.broker.deadletter.Forwarder;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.delivery.Settling;
import org.larchmq.broker.delivery.SubscriptionNames;
import org.larchmq.broker.query.SelectedMessages;
import org.larchmq.broker.redelivery.DeadLetters;
import org.larchmq.broker.retention.MessageSources;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.topology.RemovalRecorder;
import org.larchmq.broker.trace.Tracer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;

/**
 * Changes the next messages of a queue that a filter lets through, and says how to go on. Messages that consumers hold stay
 * where they are. Shard thread only.
 */
public final class MessageChanges {
    /** In place of a position: later messages must not overtake one that has found no room. */
    private static final String NO_ROOM = "no-room";

    /** Messages that one request changes, and bytes of them: a fraction of a turn of the shard. */
    public static final int MOST_MESSAGES = 100;

    private static final int MOST_BYTES = 256 << 10;

    /** Each look ends after a short time; several make a step worth its flush. */
    private static final int LOOKS = 3;

    private final ShardState state;
    private final Feeds feeds;
    private final Tracer tracer;
    private final Forwarder forwarder;
    private final Browsers browsers;
    private final DeadLetters deadLetters;
    private final Backlogs backlogs;
    private final RemovalRecorder recorder;
    private final Forwarder.PlacementCheck placement;

    public MessageChanges(
            ShardState state,
            Feeds feeds,
            Tracer tracer,
            Forwarder forwarder,
            Browsers browsers,
            DeadLetters deadLetters,
            Backlogs backlogs,
            RemovalRecorder recorder,
            Forwarder.PlacementCheck placement) {
        this.placement = placement;
        this.recorder = recorder;
        this.deadLetters = deadLetters;
        this.backlogs = backlogs;
        this.state = state;
        this.feeds = feeds;
        this.tracer = tracer;
        this.forwarder = forwarder;
        this.browsers = browsers;
    }

    /** What becomes of the messages. */
    public enum Change {
        DELETE,
        MOVE,
        COPY,
        REDRIVE,
        DEADLETTER
    }

    /** @param target the queue that messages are moved or copied to; otherwise empty */
    public record Request(Change change, MessageSource source, MessageFilter filter, String target) {
        /** A change of the pending messages of a queue. */
        public Request(Change change, String queue, MessageFilter filter, String target) {
            this(change, MessageSource.queue(queue), filter, target);
        }
    }

    /**
     * How one step went.
     *
     * @param next where the next step begins; empty after the last one
     * @param held messages that were left alone because consumers hold them
     * @param why  the reasons of the messages that could not be changed; empty when there is none
     */
    public record Step(String next, int changed, int held, int failed, String why) {
        private static final String SEPARATOR = ". Also: ";
        private static final int MAX_REASONS = 5;

        /** Joins two values of {@code why}. It keeps the first few distinct reasons, and says if there were more. */
        public static String joinReasons(String earlier, String later) {
            List<String> reasons = Stream.of(earlier, later)
                    .filter(text -> !text.isEmpty())
                    .flatMap(text -> Stream.of(text.split(Pattern.quote(SEPARATOR))))
                    .distinct()
                    .toList();
            if (reasons.size() <= MAX_REASONS) return String.join(SEPARATOR, reasons);
            return String.join(SEPARATOR, reasons.subList(0, MAX_REASONS)) + SEPARATOR + "further reasons";
        }
    }

    /**
     * Changes the next messages. Those that come after the first step are left alone.
     *
     * @param from "begin", the place of one message, or where the step before has ended
     * @param most 0 to check the request and fix where it ends, without changing anything
     * @param removalId under which deleted messages are recorded; see {@link RemovalRecorder#begin}
     * @throws ProtocolException when nothing can be done: the queue, or the one that messages are to go to, is not there
     */
    public Step run(Request request, String from, int most, long removalId) {
        if (from.equals(NO_ROOM)) {
            throw new ProtocolException(
                    ErrorCode.DISK_FULL, "not enough disk space to copy more messages; free some space, then retry");
        }
        // positions mean nothing in another queue that has got the name since
        Subscription source = MessageSources.resolve(state, request.source);
        String prefix = source.id() + "/";
        if (request.change == Change.DELETE && request.source.retained()) {
            RetainedCopies copies = new RetainedCopies(state, feeds, browsers, source, request.filter);
            if (!from.contains("/")) from = copies.begin(from);
            if (RetainedCopies.areLeft(from))
                return new Step(copies.deleteSome(from, Math.min(most, MOST_MESSAGES)), 0, 0, 0, "");
        }
        if (from.contains("/") && !from.startsWith(prefix)) {
            throw new ProtocolException(ErrorCode.INVALID_DESTINATION, request.source + " was deleted meanwhile");
        }
        Destination target = targetOf(request);
        List<WaitingMessage> found = new ArrayList<>();
        SelectedMessages messages = new SelectedMessages(
                source,
                browsers,
                from.substring(from.indexOf('/') + 1),
                request.filter,
                (place, deliveries, message, trail) -> found.add(place));
        int wanted = Math.min(most, MOST_MESSAGES);
        boolean more = true;
        for (int looks = 0; more && looks < LOOKS; looks++)
            more = messages.next(wanted - found.size(), MOST_BYTES / LOOKS);
        return change(found, request.change, target, more ? prefix + messages.positionAndEnd() : "", removalId);
    }

    /** Null for changes without a target. */
    private Destination targetOf(Request command) {
        if (command.change != Change.MOVE && command.change != Change.COPY) return null;
        Destination target = state.find(false, command.target());
        if (target == null) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION,
                    "the target queue '" + command.target() + "' does not exist; create it first");
        }
        if (!command.source().isTopic()
                && command.target().equals(command.source().name())) {
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE,
                    "the messages are already in '" + command.target() + "'; choose another queue");
        }
        if (target.kind().isTemporary()) {
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE,
                    "'" + command.target()
                            + "' is temporary, and the messages would be lost when its connection closes; choose another queue");
        }
        return target;
    }

    private Step change(List<WaitingMessage> found, Change change, Destination target, String next, long removalId) {
        Map<Integer, List<WaitingMessage>> deletedByPriority = new LinkedHashMap<>();
        int changed = 0;
        int held = 0;
        int failed = 0;
        String why = "";
        for (WaitingMessage message : found) {
            boolean isFree = feeds.isAvailable(
                    message.subscription(), message.priority(), message.queueOffset(), message.inMemory());
            if (!isFree && change != Change.COPY) {
                held++;
                continue;
            }
            try {
                if (change != Change.COPY) feeds.beforeRemoval(message);
                if (change == Change.DELETE) {
                    tracer.record(TraceEvent.Type.DELETED, message, "by an administrator");
                    deletedByPriority
                            .computeIfAbsent(message.priority(), priority -> new ArrayList<>())
                            .add(message);
                }
                boolean wasThere = switch (change) {
                    case DELETE -> true;
                    case MOVE -> forwarder.move(message, target, placement);
                    case COPY -> forwarder.copy(message, target, placement);
                    case REDRIVE -> forwarder.redrive(message, this::checkRedrive, placement);
                    case DEADLETTER -> {
                        deadLetters.moveOnRequest(message);
                        yield true;
                    }
                };
                if (wasThere) changed++;
            } catch (StoreException e) {
                if (!e.error().isPassing()) throw e;
                return new Step(NO_ROOM, changed, held, failed + 1, e.getMessage());
            } catch (ProtocolException e) {
                if (e.code() == ErrorCode.DISK_FULL)
                    return new Step(NO_ROOM, changed, held, failed + 1, e.getMessage());
                failed++;
                why = Step.joinReasons(why, e.getMessage());
            }
        }
        for (List<WaitingMessage> deleted : deletedByPriority.values()) {
            Settling settling = feeds.newSettling();
            deleted.forEach(settling::settle);
            recorder.record(removalId, deleted);
            settling.write();
        }
        return new Step(next, changed, held, failed, why);
    }

    private void checkRedrive(Subscription subscription, MessageRef message) {
        backlogs.requireCapacity(subscription, message);
        if (feeds.feed(subscription).handOver().takesRedriven(message)) return;
        throw new ProtocolException(
                ErrorCode.SUBSCRIPTION_CONFLICT,
                SubscriptionNames.nameOf(subscription) + " no longer selects the message; widen its selector with"
                        + " 'larchmq subscription set', or move the message to a queue");
    }
}
