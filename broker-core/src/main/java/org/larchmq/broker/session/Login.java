package org.larchmq.broker.session;

import java.util.Objects;
import org.larchmq.broker.access.Caller;

/**
 * What a protocol knows of a client that it has let in.
 *
 * @param caller      who it is, and from where
 * @param clientId    empty for none; taken in {@link ClientIds} before
 * @param ownName     stands in the names of the client's temporary destinations, so that only it can have them again after
 *                    a reconnect; nobody else can have or guess it
 * @param description says in the broker's log who it is
 */
public record Login(Caller caller, String clientId, String ownName, String description) {
    public Login {
        Objects.requireNonNull(caller, "caller");
        Objects.requireNonNull(clientId, "clientId");
        Objects.requireNonNull(ownName, "ownName");
        Objects.requireNonNull(description, "description");
    }

    /** Makes the login of a client inside the broker's process. @param user empty for nobody */
    public Login(String user, String clientId, String ownName, String description) {
        this(new Caller(user, "", "process", true), clientId, ownName, description);
    }
}
