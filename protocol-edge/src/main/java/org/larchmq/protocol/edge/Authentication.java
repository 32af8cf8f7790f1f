package org.larchmq.protocol.edge;

import java.util.HashSet;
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
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.LoginFailure;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.WrongPasswords;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.scram.ScramException;
import org.larchmq.scram.ScramServer;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.wire.TokenText;

/**
 * Finds out who a client is: by its certificate, by a password or access token, or by a SCRAM exchange. A
 * refusal is thrown as a {@link ProtocolException}. On the connection's loop.
 */
public final class Authentication {
    /** All that a client learns about an outage. */
    public static final String UNAVAILABLE =
            "the directory or identity provider cannot check the login now; try again later, or ask an administrator to run `larchmq check`";

    public static final String INVALID_TOKEN =
            "the access token is not accepted; an administrator can find out why with `larchmq login test`";

    public static final String CERTIFICATE_REMEDY =
            "give a user and a password, or check tls.userFromSubject and admit the certificate with `larchmq role bind ROLE ca:SUBJECT` or `larchmq user add`";

    private static final String NO_DIRECTORY =
            "the user name or password is invalid, or belongs to an LDAP user, whom this broker cannot check; check both, or ask an administrator to run `larchmq check bindings`";

    private final Logins logins;
    private final Authenticator authenticator;
    private final ClientConnection connection;
    private final Challenger challenger;
    private final Origin origin;
    private final Consumer<Caller> accepted;
    private Caller caller;
    private Identity.Source source = Identity.Source.LOCAL;
    private String failedStep = "";
    private boolean isPlainOnly;

    /** Carries the steps of an exchange to the client. */
    public interface Challenger {
        /** @param answered takes the client's response; null for the last step, which has none */
        void challenge(String text, Consumer<String> answered);
    }

    public Authentication(
            Logins logins,
            ClientConnection connection,
            Challenger challenger,
            Origin origin,
            Consumer<Caller> accepted) {
        this.logins = logins;
        this.authenticator = logins.authenticator();
        this.connection = connection;
        this.challenger = challenger;
        this.origin = origin;
        this.accepted = accepted;
    }

    public void begin(String user, String password) {
        begin(user, password.isEmpty() ? null : Mechanism.PLAIN, password);
    }

    /** For a protocol that has no other way to prove a password than to send it. */
    public void beginPlainOnly(String user, String password) {
        isPlainOnly = true;
        begin(user, Mechanism.PLAIN, password);
    }

    /** @param mechanism null to let the client choose. @param response the password, or the first SCRAM message */
    public void begin(String user, Mechanism mechanism, String response) {
        checkUserName(user);
        Optional<Identity> ofCertificate = authenticator.identityOf(origin.chain());
        String certified = ofCertificate.map(Identity::user).orElse("");
        caller = origin.caller(user.isEmpty() ? certified : user, logins.isNetworkTrusted());
        // a local user whom the certificate does not prove may still give its password
        boolean needsPassword = !user.isEmpty()
                && ofCertificate.filter(Identity::isExternal).isPresent()
                && authenticator.access().rules().isLocalName(user);
        boolean isCertified = !certified.isEmpty() && certified.equals(caller.user()) && !needsPassword;
        // a SCRAM client insists on the broker's proof
        if (isCertified && mechanism != Mechanism.SCRAM_SHA_256) admit(ofCertificate.orElseThrow(), "certificate");
        else if (user.isEmpty()) check("", "anonymous");
        else if (isCounted() && logins.wrongPasswords().isBlocked(caller, System.nanoTime()))
            throw refusal(ErrorCode.LIMIT_REACHED, WrongPasswords.TOO_MANY);
        else if (mechanism != null) chosen(mechanism + " " + response);
        else challenger.challenge(offer(), this::chosen);
    }

    /** Concludes a login whose proof the protocol has checked itself, with the usual lockout and audit. */
    public void conclude(String user, boolean isProven, String how) {
        checkUserName(user);
        caller = origin.caller(user, logins.isNetworkTrusted());
        require(isProven);
        accept(how);
    }

    /** Logs in a client without credentials as the user of its certificate. Returns false if that maps to no user. */
    public boolean concludeByCertificate() {
        Optional<Identity> identity = authenticator.identityOf(origin.chain());
        if (identity.isEmpty()) return false;
        caller = origin.caller(identity.get().user(), logins.isNetworkTrusted());
        admit(identity.get(), "certificate");
        return true;
    }

