package org.larchmq.broker.access;

import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Keeps the client ids of the form {@code user://NAME/anything} for the user NAME, so that nobody else can lock an
 * application out while it is not connected. The name ends at the last slash, since user names may have slashes too.
 *
 * <p>A device whose CA gives it permissions by client ID may take no ID but its own, so that it cannot lock out other devices.
 */
public final class OwnClientIds {
    private static final String PREFIX = "user://";

    private OwnClientIds() {}

    /** @throws ProtocolException INVALID_CLIENT_ID when the id is another user's; the refusal is recorded */
    public static void check(Access access, Caller caller, String clientId) {
        if (clientId.isEmpty() || access == Access.UNRESTRICTED) return;
        if (clientId.startsWith(PREFIX)) checkOwner(access, caller, clientId);
        else if (caller.identity().source() == Identity.Source.CA) checkDevice(access, caller, clientId);
    }

    /**
     * Like {@link #check}, for a client that leaves its ID to the broker. A device is not assigned its name, because the clean start of
     * such a connection would discard the device's persistent session.
     */
    public static void checkAssignable(Access access, Caller caller) {
        if (access != Access.UNRESTRICTED && caller.identity().source() == Identity.Source.CA)
            checkDevice(access, caller, "");
    }

    private static void checkDevice(Access access, Caller caller, String clientId) {
        if (clientId.equals(caller.user()) || !access.rules().expectsUserAsClientId(caller.identity())) return;
        access.audit().record(AuditEvent.refused(caller, "client-id", clientId, "not the name in the certificate"));
        throw new ProtocolException(
                ErrorCode.INVALID_CLIENT_ID,
                caller.who() + " may not use "
                        + (clientId.isEmpty() ? "an empty client id" : "the client id '" + clientId + "'")
                        + ", because its role has a pattern with ${clientid}; use the id '" + caller.user()
                        + "', or have the pattern changed to ${user}");
    }

    private static void checkOwner(Access access, Caller caller, String clientId) {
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
