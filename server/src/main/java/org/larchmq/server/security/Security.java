package org.larchmq.server.security;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Audit;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.access.RuleStore;
import org.larchmq.broker.access.SendingSessions;
import org.larchmq.broker.access.User;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.scram.ScramVerifier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The users, permissions and audit of a running broker. Safe from any thread. */
public final class Security implements Authenticator, Access, AutoCloseable {
    /** The broker has no SCRAM verifier for a user of the directory. */
    public static final String SCRAM_WITH_LDAP =
            "security.mechanisms offers SCRAM, which most messaging clients prefer and LDAP users cannot use";

    private static final Logger LOG = LoggerFactory.getLogger(Security.class);
    private static final int REFRESH_MILLIS = 250;
    /** In a cluster a change of the file only earns a warning. */
    private static final int WARN_MILLIS = 5_000;

    private static final int CLOSE_SECONDS = 10;

    private final LocalSecret localSecret;
    private final UsersFile file;
    private final DecoyKey decoyKey; // null in a cluster, which has the secret in its log
    private final AuditFile audit;
    private final ExternalLogins external;
    private final CertificateLogins certificates;
    private final SendingSessions sendingSessions = new SendingSessions();
    private final OwnerLogins ownerLogins = new OwnerLogins(System::nanoTime);
    private final PasswordChecks passwords = new PasswordChecks(this::verifierOf);
    private final ScheduledExecutorService watch =
            new ScheduledThreadPoolExecutor(1, PasswordChecks.daemons("larchmq-users-file"));
    private volatile SecuritySettings settings;
    private volatile RuleStore store; // null in a cluster until its log is open
    private ScramVerifier nobody; // guarded by this

    /**
     * @param isInCluster whether the file only says what a new cluster begins with
     * @throws UsersFileException when the users file is there and cannot be used
     */
    public Security(SecuritySettings settings, LocalSecret localSecret, boolean isInCluster) {
        this.settings = settings;
        this.localSecret = localSecret;
        file = new UsersFile(settings.usersFile());
        file.secure();
        store = isInCluster ? null : file;
        decoyKey = isInCluster ? null : new DecoyKey(settings.usersFile());
        if (decoyKey != null) decoyKey.warnIfUsersAreMissing(settings.usersFile());
        storeDecoyKey();
        certificates = new CertificateLogins(settings);
        external = new ExternalLogins(settings.external(), this::rules);
        audit = new AuditFile(settings.auditFile(), settings.auditBytes(), System::currentTimeMillis, this::isOperator);
        int everyMillis = isInCluster ? WARN_MILLIS : REFRESH_MILLIS;
        watch.scheduleWithFixedDelay(this::refresh, everyMillis, everyMillis, TimeUnit.MILLISECONDS);
        if (settings.tlsFiles() != null)
            watch.scheduleWithFixedDelay(certificates::reload, 0, CertificateLogins.RELOAD_SECONDS, TimeUnit.SECONDS);
        if (external.isConfigured())
            watch.scheduleWithFixedDelay(external.health()::probe, 0, SourceHealth.PROBE_SECONDS, TimeUnit.SECONDS);
    }

    private boolean isOperator(Caller caller) {
        return rules().consoleRole(caller).includes(ConsoleRole.OPERATOR);
    }

    /** Takes up a change of the file. */
    void refresh() {
        storeDecoyKey();
        if (!file.refresh()) return;
        if (store != file) {
            LOG.warn(
                    "LMQ406 The change of {} has no effect: a cluster keeps its users in its log. Remedy: use `larchmq user`,"
                            + " `role` and `permission` while the cluster runs",
                    settings.usersFile());
            return;
        }
        file.secure();
        audit.record(AuditEvent.ok(
                AuditFile.BY_FILE, "users.reload", settings.usersFile().toString(), ""));
    }

    /** A broker without users has nobody to hide, and gets no file. */
    private void storeDecoyKey() {
        if (decoyKey != null && !file.rules().users().isEmpty()) decoyKey.store();
    }

    // ---- logins

    /** Changes who may log in and how. Open connections stay, except anonymous ones that are no longer allowed. */
    public void changeLogins(boolean allowsAnonymous, Set<Mechanism> mechanisms) {
        SecuritySettings old = settings;
        settings = new SecuritySettings(
                allowsAnonymous,
                mechanisms,
                old.userFromSubject(),
                old.usersFile(),
                old.auditFile(),
                old.auditBytes(),
                old.external(),
                old.tlsFiles(),
                old.populatesUserId());
    }

    /** Rereads the CAs whose certificates may log in. It blocks. */
    public void reloadTrust() {
        certificates.reload();
    }

