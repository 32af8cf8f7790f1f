package org.larchmq.broker.settings;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.LoginFailure;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.scram.ScramVerifier;

/** Decides who may connect. May answer from any thread; must not block the caller, which is an event loop. */
@FunctionalInterface
public interface Authenticator {
    /**
     * Who may do what only the operator of the broker may: whoever can read its data directory. To be let in with a proof
     * of that only.
     */
    String OPERATOR = Caller.OWNER;

    /**
     * @param user     empty when the client gave none
     * @param password empty when the client gave none
     * @return true to let the client in. A stage that fails refuses it too: with a {@link
     *     java.util.concurrent.RejectedExecutionException} for want of room, and its text is told to the client. It is
     *     cancelled, as a {@link CompletableFuture}, when the client has gone: then it need not be decided
     */
    CompletionStage<Boolean> authenticate(String user, String password);

    /**
     * Checks a password, or the access token of {@link Identity#TOKEN_USER}. The default asks {@link #authenticate}.
     *
     * @return fails with a {@link LoginFailure}, or as {@link #authenticate} does. It is cancelled when the client has gone
     */
    default CompletionStage<Identity> logIn(String user, String secret) {
        CompletableFuture<Boolean> decision = authenticate(user, secret).toCompletableFuture();
        CompletableFuture<Identity> identity = decision.thenApply(isRight -> {
            if (Boolean.TRUE.equals(isRight)) return Identity.local(user);
            throw new LoginFailure(
                    LoginFailure.Kind.INVALID_CREDENTIALS, "password", "invalid user name or password; check both");
        });
        identity.whenComplete((result, failure) -> decision.cancel(false));
        return identity;
    }

    /**
     * Returns the current groups and end time of an LDAP user, or fails with a {@link LoginFailure}. Every open connection
     * calls it once a second, so it must answer from a cache.
     */
    default CompletionStage<Identity> refresh(Identity identity) {
        return CompletableFuture.completedFuture(identity);
    }

    /** Returns how long after a token's expiry its identity ends, to allow for clocks that differ. */
    default long tokenSkewMillis() {
        return 0;
    }

    /** Returns the login settings, by name, on which the brokers of a cluster must agree. They contain no secret. */
    default Map<String, String> sharedSettings() {
        return Map.of();
    }

    /** Returns who checks the secret of a login name. Clients must not learn it: it shows which local users exist. */
    default Identity.Source sourceOf(String user) {
        return user.equals(Identity.TOKEN_USER) ? Identity.Source.OIDC : Identity.Source.LOCAL;
    }

    /** Whether roles are bound to a source that this broker is not configured for, so that another one may accept a login. */
    default boolean lacksSource(Identity.Source source) {
        return false;
    }

    /** Whether clients without a user name are let in, so that the broker must not be reachable from other machines. */
    default boolean letsAnyoneIn() {
        return true;
    }

    /** Returns how messaging clients may prove their passwords. SCRAM needs {@link #verifierOf}. */
    default Set<Mechanism> mechanisms() {
        return Set.of(Mechanism.PLAIN);
    }

    /** Whether SCRAM, although accepted, is left out of an offer that has PLAIN. Clients choose SCRAM whenever it is offered. */
    default boolean prefersPlain() {
        return false;
    }

    /** Returns the verifier of a user's password. For an unknown user it is a decoy that looks like a real one. */
    default ScramVerifier verifierOf(String user) {
        return ScramVerifier.ofNobody();
    }

    /** Returns the user that an authenticated login name stands for. */
    default String userOfLogin(String name) {
        return name;
    }

    /** Returns what those who have logged in may do. */
    default Access access() {
        return Access.UNRESTRICTED;
    }

    /**
     * Returns who a client's certificate stands for, if anyone. The rules may still refuse an external identity.
     *
     * @param chain as the client has presented it, its own certificate first; empty for none. TLS has verified the first one
     */
    default Optional<Identity> identityOf(List<X509Certificate> chain) {
        return chain.stream().findFirst().flatMap(this::userOf).map(Identity::local);
    }

    /** The simple form of {@link #identityOf}, for an authenticator that has only local users. */
    default Optional<String> userOf(X509Certificate certificate) {
        return Optional.empty();
    }

    /** Lets clients in that give no user; a user name is refused, since none is known. */
    static Authenticator anonymousOnly() {
        return (user, password) -> CompletableFuture.completedFuture(user.isEmpty());
    }
}
