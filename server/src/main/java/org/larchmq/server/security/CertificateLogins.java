package org.larchmq.server.security;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.BlockList;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.User;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.Password;
import org.larchmq.tls.TlsException;
import org.larchmq.tls.TlsFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps a client certificate to a local user, or to an external one whose roles come from its CA. Thread safe. */
@NullMarked
public final class CertificateLogins {
    /** As often as the TLS listeners read their files. */
    static final int RELOAD_SECONDS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(CertificateLogins.class);
    private static final int MAX_LISTED = 10;

    private final @Nullable SubjectPattern pattern;
    private final @Nullable CurrentTls trust;
    private final Map<Set<String>, BlockList> blockedWhenLogged = new ConcurrentHashMap<>();
    private volatile TrustedAuthorities authorities = TrustedAuthorities.NONE;
    private List<X509Certificate> loaded = List.of(); // guarded by this

    public CertificateLogins(SecuritySettings settings) {
        pattern = settings.userFromSubject();
        TlsFiles files = settings.tlsFiles();
        trust = pattern == null || files == null || files.trust() == null
                ? null
                : new CurrentTls(new TlsFiles(null, null, Password.NONE, files.trust(), files.trustPassword()));
        reload();
    }

    /** Reads the trust file, so it must not run on an event loop. */
    synchronized void reload() {
        if (trust == null) return;
        try {
            List<X509Certificate> trusted = trust.read().trusted();
            if (!trusted.equals(loaded)) authorities = new TrustedAuthorities(trusted);
            loaded = trusted;
        } catch (TlsException | IllegalArgumentException e) {
            // the TLS listener reports an unusable file, and the check of the bindings a missing CA
            LOG.debug("Keeping the previous CAs: {}", e.getMessage());
        }
    }

    /**
     * A bound CA issues names that no administrator has seen, so its certificates never stand for a local user who has a password.
     * Neither do those of a CA that was unbound. Such a name, like a blocked one, yields an identity that the rules refuse.
     */
    Optional<Identity> identityOf(List<X509Certificate> chain, AccessRules rules) {
        if (pattern == null || chain.isEmpty()) return Optional.empty();
        return pattern.userOf(chain.get(0).getSubjectX500Principal()).flatMap(name -> {
            // the handshake may have used another version of the trust file, and an unknown CA must not pass for an
            // unbound one
            Optional<User> local = rules.findUser(name).filter(user -> trust == null || authorities.vouchesFor(chain));
            if (local.isPresent() && local.get().verifier().isEmpty()) return Optional.of(Identity.local(name));
            Set<String> issuers =
                    local.isPresent() || rules.hasBindings(Identity.Source.CA) ? authorities.above(chain) : Set.of();
            Optional<Identity> external = external(name, issuers, rules);
            if (external.isPresent() || local.isEmpty()) return external;
            logReplacedPassword(name, issuers, rules.blocked());
            return Optional.of(Identity.local(name));
        });
    }

    /** An edit of the users file, or a restore, can remove a binding without blocking its CA. A block that misses it logs again. */
    private void logReplacedPassword(String user, Set<String> issuers, BlockList blocked) {
        if (issuers.isEmpty() || blocked.equals(blockedWhenLogged.put(issuers, blocked))) return;
        LOG.warn(
                "LMQ422 A certificate of {} can log in as the local user '{}' without that user's password, because no"
                        + " role is bound to its CA. Remedy: if that is not intended, block the CA with `larchmq user block ca:SUBJECT`,"
                        + " or remove it from tls.trust",
                issuers.stream().sorted().collect(Collectors.joining("' and 'ca:", "'ca:", "'")),
                user);
    }

    /** The identity has no subject, so that a device keeps its sessions when it gets a new certificate, also from another CA. */
    private static Optional<Identity> external(String name, Set<String> issuers, AccessRules rules) {
        try {
            return Optional.of(new Identity(name, Identity.Source.CA, "", issuers, Long.MAX_VALUE))
                    .filter(identity -> !rules.boundRoles(identity).isEmpty()
                            || rules.blocked().contains(name)
                            || (rules.isLocalName(name) && rules.hasBlockedCa(issuers)));
        } catch (IllegalArgumentException reservedName) {
            return Optional.empty();
        }
    }

    /** Says why no certificate can match a normalized binding of a CA. Empty if one can, and for other bindings. */
    public Optional<String> whyIneffective(String binding) {
        if (Bindings.sourceOf(binding) != Identity.Source.CA) return Optional.empty();
        if (trust == null)
            return Optional.of(binding + " has no effect until the broker runs with tls.trust and tls.userFromSubject");
        List<String> known = authorities.names().stream()
                .map(name -> Identity.Source.CA + ":" + name)
                .toList();
        if (known.contains(binding)) return Optional.empty();
        return Optional.of(binding + " has no effect until that CA is in tls.trust, which has "
                + (known.isEmpty()
                        ? "no CA"
                        : known.stream().limit(MAX_LISTED).collect(Collectors.joining("', '", "'", "'")))
                + (known.size() > MAX_LISTED ? " and more" : ""));
    }

    /** Like {@link #whyIneffective(String)}, for a running broker. */
    public static Optional<String> whyIneffective(Authenticator authenticator, String binding) {
        return authenticator instanceof Security security
                ? security.certificates().whyIneffective(binding)
                : Optional.empty();
    }

    /** Returns the name that a running broker takes from a certificate with this subject; empty for any other text. */
    public static Optional<String> userOf(Authenticator authenticator, String subject) {
        return authenticator instanceof Security security
                ? Optional.ofNullable(security.certificates().pattern).flatMap(each -> each.userOfText(subject))
                : Optional.empty();
    }
}
