package org.larchmq.protocol.larch;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.WrongPasswords;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.scram.ScramException;
import org.larchmq.scram.ScramServer;
import org.larchmq.scram.ScramVerifier;

/**
 * Finds out who a client is: by its certificate, by a password in its HELLO, or by the exchange of {@link LoginFrames}. A
 * refusal is thrown as a {@link ProtocolException}. On the connection's loop.
 */
final class Authentication {
    private final Logins logins;
    private final Authenticator authenticator;
    private final ConnectionHandler connection;
    private final Origin origin;
    private final Consumer<Caller> accepted;
    private Caller caller;

    Authentication(Logins logins, ConnectionHandler connection, Origin origin, Consumer<Caller> accepted) {
        this.logins = logins;
        this.authenticator = logins.authenticator();
        this.connection = connection;
        this.origin = origin;
        this.accepted = accepted;
    }

    void begin(String user, String password) {
        String certified = origin.certificate() == null
                ? ""
                : authenticator.userOf(origin.certificate()).orElse("");
        caller = origin.caller(user.isEmpty() ? certified : user, logins.isNetworkTrusted());
        if (!certified.isEmpty() && certified.equals(caller.user())) accept("certificate");
        else if (user.isEmpty()) check("", "anonymous");
        else if (isCounted() && logins.wrongPasswords().isBlocked(caller, System.nanoTime()))
            throw refusal(ErrorCode.LIMIT_REACHED, WrongPasswords.TOO_MANY);
        else if (!password.isEmpty()) chosen(Mechanism.PLAIN + " " + password);
        else connection.challenge(String.join(",", offered()), this::chosen);
    }

    private List<String> offered() {
        // the owner's secret is random and made at each start: it has no verifier
        Set<Mechanism> enabled =
                caller.user().equals(Caller.OWNER) ? Set.of(Mechanism.PLAIN) : authenticator.mechanisms();
        return enabled.stream()
                .filter(mechanism -> mechanism != Mechanism.PLAIN || origin.isPrivate())
                .sorted()
                .map(Mechanism::toString)
                .toList();
    }

    private void chosen(String answer) {
        String[] parts = answer.split(" ", 2);
        if (parts.length < 2 || !offered().contains(parts[0])) {
            throw refusal(
                    ErrorCode.AUTHENTICATION,
                    "the broker accepts only the authentication mechanisms " + offered()
                            + " on this connection; use one of them, or see security.mechanisms (PLAIN needs TLS or loopback)");
        }
        if (parts[0].equals(Mechanism.PLAIN.toString())) check(parts[1], parts[0]);
        else new Scram().challenge(parts[1]);
    }

    private void check(String password, String how) {
        CompletableFuture<Boolean> decision =
                authenticator.authenticate(caller.user(), password).toCompletableFuture();
        decision.whenComplete((isRight, failure) -> connection.execute(() -> checked(password, isRight, failure, how)));
        if (!decision.isDone()) connection.whenClosed(() -> decision.cancel(false));
    }

    private void checked(String password, Boolean isRight, Throwable failure, String how) {
        boolean isUnanswered = failure != null || !connection.isLoggingIn();
        if (isUnanswered && !Boolean.TRUE.equals(isRight) && isCounted())
            logins.wrongPasswords().unanswered(caller, password, System.nanoTime());
        if (!connection.isLoggingIn()) return;
        Throwable reason = failure instanceof CompletionException ? failure.getCause() : failure;
        if (reason instanceof RejectedExecutionException) throw refusal(ErrorCode.LIMIT_REACHED, reason.getMessage());
        if (failure != null)
            throw refusal(ErrorCode.INTERNAL, "the broker could not check the password; its log says why");
        require(Boolean.TRUE.equals(isRight));
        accept(how);
    }

    private void require(boolean isRight) {
        if (isCounted() && !logins.wrongPasswords().mayTell(caller, isRight, System.nanoTime()))
            throw refusal(ErrorCode.LIMIT_REACHED, WrongPasswords.TOO_MANY);
        if (!isRight) throw refusal(ErrorCode.AUTHENTICATION, whyNot());
    }

    /**
     * Whether wrong passwords count. All programs of this machine share its address, and one with an old password must not lock
     * the others out; but where the machine is not trusted, a proxy for strangers may be among them.
     */
    private boolean isCounted() {
        if (caller.user().isEmpty()) return false;
        if (!origin.address().isLoopbackAddress()) return true;
        Access access = authenticator.access();
        if (caller.user().equals(Caller.OWNER) || access == Access.UNRESTRICTED) return false;
        return access.rules().role(Role.LOOPBACK).grants().isEmpty();
    }

    private String whyNot() {
        if (!caller.user().isEmpty())
            return caller.who()
                    + " failed authentication: invalid user name or password; check both, or have a new password"
                    + " set with `larchmq user add`";
        if (origin.certificate() == null)
            return "authentication is required: anonymous access is disabled; give a user and a password";
        return "authentication failed: the client certificate maps to no user; give a user and a password,"
                + " or check tls.userFromSubject and `larchmq user list`";
    }

    private void accept(String how) {
        authenticator.access().audit().record(AuditEvent.ok(caller, AuditEvent.LOGIN, "", how));
        accepted.accept(caller);
    }

    private ProtocolException refusal(ErrorCode code, String why) {
        authenticator.access().audit().record(AuditEvent.refused(caller, AuditEvent.LOGIN, "", why.split(";")[0]));
        return new ProtocolException(code, why);
    }

    /** The SCRAM exchange. A class of its own, so that a broker without users loads nothing of it. */
    private final class Scram {
        private final ScramVerifier verifier = authenticator.verifierOf(caller.user());
        private final ScramServer server = new ScramServer(caller.user(), verifier);

        void challenge(String clientFirst) {
            try {
                connection.challenge(server.challenge(clientFirst), this::finish);
            } catch (ScramException e) {
                throw broken(e);
            }
        }

        private void finish(String clientFinal) {
            try {
                Optional<String> signature = server.finish(clientFinal);
                boolean isCurrent =
                        authenticator.verifierOf(caller.user()).text().equals(verifier.text());
                require(signature.isPresent() && isCurrent);
                connection.challenge(signature.orElseThrow(), null);
                accept(ScramVerifier.MECHANISM);
            } catch (ScramException e) {
                throw broken(e);
            }
        }

        private ProtocolException broken(ScramException e) {
            return refusal(
                    ErrorCode.AUTHENTICATION,
                    "SCRAM authentication failed, because " + e.getMessage() + "; use a client that follows RFC 7677");
        }
    }
}
