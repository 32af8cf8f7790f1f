package org.larchmq.broker.session;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A request to the registry of consumer groups whose members divide a topic's queues among themselves. The leader of the shard
 * main answers it. It needs the same feature level as a {@link PositionRequest}.
 *
 * <p>A caller sees its own user's members, and the subscriptions to destinations that it may consume or browse.
 */
@NullMarked
public sealed interface GroupRequest {
    /** Registers or updates the session's member, until it leaves or the session ends. Subscriptions need {@code consume}. */
    record Join(String group, GroupMember member) implements GroupRequest {}

    /** Removes the session's member, and answers its {@link Watch}. Locks stay. */
    record Leave(String group) implements GroupRequest {}

    /** Answers {@link GroupAnswer.Members}, which is empty for an unknown group. */
    record Describe(String group) implements GroupRequest {}

    /**
     * Like {@link Describe}, but waits while the group has this revision. It replaces the session's earlier watch of the group.
     *
     * @param revision 0 at first
     */
    record Watch(String group, long revision) implements GroupRequest {}

    /** Answers {@link GroupAnswer.Names} with the groups that have a member of this topic; of any topic if it is empty. */
    record ListGroups(String topic) implements GroupRequest {}

    /** Takes or renews the locks that no other client holds, and answers {@link GroupAnswer.Locked}. Needs {@code consume}. */
    record Lock(String group, String clientId, String topic, List<Integer> queues) implements GroupRequest {}

    /** Releases those of the locks that the client holds. */
    record Unlock(String group, String clientId, String topic, List<Integer> queues) implements GroupRequest {}
}
