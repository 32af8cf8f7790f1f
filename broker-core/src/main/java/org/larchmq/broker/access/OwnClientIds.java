package org.larchmq.broker.access;

import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Keeps the client ids of the form {@code user://NAME/anything} for the user NAME, so that nobody else can lock an
 * application out while it is not connected. The name ends at the last slash, since user names may have slashes too.
 */
public final class OwnClientIds {
    private static final String PREFIX = "user://";

    private OwnClientIds() {}

    /** @throws ProtocolException INVALID_CLIENT_ID when the id is another user's; the refusal is recorded */
    public static void check(Access access, Caller caller, String clientId) {
        if (!clientId.startsWith(PREFIX) || access == Access.UNRESTRICTED) return;
        String rest = clientId.substring(PREFIX.length());
        String owner = rest.contains("/") ? rest.substring(0, rest.lastIndexOf('/')) : rest;
        if (caller.user().equals(owner) || caller.user().equals(Caller.OWNER)) return;
        access.audit().record(AuditEvent.refused(caller, "client-id", clientId, "of another user"));
        throw new ProtocolException(
                ErrorCode.INVALID_CLIENT_ID,
                caller.who() + " may not use the client id '" + clientId + "', which belongs to user '" + owner
                        + "'; log in as that user, or choose another id");
    }
}
