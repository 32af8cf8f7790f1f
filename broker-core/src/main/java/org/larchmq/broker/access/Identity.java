package org.larchmq.broker.access;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/**
 * The result of a login.
 *
 * @param user the name as the source spells it; empty for an anonymous client
 * @param subject the source's own identifier of the user: the DN of the entry, or the claim {@code sub}
 * @param groups normalized group names, without the prefix of a binding
 * @param endMillis the wall-clock time at which access ends, unless the identity is renewed
 */
@NullMarked
public record Identity(String user, Source source, String subject, Set<String> groups, long endMillis) {
    /** The reserved user name whose password is an access token. */
    public static final String TOKEN_USER = "$token";

    public static final int MAX_TOKEN_BYTES = 16 * 1024;
    public static final int MAX_GROUPS = 1_000;

    /** Bounds the subject and all groups together, so that an identity fits one message between brokers. */
    public static final int MAX_BYTES = 512 * 1024;

    /** Who vouches for an identity. */
    public enum Source {
        LOCAL,
        LDAP,
        OIDC,
        /** A certificate authority. The groups are the trusted CAs to which the certificate chains. */
        CA;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @throws IllegalArgumentException if an external user has an invalid name or too many groups */
    public Identity {
        if (source != Source.LOCAL) AccessNames.check("user", user);
        if (groups.size() > MAX_GROUPS) {
            throw new IllegalArgumentException("user '" + user + "' has more than " + MAX_GROUPS
                    + " groups; limit the groups that the directory or provider reports");
        }
        long bytes = subject.getBytes(StandardCharsets.UTF_8).length;
        for (String group : groups) bytes += group.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_BYTES) {
            throw new IllegalArgumentException("the groups of user '" + user + "' have more than " + MAX_BYTES
                    + " bytes; limit the groups that the directory or provider reports");
        }
        groups = Set.copyOf(groups);
    }

    /** Returns the identity of one of the broker's own users, which has no groups and does not expire. */
    public static Identity local(String user) {
        return new Identity(user, Source.LOCAL, "", Set.of(), Long.MAX_VALUE);
    }

    public boolean isExternal() {
        return source != Source.LOCAL;
    }

    /** Whether another identity belongs to the same account, so that it may replace this one in an open session. */
    public boolean isSameUser(Identity other) {
        return user.equals(other.user) && source == other.source && subject.equals(other.subject);
    }

    /** Encodes it for another broker: user, source and subject as strings, endMillis 8, groups 4, each a string. */
    public ByteWriter encode(ByteWriter out) {
        out.putString(user)
                .putString(source.name())
                .putString(subject)
                .putLong(endMillis)
                .putInt(groups.size());
        groups.forEach(out::putString);
        return out;
    }

    /** @throws ProtocolException if the bytes are not a valid identity */
    public static Identity decode(ByteReader in) {
        String user = in.getString();
        String source = in.getString();
        String subject = in.getString();
        long endMillis = in.getLong();
        Set<String> groups = new HashSet<>();
        for (int left = in.getCount(Integer.BYTES); left > 0; left--) groups.add(in.getString());
        try {
            return new Identity(user, Source.valueOf(source), subject, groups, endMillis);
        } catch (IllegalArgumentException e) {
            throw ProtocolException.malformed("an identity is invalid: " + e.getMessage());
        }
    }
}
