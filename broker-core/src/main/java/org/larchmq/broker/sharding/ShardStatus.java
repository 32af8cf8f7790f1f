package org.larchmq.broker.sharding;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A shard as one broker sees it.
 *
 * @param leader empty if none is reachable
 * @param metadataVersion the version that the shard has reported; -1 if it has not
 * @param differingSettings shared settings in which its leader differs from main's; known on main only
 * @param awaitsReplacement whether a restored store of this name waits for {@link ShardRegistry#replace}
 */
@NullMarked
public record ShardStatus(
        ShardInfo shard,
        Optional<ShardLeader> leader,
        long metadataVersion,
        List<String> differingSettings,
        boolean awaitsReplacement) {}
