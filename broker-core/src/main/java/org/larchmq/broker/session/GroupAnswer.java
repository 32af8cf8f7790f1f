package org.larchmq.broker.session;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The answers to a {@link GroupRequest}. */
@NullMarked
public sealed interface GroupAnswer extends Answer {
    /**
     * A group's members, one for each connection.
     *
     * @param revision changes when a member joins or leaves, changes its subscriptions, or frees a lock that another one wants
     */
    record Members(long revision, List<GroupMember> members) implements GroupAnswer {}

    /** The names of groups, sorted. */
    record Names(List<String> groups) implements GroupAnswer {}

    /** The requested queues that the client now holds. */
    record Locked(List<Integer> queues) implements GroupAnswer {}
}
