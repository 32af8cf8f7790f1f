package org.larchmq.server.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.User;
import org.larchmq.broker.access.WrongPasswords;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.message.Names;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.oidc.LoginOptions;
import org.larchmq.server.security.ExternalLogins;
import org.larchmq.wire.TokenText;

/** Turns passwords, certificates, tickets and OIDC logins into bearer tokens, which live in memory only. Any thread. */
public final class Logins {
    static final Duration TOKEN_LIFE = Duration.ofHours(12);
    /** Shorter, since the broker does not learn of a changed directory password or a revoked access token. */
    static final Duration EXTERNAL_TOKEN_LIFE = Duration.ofHours(1);

    static final Duration TICKET_LIFE = Duration.ofSeconds(60);
    static final int MOST_PER_USER = 100;
    private static final int MOST_REMEMBERED = 10_000;

    private static final Parameter<String> USER = Parameter.text("user", "The name of the user.", Names.MAX_NAME_BYTES)
            .or("");
    private static final Parameter<String> PASSWORD = Parameter.text(
                    "password", "The password, or the access token of the user $token.", Identity.MAX_TOKEN_BYTES)
            .or("");
    private static final Parameter<String> TICKET = Parameter.text(
                    "ticket", "A ticket of 'console', instead of user and password.", 100)
            .or("");
    private static final Parameter<String> ACCESS_TOKEN = Parameter.text(
                    "accessToken", "An OIDC access token, instead of user and password.", Identity.MAX_TOKEN_BYTES)
            .or("");
    private static final Parameter<String> CODE = Parameter.text(
                    "code", "An OIDC authorization code, instead of user and password.")
            .or("");
    private static final Parameter<String> CODE_VERIFIER = Parameter.text(
                    "codeVerifier", "The PKCE verifier of the code.", 128)
            .or("");
    public static final List<Parameter<?>> PARAMETERS =
            List.of(USER, PASSWORD, TICKET, ACCESS_TOKEN, CODE, CODE_VERIFIER);

    private final Authenticator authenticator;
    private final byte[] ownerSecret;
    private final LongSupplier nanoTime;
    private final RulesLease lease;
    private final ExternalCredentials external;
    private final SecureRandom random = new SecureRandom();
    /** By the hash of the token, so that the time of a lookup says nothing about it. Guarded by this. */
    private final Map<String, Grantee> issued = new LinkedHashMap<>();

    private final WrongPasswords wrongPasswords = new WrongPasswords();
    private final RecentScrapers scrapers = new RecentScrapers();

    public record Token(String token, long validSeconds) {}

    /** What a client needs to start a single sign-on. */
    public record LoginMethods(Optional<LoginOptions> oidc) {}

    /**
     * One proof of who somebody is. Tickets, and the tokens for them, share the login of the token that asked for them, so that a
     * stolen token can neither be renewed nor outlive a logout. Compared by identity.
     *
     * @param verifier of the user's password at the login, which ends when that changes
     */
    private record Login(LiveIdentity identity, Optional<String> verifier, long endNanos) {
        String user() {
            return identity.get().user();
        }
    }

    private record Grantee(Login login, long endNanos, boolean isTicket) {}

    /** @param ownerSecret the token of whoever can read the data directory */
    Logins(Authenticator authenticator, String ownerSecret, RulesLease lease, LongSupplier nanoTime) {
        this.lease = lease;
        this.external = new ExternalCredentials(authenticator, lease, nanoTime);
        this.authenticator = authenticator;
        this.ownerSecret = ownerSecret.getBytes(UTF_8);
        this.nanoTime = nanoTime;
    }

    /** Returns what decides whether a member of a cluster trusts the users behind the tokens. */
    public RulesLease lease() {
        return lease;
    }

    public LoginMethods methods() {
        return new LoginMethods(external.loginOptions());
    }

    /** Returns who checks a login request. */
    public Identity.Source sourceOf(Caller from, Map<String, Object> request) {
        boolean isOidc =
                !ACCESS_TOKEN.in(request).isEmpty() || !CODE.in(request).isEmpty();
        return isOidc ? Identity.Source.OIDC : sourceOf(from, USER.in(request));
    }