    @Override
    public CompletionStage<Identity> logIn(String user, String secret) {
        Identity.Source source = external.sourceOf(user);
        if (source == Identity.Source.LOCAL) return Authenticator.super.logIn(user, secret);
        return external.logIn(source, configured -> configured.logIn(user, secret));
    }

    @Override
    public CompletionStage<Identity> refresh(Identity identity) {
        if (!identity.isExternal() || identity.source() == Identity.Source.CA)
            return CompletableFuture.completedFuture(identity);
        return external.logIn(identity.source(), configured -> configured.refresh(identity));
    }

    @Override
    public Map<String, String> sharedSettings() {
        Map<String, String> shared = new TreeMap<>(settings.external().shared());
        shared.put("security.populateUserId", Boolean.toString(populatesUserId()));
        return shared;
    }

    @Override
    public boolean populatesUserId() {
        return settings.populatesUserId();
    }

    @Override
    public Identity.Source sourceOf(String user) {
        return external.sourceOf(user);
    }

    @Override
    public boolean lacksSource(Identity.Source source) {
        return external.lacks(source);
    }

    @Override
    public long tokenSkewMillis() {
        return settings.external().tokenSkewMillis();
    }

    public ExternalLogins external() {
        return external;
    }

    @Override
    public Map<UserLimit, Long> externalLimits() {
        return settings.external().limits();
    }

    @Override
    public CompletionStage<Boolean> authenticate(String user, String password) {
        if (user.isEmpty()) return CompletableFuture.completedFuture(letsAnyoneIn());
        if (user.equals(LocalSecret.USER)) return CompletableFuture.completedFuture(localSecret.matches(password));
        return passwords.check(user, password);
    }

    @Override
    public boolean letsAnyoneIn() {
        return settings.allowsAnonymous();
    }

    @Override
    public boolean admitsAnonymous() {
        return letsAnyoneIn();
    }

    @Override
    public Set<Mechanism> mechanisms() {
        return settings.mechanisms();
    }

    @Override
    public boolean prefersPlain() {
        return external.has(Identity.Source.LDAP)
                && mechanisms().stream().findFirst().equals(Optional.of(Mechanism.PLAIN));
    }

    /** Does the same work for known and unknown users. */
    @Override
    public ScramVerifier verifierOf(String user) {
        AccessRules rules = rules();
        ScramVerifier model = rules.users().stream()
                .map(User::verifier)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .map(ScramVerifier::parse)
                .orElseGet(this::nobody);
        String decoy = model.decoyFor(user, saltKey()).text();
        return ScramVerifier.parse(rules.findUser(user)
                .map(User::verifier)
                .filter(text -> !text.isEmpty())
                .or(() -> ownerLogins.verifierOf(user).map(ScramVerifier::text))
                .orElse(decoy));
    }

    public OwnerLogins ownerLogins() {
        return ownerLogins;
    }

    @Override
    public String userOfLogin(String name) {
        return name.startsWith(OwnerLogins.PREFIX) ? LocalSecret.USER : name;
    }

    /** Never a real verifier: strangers could test guesses of its password against the salts that they are told. */
    private ScramVerifier saltKey() {
        if (decoyKey != null) return decoyKey.get();
        RuleStore current = store;
        String secret = current == null ? "" : current.saltSecret();
        return secret.isEmpty() ? nobody() : ScramVerifier.ofSecret(secret);
    }

    private synchronized ScramVerifier nobody() {
        if (nobody == null) nobody = ScramVerifier.ofNobody();
        return nobody;
    }

    @Override
    public Optional<Identity> identityOf(List<X509Certificate> chain) {
        return certificates.identityOf(chain, rules());
    }

    CertificateLogins certificates() {
        return certificates;
    }

    // ---- rules

    /** Whether the rules come from the log of a cluster. */
    public boolean isInCluster() {
        return store != file;
    }

    @Override
    public Access access() {
        return this;
    }

    @Override
    public AccessRules rules() {
        RuleStore current = store;
        return current == null ? AccessRules.CLOSED : current.rules();
    }

    @Override
    public CompletableFuture<Void> change(UnaryOperator<AccessRules> change) {
        if (store != null) return store.change(change);
        return CompletableFuture.failedFuture(
                new IllegalStateException("this broker has not joined its cluster yet; try again when it is ready"));
    }

    @Override
    public Optional<AccessRules> keepIn(RuleStore log) {
        store = log;
        return Optional.of(file.rules());
    }

    @Override
    public Audit audit() {
        return audit;
    }

    @Override
    public SendingSessions sendingSessions() {
        return sendingSessions;
    }

    /** Waits for a look at the users file that is under way, since it may write into the directory and into the audit. */
    @Override
    public void close() {
        watch.shutdown();
        try {
            if (!watch.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS))
                LOG.debug("The disk of {} does not answer", settings.usersFile());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        passwords.close();
        external.close();
        audit.close();
    }
}
