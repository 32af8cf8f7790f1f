package org.larchmq.broker.access;

/**
 * Whether something is allowed.
 *
 * @param reason a sentence that names the deciding rule, or says what is missing and how to grant it
 */
public record Ruling(boolean isAllowed, String reason) {}
