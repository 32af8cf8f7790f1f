package org.larchmq.jms.extension;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The result of {@link LarchExtensions#findOnReachableShards}.
 *
 * @param missingShards the shards that were not searched; empty if the result is complete
 */
@NullMarked
public record FindResult(List<FoundMessage> messages, List<String> missingShards) {}
