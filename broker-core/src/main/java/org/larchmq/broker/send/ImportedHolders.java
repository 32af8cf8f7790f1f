package org.larchmq.broker.send;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.Detour;
import org.larchmq.broker.journal.Entry;
import org.larchmq.broker.journal.FanOut;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.journal.ForwardEntry.MessageForwarded;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.RetentionEntry.RetentionStarted;
import org.larchmq.broker.journal.RetentionEntry.RetentionTrimmed;
import org.larchmq.broker.journal.SettlementEntry.Returned;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.retention.MessageSources;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.ImportedMessage.SubscriptionRef;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.routing.GroupTopicNames;

/**
 * Gives an imported message the state that it had where it was exported: the subscriptions in which it is pending, whether it
 * is retained, and the subscription that dead-lettered it. The message is stored once and then settled for the other holders,
 * so a crash in between can cause an extra delivery but no loss. Confined to the shard's event loop.
 */
@NullMarked
final class ImportedHolders {
    private final Foundation shard;
    private final ShardState state;

    ImportedHolders(Foundation shard) {
        this.shard = shard;
        this.state = shard.state();
    }

    /**
     * Returns the subscriptions that a message names, by their topic. A pattern and a topic can have the same name.
     *
     * @throws ProtocolException if one does not exist, or is ambiguous
     */
    Map<Destination, Set<Subscription>> recipients(ImportedMessage message) {
        Map<Destination, Set<Subscription>> byTopic = new LinkedHashMap<>();
        for (SubscriptionRef named : message.subscriptions()) {
            Subscription found = resolve(message, named);
            byTopic.computeIfAbsent(found.destination(), topic -> new LinkedHashSet<>())
                    .add(found);
        }
        return byTopic;
    }

    /** Returns the recipients to whose clients the message may have been sent. */
    Set<Subscription> inFlight(ImportedMessage message) {
        Set<Subscription> found = new LinkedHashSet<>();
        for (SubscriptionRef named : message.subscriptions())
            if (named.isInFlight()) found.add(resolve(message, named));
        return found;
    }

    private Subscription resolve(ImportedMessage message, SubscriptionRef named) {
        var source = new MessageSource(true, message.name(), named.name(), named.clientId(), false);
        try {
            return MessageSources.resolve(state, source);
        } catch (ProtocolException e) {
            if (e.code() != ErrorCode.INVALID_DESTINATION && e.code() != ErrorCode.SUBSCRIPTION_UNKNOWN) throw e;
            String client = source.client().orElse("");
            throw new ProtocolException(
                    ErrorCode.SUBSCRIPTION_UNKNOWN,
                    "there is no durable " + source + "; create it with \"larchmq subscription create '"
                            + source.address()
                            + "' '" + source.subscription() + (client.isEmpty() ? "" : "' --client '" + client)
                            + (source.subscription().endsWith("@" + source.name()) ? "' --kind group" : "'")
                            + "\" and the --selector of its consumers, or use 'larchmq export --complete'");
        }
    }

    /** Whether a subscription selects the message, or retention keeps it. */
    boolean hasReceiver(ImportedMessage message, Map<Destination, Set<Subscription>> recipients) {
        if (message.consumed()) return retains(historyOf(message), message);
        if (!message.isTopic()) return true;
        MessageRef content = message.content();
        for (Destination topic : recipients.isEmpty() ? withPatterns(message.name()) : recipients.keySet()) {
            if (retains(topic, message)) return true;
            Set<Subscription> named = recipients.get(topic);
            for (Subscription each : named == null ? topic.subscriptions() : named) {
                if (each.wants(content.buffer(), content.at(), "")) return true;
            }
        }
        return false;
    }

    private static boolean retains(@Nullable Destination holder, ImportedMessage message) {
        return holder != null
                && holder.retention() != null
                && message.retained()
                && message.content().isPersistent();
    }

    /** The queue, topic or pattern whose retention a consumed message belongs to; null if it does not exist. */
    @Nullable
    Destination historyOf(ImportedMessage message) {
        Destination pattern = message.isTopic() ? state.patterns().find(message.name()) : null;
        Destination literal = state.find(message.isTopic(), message.name());
        return pattern != null && (pattern.retention() != null || literal == null) ? pattern : literal;
    }

