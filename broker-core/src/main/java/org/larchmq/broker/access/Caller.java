package org.larchmq.broker.access;

/**
 * Who asks the broker for something.
 *
 * @param user       empty for an anonymous client
 * @param address    where the request comes from
 * @param via        how it comes: tcp, tls, http or https
 * @param isLoopback whether the role {@link Role#LOOPBACK} applies. It never does over HTTP, where proxies and browsers make
 *                   strangers look local
 */
public record Caller(String user, String address, String via, boolean isLoopback) {
    /** The user name of whoever has proved that they can read the data directory. They may do everything. */
    public static final String OWNER = "$local";

    /** Names the user in a sentence. */
    public String who() {
        return user.isEmpty() ? "an anonymous client" : "user '" + user + "'";
    }
}