    /** A refused name is logged. */
    public static void checkUserName(String user) {
        if (TokenText.isIn(user)) throw new ProtocolException(ErrorCode.AUTHENTICATION, TokenText.AS_USER);
        if (user.length() > Names.MAX_NAME_BYTES) throw ProtocolException.malformed("the user name is too long");
        if (user.chars().anyMatch(Character::isISOControl))
            throw ProtocolException.malformed("the user name has a control character");
    }

    private Set<Mechanism> enabled() {
        // neither a token nor the owner's secret, which is made at each start, has a verifier
        if (isToken() || caller.user().equals(Caller.OWNER)) return Set.of(Mechanism.PLAIN);
        Set<Mechanism> enabled = new HashSet<>(authenticator.mechanisms());
        // the command line of another member may have neither TLS nor loopback
        if (authenticator.userOfLogin(caller.user()).equals(Caller.OWNER)) enabled.add(Mechanism.SCRAM_SHA_256);
        return enabled;
    }

    private boolean isToken() {
        return caller.user().equals(Identity.TOKEN_USER);
    }

    private String offer() {
        boolean isOwner = authenticator.userOfLogin(caller.user()).equals(Caller.OWNER);
        return !isOwner && logins.offersOnlyPlain(origin) ? Mechanism.PLAIN.toString() : String.join(",", usable());
    }

    private List<String> usable() {
        return enabled().stream()
                .filter(mechanism -> mechanism != Mechanism.PLAIN || origin.isPrivate())
                .sorted()
                .map(Mechanism::toString)
                .toList();
    }

    private void chosen(String answer) {
        String[] parts = answer.split(" ", 2);
        if (isPlainOnly && !usable().contains(parts[0])) {
            throw refusal(
                    ErrorCode.AUTHENTICATION,
                    origin.isPrivate()
                            ? "this protocol needs the mechanism PLAIN for a password; add it to security.mechanisms, or use a client certificate"
                            : "a password or access token needs TLS or loopback; connect to this protocol's TLS port");
        }
        if (isToken() && !usable().contains(parts[0])) {
            throw refusal(
                    ErrorCode.AUTHENTICATION,
                    "an access token needs the mechanism PLAIN over TLS or loopback; connect with TLS, and select PLAIN in an AMQP client");
        }
        if (parts.length < 2 || !usable().contains(parts[0])) {
            throw refusal(
                    ErrorCode.AUTHENTICATION,
                    "the broker accepts only the authentication mechanisms " + usable()
                            + " on this connection; use one of them, or see security.mechanisms (PLAIN needs TLS or loopback)");
        }
        if (parts[0].equals(Mechanism.PLAIN.toString())) check(parts[1], parts[0]);
        else new Scram().challenge(parts[1]);
    }

    private void check(String password, String how) {
        source = authenticator.sourceOf(caller.user());
        CompletableFuture<Identity> decision = logins.check(caller.user(), password);
        decision.whenComplete(
                (identity, failure) -> connection.execute(() -> checked(password, identity, failure, how)));
        // only the directory's answer tells an abandoned guess from a client that gave up during an outage
        if (!decision.isDone() && source != Identity.Source.LDAP) connection.whenClosed(() -> decision.cancel(false));
    }

    private void checked(String password, Identity identity, Throwable failure, String how) {
        LoginFailure refused = LoginFailure.in(failure);
        boolean isWrong = refused != null && refused.kind() == LoginFailure.Kind.INVALID_CREDENTIALS;
        boolean isUndecided = failure != null && refused == null;
        if ((isUndecided || (isWrong && !connection.isLoggingIn())) && isCounted())
            logins.wrongPasswords().unanswered(caller, password, System.nanoTime());
        if (!connection.isLoggingIn()) return;
        if (isUndecided) throw undecided(failure instanceof CompletionException ? failure.getCause() : failure);
        if (refused != null) failedStep = refused.step();
        if (refused != null && refused.kind() == LoginFailure.Kind.UNAVAILABLE)
            throw refusal(ErrorCode.LOGIN_UNAVAILABLE, UNAVAILABLE);
        requirePassword(!isWrong); // first, since any other refusal confirms the password
        if (refused != null) throw refusal(ErrorCode.AUTHENTICATION, refused.getMessage());
        admit(identity, how);
    }