    private List<Destination> withPatterns(String topicName) {
        List<Destination> all = new ArrayList<>(state.patterns().match(topicName));
        Destination topic = state.find(true, topicName);
        if (topic != null) all.add(topic);
        return all;
    }

    /** Stores a message that is pending in these subscriptions only. Patterns get no copy, since they have their own lines. */
    void storeFor(Set<Subscription> pending, Destination holder, ImportedMessage message, MessageRef content) {
        int priority = content.priority();
        long queueOffset = state.nextQueueOffset(holder.id(), priority);
        Trail trail = message.trail();
        if (trail != null) {
            forward(holder, trail, message, null, content);
        } else {
            append(holder, message, entry(holder, message, content));
        }
        Set<Subscription> inFlight = inFlight(message);
        for (Subscription each : holder.subscriptions()) {
            if (!pending.contains(each)) settle(each, priority, queueOffset);
            else if (inFlight.contains(each))
                Returned.appendTo(shard.journal(), each.id(), priority, OffsetRanges.of(queueOffset), false);
        }
        releaseUnlessRetained(holder, message, priority, queueOffset);
    }

    /** Stores a message with its store time, for a queue or all subscriptions of a topic and of its patterns. */
    void publish(Destination target, ImportedMessage message, MessageRef content) {
        append(
                target,
                message,
                entry(target, message, content).withFanOut(state.patterns().fanOut(target, content.priority())));
    }

    private MessageStored entry(Destination holder, ImportedMessage message, MessageRef content) {
        long queueOffset = state.nextQueueOffset(holder.id(), content.priority());
        return new MessageStored()
                .set(holder.id(), 0, queueOffset, isVolatile(holder, content), null, content)
                .asCopy(!holder.isTopic()
                        && message.storedAtMillis() != 0
                        && shard.journal().supports(FeatureLevel.V3));
    }

    private static boolean isVolatile(Destination holder, MessageRef content) {
        return !content.isPersistent() && !holder.logsAllMessages();
    }

    /** Stores a message with its trail, for a queue or all subscriptions of a topic. */
    void storeWithTrail(Destination target, Trail trail, ImportedMessage message, MessageRef content) {
        FanOut fanOut = state.patterns().fanOut(target, content.priority());
        // wildcard subscribers take the name of a message's topic from its trail
        Trail stored = fanOut == null
                ? trail
                : new Trail(
                        target.kind(),
                        target.name(),
                        trail.subscription(),
                        trail.reason(),
                        trail.cause(),
                        trail.attempts(),
                        trail.atMillis(),
                        trail.consumer(),
                        trail.redriven());
        forward(target, stored, message, fanOut, content);
    }

    private void forward(
            Destination holder, Trail trail, ImportedMessage message, @Nullable FanOut fanOut, MessageRef content) {
        Detour detour = new Detour(0, Detour.IN_MEMORY, originId(message, trail, holder), trail);
        long queueOffset = state.nextQueueOffset(holder.id(), content.priority());
        append(
                holder,
                message,
                new MessageForwarded(holder.id(), holder.id(), 0, queueOffset, detour, fanOut, content));
        if (message.isPublished()
                && !holder.isTopic()
                && !GroupTopicNames.deadLetterTopicOf(trail).isEmpty())
            state.deadLetters().alreadyPublished().add(new FirstOffset(holder.id(), content.priority(), queueOffset));
    }

    /** Appends a message's entry with its original store time, by which seeks find it and retention trims it. */
    private void append(Destination holder, ImportedMessage message, Entry entry) {
        long nowMillis = shard.clock().currentTimeMillis();
        long storedAtMillis = message.storedAtMillis() == 0 ? nowMillis : Math.min(message.storedAtMillis(), nowMillis);
        if (holder.retention() != null) adoptRetainedRange(holder, message.retainedSinceMillis());
        if (message.storedAtMillis() != 0 && retains(holder, message)) markIfBeforeRange(holder, storedAtMillis);
        shard.journal().appendCopy(entry, storedAtMillis);
    }

