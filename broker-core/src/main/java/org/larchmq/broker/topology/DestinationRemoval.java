package org.larchmq.broker.topology;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.redelivery.BranchKeys;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.PreparedBranch;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** Deletes permanent destinations, and says why one cannot be deleted. Shard thread only. */
public final class DestinationRemoval {
    private final DestinationPolicy policy;
    private final ShardState state;
    private final DormantTopics dormant;
    private final Journal journal;
    private final Feeds feeds;
    private final BranchKeys branchKeys;
    private final Set<SessionDestinations> sessions = new HashSet<>();
    private final Holders holders = new Holders();
    private Consumer<String> topicDeleted = name -> {};

    public DestinationRemoval(
            DormantTopics dormant,
            DestinationPolicy policy,
            ShardState state,
            Journal journal,
            Feeds feeds,
            BranchKeys branchKeys) {
        this.policy = policy;
        this.state = state;
        this.dormant = dormant;
        this.journal = journal;
        this.feeds = feeds;
        this.branchKeys = branchKeys;
    }

    void onTopicDeleted(Consumer<String> listener) {
        topicDeleted = listener;
    }

    Holders holders() {
        return holders;
    }

    /** A session may open destinations, and keep others from deleting them. */
    void joined(SessionDestinations session) {
        sessions.add(session);
    }

    void left(SessionDestinations session) {
        sessions.remove(session);
    }

    /**
     * Checks that nobody has anything to do with a destination.
     *
     * @throws ProtocolException DESTINATION_IN_USE
     */
    public void checkUnused(Destination destination) {
        for (Subscription subscription : destination.subscriptions()) {
            if (feeds.isInUse(subscription)) {
                throw inUse(destination, "close its consumers first, and acknowledge their messages");
            }
            PreparedBranch holder = state.branches().holderOf(subscription);
            if (holder != null)
                throw inUse(
                        destination,
                        "the prepared transaction " + holder.id()
                                + " has received from it; commit it or roll it back first");
            if (branchKeys.holdsUnloggedOf(subscription)) {
                throw inUse(destination, TopicSubscriptions.HELD_BY_A_BRANCH);
            }
            if (destination.isTopic()) {
                throw inUse(
                        destination,
                        "delete its subscriptions first; see 'larchmq subscription list', and use 'larchmq subscription delete'");
            }
        }
        if (state.openTransactions().haveMessagesFor(destination.id())) {
            throw inUse(destination, "an open transaction has sent to it; " + TopicSubscriptions.END_THE_TRANSACTION);
        }
        if (state.halves().haveMessagesFor(destination.id())) {
            throw inUse(
                    destination,
                    "it has pending transactional messages; decide them first, see 'larchmq transactions list'");
        }
        if (!destination.isTopic() && mayGetDeadLetters(destination.name())) {
            throw inUse(
                    destination,
                    "it is the redelivery.deadLetterQueue or the expiry queue of other destinations; purge it instead,"
                            + " or first remove its name from all settings: from those of 'larchmq destination settings', which outlive a deleted"
                            + " destination, and with a restart from the configuration, whose default is DLQ");
        }
    }

    private boolean mayGetDeadLetters(String queue) {
        return policy.isSharedDeadLetterQueue(queue)
                || policy.originsOf(queue)
                        .anyMatch(origin -> state.find(false, origin) != null || state.find(true, origin) != null);
    }

    /**
     * Checks that nothing is lost with a destination.
     *
     * @throws ProtocolException DESTINATION_IN_USE
     */
    void checkEmpty(Destination destination) {
        if (destination.retention() != null && destination.retention().messages() > 0) {
            throw inUse(destination, "it has retained messages; delete it with 'larchmq destination delete'");
        }
        long messages = destination.unsettledMessages() + destination.delayedMessages();
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            Lane lane = destination.lane(priority);
            if (lane != null) messages += lane.logged().endOffset() - lane.visibleEnd(); // of this batch
        }
        if (messages > 0) {
            throw inUse(
                    destination,
                    "it has " + messages + " messages; consume them, or have the operator of the broker delete it");
        }
    }

    /**
     * Checks that no other client may be about to use a destination.
     *
     * @throws ProtocolException DESTINATION_IN_USE
     */
    void checkNotOpenElsewhere(SessionDestinations here, Destination destination) {
        for (SessionDestinations other : sessions) {
            if (other != here && other.find(destination.id()) == destination) {
                throw inUse(destination, other + " uses it as well");
            }
        }
    }

    private static ProtocolException inUse(Destination destination, String why) {
        return new ProtocolException(ErrorCode.DESTINATION_IN_USE, destination + " cannot be deleted: " + why);
    }

    /** Deletes a destination with its messages; the caller has checked that it may be deleted. */
    public void delete(Destination destination) {
        delete(destination, false);
    }

    void delete(Destination destination, boolean asUnused) {
        if (destination.isTopic() && !destination.isPattern()) {
            if (asUnused) dormant.remember(destination);
            else dormant.forget(destination.name());
        }
        journal.append(new DestinationDeleted(destination.id()));
        holders.deleted(destination, asUnused);
        if (destination.isTopic()) topicDeleted.accept(destination.name());
    }

    /** Deletes a destination; throws DESTINATION_IN_USE unless it is unused and empty. */
    public void deleteEmpty(Destination destination) {
        checkUnused(destination);
        checkEmpty(destination);
        delete(destination);
    }

    /** Whether a destination is unused and empty, and no session needs it. */
    boolean isUnreferenced(Destination destination) {
        if (holders.isInUse(destination) || destination.unsettledMessages() > 0) return false;
        try {
            checkUnused(destination);
            checkEmpty(destination);
        } catch (ProtocolException inUse) {
            return false;
        }
        // a topic also keeps messages for subscribers that are failing over
        return destination.lanes().stream()
                .allMatch(lane -> lane.nextKept(0) >= lane.logged().endOffset());
    }
}