    /** Returns who checks a user's password. Without TLS only local users exist, and the answer must not tell which. */
    public Identity.Source sourceOf(Caller from, String user) {
        refuseToken(user);
        Identity.Source source = authenticator.sourceOf(user);
        return source == Identity.Source.LDAP && !ExternalCredentials.isPrivate(from) ? Identity.Source.LOCAL : source;
    }

    static void refuseToken(String user) {
        if (TokenText.isIn(user)) throw AdminException.of(new IllegalArgumentException(TokenText.AS_USER));
    }

    /**
     * Logs somebody in by ticket, password, access token or code or, when the request has none, by certificate.
     *
     * @param from where the request comes from; its user is not looked at
     * @throws AdminException UNAUTHENTICATED, TOO_MANY, or NOT_READY while the source is unavailable
     */
    public Token logIn(Caller from, Map<String, Object> request, List<X509Certificate> chain) {
        String user = USER.in(request);
        Login login;
        if (!CODE.in(request).isEmpty()) {
            login = externalLogin(external.byCode(from, CODE.in(request), CODE_VERIFIER.in(request)));
        } else if (!ACCESS_TOKEN.in(request).isEmpty()) {
            login = externalLogin(external.byAccessToken(from, ACCESS_TOKEN.in(request)));
        } else if (sourceOf(from, user) != Identity.Source.LOCAL) {
            login = externalLogin(byExternalSecret(from, user, PASSWORD.in(request)));
        } else if (!user.isEmpty()) {
            login = loginOf(user); // first, so that a change during the check voids the token
            byPassword(from, user, PASSWORD.in(request));
            if (!login.verifier.equals(verifierOf(user))) { // added or changed during the check
                login = loginOf(user);
                byPassword(from, user, PASSWORD.in(request));
            }
        } else if (TICKET.in(request).isEmpty()) {
            Identity certified = certified(from, chain);
            login = certified.isExternal() ? externalLogin(certified) : loginOf(certified.user());
        } else {
            return redeem(from, TICKET.in(request));
        }
        return accepted(from, login);
    }

    private Token accepted(Caller from, Login login) {
        authenticator.access().audit().record(AuditEvent.ok(as(login.identity.get(), from), AuditEvent.LOGIN, "", ""));
        return issue(new Grantee(login, login.endNanos, false));
    }

    private Login loginOf(String user) {
        return new Login(follow(Identity.local(user)), verifierOf(user), nanoTime.getAsLong() + TOKEN_LIFE.toNanos());
    }

    private Login externalLogin(Identity proven) {
        long endMillis = proven.source() == Identity.Source.OIDC
                ? System.currentTimeMillis() + EXTERNAL_TOKEN_LIFE.toMillis()
                : proven.endMillis();
        var identity = new Identity(proven.user(), proven.source(), proven.subject(), proven.groups(), endMillis);
        return new Login(follow(identity), Optional.empty(), nanoTime.getAsLong() + EXTERNAL_TOKEN_LIFE.toNanos());
    }

    LiveIdentity follow(Identity identity) {
        return new LiveIdentity(authenticator, identity);
    }

    private Identity byExternalSecret(Caller from, String user, String secret) {
        return user.equals(Identity.TOKEN_USER)
                ? external.byAccessToken(from, secret)
                : external.byPassword(as(Identity.local(user), from), secret);
    }

    /** Checks the password that comes with a request for metrics. @throws AdminException UNAUTHENTICATED or TOO_MANY */
    public Caller forScrape(Caller from, String user, String password) {
        Caller caller = sourceOf(from, user) == Identity.Source.LOCAL
                ? byPassword(from, user, password)
                : as(byExternalSecret(from, user, password), from);
        return auditHourly(caller, "/metrics");
    }

    private Caller auditHourly(Caller caller, String target) {
        if (scrapers.add(caller, nanoTime.getAsLong()))
            authenticator.access().audit().record(AuditEvent.ok(caller, AuditEvent.LOGIN, target, ""));
        return caller;
    }