    /** Lets seeks reach a retained message that is about to be stored with an earlier time. */
    void extendRetainedRange(Destination holder, long sinceMillis, long storedAtMillis) {
        adoptRetainedRange(holder, sinceMillis);
        markIfBeforeRange(holder, storedAtMillis);
    }

    /** Only a destination that has never stored a message takes over the exported range. Another may lack some of that period. */
    private void adoptRetainedRange(Destination holder, long sinceMillis) {
        if (sinceMillis == 0 || sinceMillis >= holder.retention().sinceMillis()) return;
        boolean isUnused = IntStream.range(0, Destination.PRIORITIES)
                .allMatch(priority -> holder.retention().endOffset(priority) == 0);
        if (isUnused) shard.journal().append(new RetentionStarted(holder.id(), state.nextId(), sinceMillis));
    }

    /** A seek reaches the messages before a truncated range, and warns of gaps. */
    private void markIfBeforeRange(Destination holder, long storedAtMillis) {
        Retention retention = holder.retention();
        if (storedAtMillis >= retention.sinceMillis() || retention.isTruncated()) return;
        List<Long> releasesNothing = Collections.nCopies(Destination.PRIORITIES, 0L);
        shard.journal().append(new RetentionTrimmed(holder.id(), retention.sinceMillis(), true, releasesNothing));
    }

    /**
     * Returns the id of the subscription or queue that dead-lettered a message; 0 for none. A redrive finds a queue by its name,
     * and needs an id only to keep the redriven copy out of retention, so the holder's stands in for a missing queue's.
     */
    private int originId(ImportedMessage message, Trail trail, Destination holder) {
        if (trail.originKind().isTopic()) {
            Subscription origin = deadLetteredBy(message);
            return origin == null ? 0 : origin.id();
        }
        // an undecided half message has no such time, and has never been in its queue
        if (!trail.isDeadLetter() || trail.atMillis() == 0) return 0;
        Destination queue = state.find(false, trail.originName());
        return (queue == null ? holder : queue).id();
    }

    void releaseUnlessRetained(Destination holder, ImportedMessage message, int priority, long queueOffset) {
        if (!message.retained()
                && holder.retention() != null
                && holder.retention().retains(priority, queueOffset))
            settle(holder.retention().subscription(), priority, queueOffset);
    }

    private void settle(Subscription subscription, int priority, long queueOffset) {
        if (subscription.isDurable())
            Settled.appendTo(shard.journal(), subscription.id(), priority, OffsetRanges.of(queueOffset));
        else state.settleSoft(subscription, priority, queueOffset);
    }

    /** Whether a dead letter names a subscription to which it cannot be redriven here. */
    boolean lacksOrigin(ImportedMessage message) {
        Trail trail = message.trail();
        return !message.isTopic()
                && !message.consumed()
                && trail != null
                && trail.isDeadLetter()
                && message.deadLetteredBy() != null
                && deadLetteredBy(message) == null;
    }

    /** Returns null if the subscription is missing or ambiguous here: a guess could deliver to another application. */
    private @Nullable Subscription deadLetteredBy(ImportedMessage message) {
        SubscriptionRef named = message.deadLetteredBy();
        Trail trail = message.trail();
        if (named == null || trail == null) return null;
        List<Subscription> candidates = withPatterns(trail.originName()).stream()
                .flatMap(topic -> topic.subscriptions().stream())
                .filter(each -> each.isDurable() && each.terms().name().equals(named.name()))
                .filter(each -> named.clientId()
                        .map(each.terms().owner()::equals)
                        .orElseGet(() -> mayBeOwner(each.terms().owner(), trail.consumer())))
                .toList();
        return candidates.size() == 1 ? candidates.get(0) : null;
    }

    /** A file of release 0.3 has the client id only as the start of the last consumer's description. */
    private static boolean mayBeOwner(String clientId, String consumer) {
        return clientId.isEmpty() || consumer.isEmpty() || consumer.startsWith(clientId + " (");
    }
}
