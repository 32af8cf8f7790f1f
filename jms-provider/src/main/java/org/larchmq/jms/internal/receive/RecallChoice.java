package org.larchmq.jms.internal.receive;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.net.Delivered;
import org.larchmq.message.GroupId;

/**
 * Chooses the prefetched messages that answer a recall: about half of them, latest first. A message group is returned whole
 * or not at all, because no other consumer may have it while this one holds any of its messages.
 */
@NullMarked
final class RecallChoice {
    private static final int NO_GROUP = 0;

    private RecallChoice() {}

    /**
     * Returns the messages to requeue.
     *
     * @param isInUse whether the application is working on the group with this hash
     */
    static Set<Delivered> of(List<Delivered> buffered, IntPredicate isInUse) {
        GroupId groupId = new GroupId();
        int[] hashes = buffered.stream()
                .mapToInt(message -> message.groupHash(groupId))
                .toArray();
        Map<Integer, Integer> groupSizes = new HashMap<>();
        for (int hash : hashes) groupSizes.merge(hash, 1, Integer::sum);

        Set<Integer> chosenGroups = new HashSet<>();
        Set<Delivered> chosen = new HashSet<>();
        int missing = (hashes.length + 1) / 2;
        for (int i = hashes.length - 1; i >= 0; i--) {
            int hash = hashes[i];
            if (missing > 0 && hash == NO_GROUP) {
                chosen.add(buffered.get(i));
                missing--;
            } else if (missing > 0 && !isInUse.test(hash) && chosenGroups.add(hash)) {
                missing -= groupSizes.getOrDefault(hash, 0);
            }
            if (chosenGroups.contains(hash)) chosen.add(buffered.get(i));
        }
        // All groups are in use. Only the broker knows whether the destination keeps their order.
        if (chosen.isEmpty()) chosen.addAll(buffered.subList(hashes.length / 2, hashes.length));
        return chosen;
    }
}