    private void admit(Identity identity, String how) {
        caller = caller.as(identity);
        source = identity.source();
        Optional<String> notAdmitted = authenticator.access().rules().refusalOf(identity);
        if (notAdmitted.isPresent()) throw refusal(ErrorCode.AUTHENTICATION, notAdmitted.get());
        accept(how);
    }

    private ProtocolException undecided(Throwable reason) {
        if (reason instanceof RejectedExecutionException) return refusal(ErrorCode.LIMIT_REACHED, reason.getMessage());
        return refusal(ErrorCode.INTERNAL, "the broker could not check the password; its log says why");
    }

    /** Another broker may accept the password. Local users get the same answer, or it would show who they are. */
    private void requirePassword(boolean isRight) {
        boolean mayBeLdapUser =
                origin.isPrivate() && !caller.user().isEmpty() && !caller.user().startsWith("$");
        if (!isRight && mayBeLdapUser && authenticator.lacksSource(Identity.Source.LDAP)) {
            count(false);
            throw refusal(ErrorCode.LOGIN_UNAVAILABLE, NO_DIRECTORY);
        }
        require(isRight);
    }

    private void require(boolean isRight) {
        count(isRight);
        if (!isRight) throw refusal(ErrorCode.AUTHENTICATION, whyNot());
    }

    private void count(boolean isRight) {
        if (isCounted() && !logins.wrongPasswords().mayTell(caller, isRight, System.nanoTime()))
            throw refusal(ErrorCode.LIMIT_REACHED, WrongPasswords.TOO_MANY);
    }

    /**
     * Whether wrong passwords count. All programs of this machine share its address, and one with an old password must not lock
     * the others out; but where the machine is not trusted, a proxy for strangers may be among them. Tokens cannot be
     * guessed, and their users share one name.
     */
    private boolean isCounted() {
        if (caller.user().isEmpty() || isToken()) return false;
        if (!origin.isLocal()) return true;
        Access access = authenticator.access();
        if (caller.user().equals(Caller.OWNER) || access == Access.UNRESTRICTED) return false;
        return access.rules().role(Role.LOOPBACK).grants().isEmpty();
    }

    private String whyNot() {
        if (isToken()) return INVALID_TOKEN;
        // adding a local user would hide the directory's user of that name
        String remedy = authenticator.access().rules().hasBindings()
                ? "ask an administrator to run `larchmq login test`"
                : "have a new password set with `larchmq user add`";
        if (authenticator.access().rules().hasBindings() && !origin.isPrivate())
            remedy += "; a user of an LDAP directory must also connect with TLS";
        if (!caller.user().isEmpty())
            return caller.who() + " failed authentication: invalid user name or password; check both, or " + remedy;
        if (origin.certificate() == null)
            return "authentication is required: anonymous access is disabled; give a user and a password";
        return "authentication failed: the client certificate maps to no user; " + CERTIFICATE_REMEDY;
    }

    private void accept(String how) {
        String user = authenticator.userOfLogin(caller.user());
        if (!user.equals(caller.user())) caller = origin.caller(user, logins.isNetworkTrusted());
        authenticator.access().audit().record(AuditEvent.ok(caller, AuditEvent.LOGIN, "", withSource(how)));
        accepted.accept(caller);
    }

    private ProtocolException refusal(ErrorCode code, String why) {
        authenticator
                .access()
                .audit()
                .record(AuditEvent.refused(caller, AuditEvent.LOGIN, "", withSource(why.split(";")[0])));
        return new ProtocolException(code, why);
    }

    private String withSource(String detail) {
        if (source == Identity.Source.LOCAL) return detail;
        return detail + " (" + source + (failedStep.isEmpty() ? "" : ": " + failedStep) + ")";
    }

    /** The SCRAM exchange. A class of its own, so that a broker without users loads nothing of it. */
    private final class Scram {
        private final ScramVerifier verifier = authenticator.verifierOf(caller.user());
        private final ScramServer server = new ScramServer(caller.user(), verifier);

        void challenge(String clientFirst) {
            try {
                challenger.challenge(server.challenge(clientFirst), this::finish);
            } catch (ScramException e) {
                throw broken(e);
            }
        }

        private void finish(String clientFinal) {
            try {
                Optional<String> signature = server.finish(clientFinal);
                boolean isCurrent =
                        authenticator.verifierOf(caller.user()).text().equals(verifier.text());
                requirePassword(signature.isPresent() && isCurrent);
                challenger.challenge(signature.orElseThrow(), null);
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
