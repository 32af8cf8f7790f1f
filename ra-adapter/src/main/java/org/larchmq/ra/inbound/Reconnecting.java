package org.larchmq.ra.inbound;

/**
 * How an activation tries again when it cannot listen.
 *
 * @param maxAttempts in one outage, after the failure that began it; -1 for no limit
 */
public record Reconnecting(int initialDelayMillis, int maxDelayMillis, int maxAttempts) {}
