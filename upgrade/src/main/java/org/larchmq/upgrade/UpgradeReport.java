package org.larchmq.upgrade;

import org.jspecify.annotations.NullMarked;

/**
 * What a conversion has carried over.
 *
 * @param messages        pending, delayed and prepared messages; a topic's message counts once
 * @param missingMessages pending messages whose entries were no longer in the log
 */
@NullMarked
public record UpgradeReport(int destinations, int subscriptions, long messages, int branches, long missingMessages) {}