    /** Checks a local user's password, without making a token. */
    Caller byPassword(Caller from, String user, String password) {
        Caller caller = as(Identity.local(user), from);
        boolean isBlocked = wrongPasswords.isBlocked(caller, nanoTime.getAsLong());
        boolean isRight = !isBlocked && !user.isEmpty() && isRight(caller, password);
        if (isBlocked || !wrongPasswords.mayTell(caller, isRight, nanoTime.getAsLong())) {
            throw refused(caller, tooManyPasswords(from));
        }
        if (isRight) return caller;
        if (authenticator.lacksSource(Identity.Source.LDAP) && ExternalCredentials.isPrivate(from)) {
            throw refused(
                    caller,
                    AdminError.NOT_READY.because(
                            "no local user has this name and password, and this broker has no LDAP login",
                            "check both, use another broker, or configure security.ldap on this one"));
        }
        boolean needsTls =
                ExternalLogins.of(authenticator).has(Identity.Source.LDAP) && !ExternalCredentials.isPrivate(from);
        throw refused(caller, wrongPassword(needsTls ? "; LDAP users can log in only over HTTPS or loopback" : ""));
    }

    static AdminException tooManyPasswords(Caller from) {
        return AdminError.TOO_MANY.because("too many wrong passwords from " + from.address(), "wait for a minute");
    }

    static AdminException wrongPassword(String hint) {
        return AdminError.UNAUTHENTICATED.because(
                "authentication failed: invalid user name or password",
                "check both, or ask an administrator for a new password" + hint);
    }

    /** Counts a check that fails, see {@link WrongPasswords#unanswered}. */
    private boolean isRight(Caller caller, String password) {
        try {
            return Node.await(
                    authenticator.authenticate(caller.user(), password).toCompletableFuture());
        } catch (RuntimeException e) {
            wrongPasswords.unanswered(caller, password, nanoTime.getAsLong());
            throw e;
        }
    }

    /** Takes a token of this broker, or an access token. @throws AdminException UNAUTHENTICATED or NOT_READY */
    public Caller byToken(Caller from, String token) {
        if (external.isAccessToken(token)) return auditHourly(as(external.byAccessToken(from, token), from), "");
        return as(find(from, token).identity.get(), from);
    }

    private synchronized Login find(Caller from, String token) {
        if (!token.isEmpty() && MessageDigest.isEqual(ownerSecret, token.getBytes(UTF_8))) return loginOf(Caller.OWNER);
        Grantee grantee = issued.get(hash(token));
        if (isValid(grantee) && !grantee.isTicket) return grantee.login;
        String hint = ExternalLogins.of(authenticator).has(Identity.Source.OIDC)
                ? "; an access token must be a JWT, since opaque ones are not supported"
                : "";
        throw refused(
                from,
                AdminError.UNAUTHENTICATED.because(
                        token.isEmpty()
                                ? "the request has no bearer token"
                                : "the token has expired, or the broker has restarted",
                        "log in with POST /api/v1/login, and send 'Authorization: Bearer TOKEN'" + hint));
    }

    /** Returns a hash of the verifier that a token's login was checked against. @throws AdminException UNAUTHENTICATED */
    String fingerprint(Caller from, String token) {
        return hash(find(from, token).verifier.orElse(""));
    }

    /** Returns a hash of a user's current verifier. */
    String fingerprint(Caller caller) {
        return hash(verifierOf(caller.user()).orElse(""));
    }

    /**
     * Checks a login that a follower has accepted, since its users may be out of date.
     *
     * @throws AdminException UNAUTHENTICATED unless the user has the password of the {@link #fingerprint} here too
     */
    void checkFingerprint(Caller caller, String fingerprint) {
        if (verifierOf(caller.user()).map(Logins::hash).equals(Optional.of(fingerprint))) return;
        throw refused(
                caller,
                AdminError.UNAUTHENTICATED.because(
                        "the user or the password has changed since the login", "log in again"));
    }

