package org.larchmq.broker.access;

/**
 * Something that the audit file records. No field may hold the contents of a message or a secret.
 *
 * @param action what was asked for, such as {@code login} or {@code destination.purge}
 * @param target what it was asked of; empty for nothing
 * @param count  how many messages or other things it concerned; 0 when that does not apply
 * @param detail what was changed, or why it was refused; may be empty
 */
public record AuditEvent(Caller caller, String action, String target, long count, Result result, String detail) {
    /** The action of a login. Logins and refusals are rate-limited, since strangers can cause them. */
    public static final String LOGIN = "login";

    /** How a request has ended. */
    public enum Result {
        OK,
        REFUSED,
        FAILED
    }

    public static AuditEvent ok(Caller caller, String action, String target, String detail) {
        return new AuditEvent(caller, action, target, 0, Result.OK, detail);
    }

    public static AuditEvent refused(Caller caller, String action, String target, String why) {
        return new AuditEvent(caller, action, target, 0, Result.REFUSED, why);
    }
}
