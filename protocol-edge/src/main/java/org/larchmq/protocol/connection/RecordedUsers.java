package org.larchmq.protocol.connection;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.LoginFailure;
import org.larchmq.protocol.edge.Logins;

/** Brings an earlier login up to date without its credentials. The shard checks removed users and role bindings itself. */
@NullMarked
final class RecordedUsers {
    private RecordedUsers() {}

    /** Completes on any thread, never exceptionally; empty if the user could not log in any more. */
    static CompletionStage<Optional<Caller>> current(Logins logins, Caller recorded) {
        boolean isLoopback = recorded.isLoopback()
                && (logins.isNetworkTrusted() || addressOf(recorded).isLoopbackAddress());
        return identity(logins, recorded.identity())
                .thenApply(found -> found.map(identity ->
                        Caller.absent(identity, recorded.address(), isLoopback).withClientId(recorded.clientId())));
    }

    private static CompletionStage<Optional<Identity>> identity(Logins logins, Identity recorded) {
        CompletionStage<Identity> asked = recorded.user().isEmpty()
                ? logins.check("", "")
                : logins.authenticator().refresh(recorded);
        return asked.handle((current, failure) -> {
            if (failure == null)
                return Optional.of(current).filter(recorded::isSameUser).map(RecordedUsers::outlastingToken);
            // during an outage the last identity holds until its end time, as it does for a connection
            LoginFailure refused = LoginFailure.in(failure);
            boolean isOutage = refused == null || refused.kind() == LoginFailure.Kind.UNAVAILABLE;
            return isOutage && recorded.isExternal() ? Optional.of(recorded) : Optional.empty();
        });
    }

    /** A provider cannot be asked without a token, and the token's expiry may be the very reason why the client is gone. */
    private static Identity outlastingToken(Identity identity) {
        if (identity.source() != Identity.Source.OIDC) return identity;
        return new Identity(identity.user(), identity.source(), identity.subject(), identity.groups(), Long.MAX_VALUE);
    }

    /** The wildcard address if the caller has none. */
    static InetAddress addressOf(Caller caller) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(caller.address());
        return address != null ? address : new InetSocketAddress(0).getAddress();
    }
}