    /** Checks an external caller that another broker has accepted. @throws AdminException UNAUTHENTICATED */
    void checkAdmitted(Caller caller) {
        if (authenticator.access().rules().refusalOf(caller.identity()).isPresent())
            throw refused(caller, ended(caller));
    }

    static AdminException ended(Caller caller) {
        return AdminError.UNAUTHENTICATED.because(
                "the login of " + caller.who() + " has expired or lost its roles", "log in again");
    }

    /** Ends a token, and all others of its login. */
    public synchronized void logOut(String token) {
        if (external.isAccessToken(token)) {
            throw AdminError.BAD_REQUEST.because(
                    "the broker cannot revoke an access token", "let it expire, or use 'larchmq role unbind'");
        }
        Grantee ending = issued.get(hash(token));
        if (ending != null) issued.values().removeIf(each -> each.login == ending.login);
    }

    /** Refreshes LDAP logins, and forgets ended tokens, so that they do not come back when a removed user is added again. */
    public synchronized void forgetEnded() {
        issued.values().removeIf(grantee -> !isValid(grantee));
    }

    /** Makes a ticket for the caller that {@link #byToken} has returned. @throws AdminException UNAUTHENTICATED */
    synchronized Token ticket(Caller from, String token) {
        Login login = external.isAccessToken(token) ? externalLogin(from.identity()) : find(from, token);
        long now = nanoTime.getAsLong();
        return issue(new Grantee(login, now + Math.min(TICKET_LIFE.toNanos(), login.endNanos - now), true));
    }

    private synchronized Token redeem(Caller from, String ticket) {
        Grantee grantee = issued.remove(hash(ticket));
        if (isValid(grantee) && grantee.isTicket) return accepted(from, grantee.login);
        throw refused(
                from,
                AdminError.UNAUTHENTICATED.because(
                        "this link was used before, or is older than 60 seconds",
                        "get a new one with 'larchmq console'"));
    }

    private Identity certified(Caller from, List<X509Certificate> chain) {
        AccessRules rules = authenticator.access().rules();
        return authenticator
                .identityOf(chain)
                .filter(identity -> !identity.user().equals(Caller.OWNER))
                // a fleet must not use up the tokens of the administrators
                .filter(identity -> !identity.isExternal() || rules.consoleRole(from.as(identity)) != ConsoleRole.NONE)
                .orElseThrow(() -> refused(
                        from,
                        AdminError.UNAUTHENTICATED.because(
                                "the request has neither a user name nor a client certificate that maps to a user",
                                "give user and password")));
    }

    private boolean isValid(Grantee grantee) {
        return grantee != null
                && nanoTime.getAsLong() - grantee.endNanos < 0
                && grantee.login.verifier.equals(verifierOf(grantee.login.user()))
                && grantee.login.identity.isValid();
    }

    private Optional<String> verifierOf(String user) {
        return authenticator.access().rules().findUser(user).map(User::verifier);
    }

    private synchronized Token issue(Grantee grantee) {
        List<String> own = issued.keySet().stream()
                .filter(key -> issued.get(key).login.user().equals(grantee.login.user()))
                .toList();
        if (own.size() >= MOST_PER_USER) issued.remove(own.get(0));
        byte[] secret = new byte[32];
        random.nextBytes(secret);
        String token = Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
        if (issued.size() >= MOST_REMEMBERED)
            issued.remove(issued.keySet().iterator().next());
        issued.put(hash(token), grantee);
        return new Token(token, Math.round((grantee.endNanos - nanoTime.getAsLong()) / 1e9));
    }

    private AdminException refused(Caller caller, AdminException why) {
        authenticator
                .access()
                .audit()
                .record(AuditEvent.refused(
                        caller, AuditEvent.LOGIN, "", why.problem().message()));
        return why;
    }

    private static Caller as(Identity identity, Caller from) {
        return new Caller(identity, from.address(), from.via(), false);
    }

    private static String hash(String text) {
        return Base64.getEncoder().encodeToString(sha256(text.getBytes(UTF_8)));
    }

    public static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (java.security.NoSuchAlgorithmException e) {
            throw new AssertionError("every Java has SHA-256", e);
        }
    }
}
