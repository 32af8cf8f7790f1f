package org.larchmq.peerbench.driver;

import org.jspecify.annotations.NullMarked;

/**
 * A message to send.
 *
 * @param destination an index into the sender's destinations
 * @param key the tag or message group, if the style has one
 */
@NullMarked
public record Payload(int destination, byte[] body, String key, long delayMillis) {}
