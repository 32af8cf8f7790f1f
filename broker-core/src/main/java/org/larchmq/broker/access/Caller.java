package org.larchmq.broker.access;

import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * Who asks the broker for something.
 *
 * @param identity   who has logged in
 * @param address    where the request comes from
 * @param via        how it comes: tcp, tls, http or https
 * @param isLoopback whether the role {@link Role#LOOPBACK} applies to a local user. It never does over HTTP, where proxies and browsers make
 *                   strangers look local
 * @param clientId   the ID that the client has chosen, which proves nothing; empty for none. It is not {@linkplain #encode encoded}
 */
public record Caller(Identity identity, String address, String via, boolean isLoopback, String clientId) {
    /** The user name of whoever has proved that they can read the data directory. They may do everything. */
    public static final String OWNER = "$local";

    /** The broker's own sessions. No login yields it, because a client never chooses its {@code via}. */
    public static final Caller BROKER = new Caller(OWNER, "", "broker", false);

    private static final String ABSENT = "deferred";

    public Caller(Identity identity, String address, String via, boolean isLoopback) {
        this(identity, address, via, isLoopback, "");
    }

    /** A local user, or an anonymous client if the name is empty. */
    public Caller(String user, String address, String via, boolean isLoopback) {
        this(Identity.local(user), address, via, isLoopback);
    }

    /** Returns the user's name, which is empty for an anonymous client. */
    public String user() {
        return identity.user();
    }

    /** Returns the word that <code>${user}</code> stands for. */
    public String nameInPatterns() {
        return PlaceholderWords.of(user());
    }

    public Caller withClientId(String chosen) {
        return chosen.equals(clientId) ? this : new Caller(identity, address, via, isLoopback, chosen);
    }

    /** Returns a caller with the same origin and another identity. */
    public Caller as(Identity other) {
        return new Caller(other, address, via, isLoopback, clientId);
    }

    /** Names the user in a sentence. */
    public String who() {
        return user().isEmpty() ? "an anonymous client" : "user '" + user() + "'";
    }

    /** Returns a user for whom the broker acts after the client has gone. */
    public static Caller absent(Identity identity, String address, boolean isLoopback) {
        return new Caller(identity, address, ABSENT, isLoopback);
    }

    /** False for clients that have logged in as {@link #OWNER}. */
    public boolean isBroker() {
        return withClientId("").equals(BROKER);
    }

    /** Whether the broker has opened the session, for itself or for an {@link #absent} user. */
    public boolean isInternal() {
        return via.equals(ABSENT) || isBroker();
    }

    /** Encodes the {@linkplain Identity#encode identity}, address and via as strings, and isLoopback 1. */
    public ByteWriter encode(ByteWriter out) {
        return identity.encode(out).putString(address).putString(via).putByte(isLoopback ? 1 : 0);
    }

    public static Caller decode(ByteReader in) {
        return new Caller(Identity.decode(in), in.getString(), in.getString(), in.getByte() != 0);
    }
}
