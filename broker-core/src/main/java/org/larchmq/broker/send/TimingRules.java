package org.larchmq.broker.send;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.DestinationFingerprint;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.TimerChange;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Schedule;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ExtensionRules;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.StoredPriority;
import org.larchmq.message.TimingProperties;

/**
 * Validates the {@link TimingProperties} of a new message, and marks a timer or cancel. Replicas act on the marks alone, so a message
 * that an earlier release stored with these properties stays an ordinary one.
 *
 * <p>A cancel gets a delivery time too. It then takes the path of a scheduled message, which has no queue offset, through every kind of
 * transaction, and ends where that would enter the schedule. Shard thread only.
 */
@NullMarked
public final class TimingRules {
    private static final long DELIVERY_TIME_OF_CANCEL = 1;

    private final Journal journal;
    private final Schedule schedule;
    private final Ownership ownership;
    private final TimingProperties properties = new TimingProperties();
    private final TimerChange.Reader timers = new TimerChange.Reader();
    private final GroupId groups = new GroupId();

    public TimingRules(Foundation shard, Ownership ownership) {
        this.journal = shard.journal();
        this.schedule = shard.state().schedule();
        this.ownership = ownership;
    }

    /** Returns null if the message is admitted. A half must have given up its {@link ExtensionRules#PREPARE_ORDER} before. */
    Answer.@Nullable Refused admit(Destination destination, MessageRef message) {
        TimingProperties.Found found = properties.read(message);
        if (found.equals(TimingProperties.Found.NONE)) return null;
        try {
            check(destination.isTopic(), destination.name(), message, found);
        } catch (ProtocolException e) {
            return new Answer.Refused(e.code(), String.valueOf(e.getMessage()));
        }
        if (found.key() == null) return null;
        StoredPriority.setTimer(message, found.timer() != null, true);
        if (found.cancel() != null)
            message.buffer().putLong(message.at() + MessageLayout.DELIVERY_TIME, DELIVERY_TIME_OF_CANCEL);
        // a crash that lost a timer would not bring back the one that it has replaced
        message.makePersistent();
        return null;
    }

    /** Throws what {@link #admit} would refuse. It changes nothing, and the destination need not exist. */
    void check(boolean isTopic, String name, MessageRef message) {
        check(isTopic, name, message, properties.read(message));
    }

    private void check(boolean isTopic, String name, MessageRef message, TimingProperties.Found found) {
        ExtensionRules.check(ExtensionRules.TIMER, found.timer());
        ExtensionRules.check(ExtensionRules.CANCEL_TIMER, found.cancel());
        if (found.isInPrepareOrder())
            throw unsupported(
                    ExtensionRules.PREPARE_ORDER + " applies only to transactional (half) messages; remove it, or send"
                            + " the message with a transactional producer");
        String key = found.key();
        if (key == null) return;
        journal.require(FeatureLevel.V5, found.timer() != null ? ExtensionRules.TIMER : ExtensionRules.CANCEL_TIMER);
        if (found.timer() != null && found.cancel() != null)
            throw unsupported(
                    "a message cannot have both " + ExtensionRules.TIMER + " and " + ExtensionRules.CANCEL_TIMER
                            + "; a timer replaces the pending one with its key anyway, and another key needs a message of its own");
        if (found.timer() != null && message.deliveryTimeMillis() <= 0)
            throw unsupported("a message with " + ExtensionRules.TIMER + " needs a delivery time; set "
                    + ExtensionRules.DELIVER_AT + " or a delivery delay");
        if (found.cancel() != null && message.deliveryTimeMillis() > DELIVERY_TIME_OF_CANCEL)
            throw unsupported("a message with " + ExtensionRules.CANCEL_TIMER
                    + " takes effect at once, and cannot be scheduled;" + " send it without a delivery time or delay");
        checkMeetsOnOneShard(isTopic, name, message, key);
    }

    /** A group chooses the shard, and nothing could tell that a timer and its cancel have different groups. */
    private void checkMeetsOnOneShard(boolean isTopic, String name, MessageRef message, String key) {
        if (!ownership.isSharded() || !ownership.routes().route(name).isPartitioned()) return;
        String group = groups.read(message.buffer(), message.at());
        if (group != null && !group.equals(key))
            throw unsupported((isTopic ? "topic '" : "queue '") + name
                    + "' is placed by key, so a timer and its cancel meet only if their JMSXGroupID is missing"
                    + " or equal to the timer's key; make them equal, or place the destination with '--by name'");
    }

    /** Gives the copy of a pending timer its key again. It replaces no other timer, which may be newer. */
    void markCopy(MessageRef message) {
        if (properties.read(message).timer() == null) return;
        journal.require(FeatureLevel.V5, ExtensionRules.TIMER);
        StoredPriority.setTimer(message, true, false);
    }

    /** Whether a message that has not been admitted yet sets or cancels a timer. */
    boolean hasKey(MessageRef message) {
        return properties.read(message).key() != null;
    }

    /** Whether an admitted message needs no further room, because it cancels a timer or takes the place of one. */
    boolean needsNoRoom(Destination destination, MessageRef message) {
        TimerChange change = timers.of(message);
        if (change == null || !change.replaces()) return false;
        return !change.sets()
                || !schedule.timers(new DestinationFingerprint(destination.id(), change.key()))
                        .isEmpty();
    }

    private static ProtocolException unsupported(String why) {
        return new ProtocolException(ErrorCode.UNSUPPORTED, why);
    }
}
