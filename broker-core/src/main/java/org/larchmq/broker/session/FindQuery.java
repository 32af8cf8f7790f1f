package org.larchmq.broker.session;

import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.DestinationKind;

/**
 * One page of a search.
 *
 * @param scope accepts the destinations that the caller asks for and may browse
 * @param after empty, or the continuation of the previous page
 */
@NullMarked
public record FindQuery(String key, BiPredicate<DestinationKind, String> scope, String after, int limit) {}
