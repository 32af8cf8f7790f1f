package org.larchmq.server.security;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXCertPathValidatorResult;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the CAs in {@code tls.trust} that vouch for a client certificate. An issuer's name proves nothing by itself, because any
 * trusted CA can sign a subordinate with the name of another. So only certificates of the trust file count, and only by their
 * signatures. Immutable.
 */
@NullMarked
final class TrustedAuthorities {
    static final TrustedAuthorities NONE = new TrustedAuthorities(List.of());

    /** For each CA, its own name and those of the trusted CAs above it. */
    private final Map<X509Certificate, Set<String>> lineages = new HashMap<>();

    private final Map<X500Principal, Set<TrustAnchor>> anchorsBySubject = new HashMap<>();

    private final List<X509Certificate> trusted;

    TrustedAuthorities(List<X509Certificate> trusted) {
        this.trusted = List.copyOf(trusted);
        List<X509Certificate> authorities =
                trusted.stream().filter(TrustedAuthorities::isAuthority).toList();
        for (X509Certificate authority : authorities) {
            lineages.put(authority, lineage(authority, authorities));
            anchorsBySubject
                    .computeIfAbsent(authority.getSubjectX500Principal(), absent -> new HashSet<>())
                    .add(new TrustAnchor(authority, null));
        }
    }

    /** A root of X.509 version 1 has no extensions. */
    private static boolean isAuthority(X509Certificate certificate) {
        return !certificate.getSubjectX500Principal().getName().isEmpty()
                && (certificate.getBasicConstraints() >= 0
                        || (certificate.getVersion() == 1 && isSignedBy(certificate, certificate)));
    }

    private static Set<String> lineage(X509Certificate authority, List<X509Certificate> authorities) {
        List<X509Certificate> found = new ArrayList<>(List.of(authority));
        for (int i = 0; i < found.size(); i++) {
            for (X509Certificate above : authorities) {
                if (!found.contains(above) && isSignedBy(found.get(i), above)) found.add(above);
            }
        }
        return found.stream()
                .map(each -> nameOf(each.getSubjectX500Principal()))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) return false;
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    /** Returns the form in which a binding stores the subject of a CA. */
    static String nameOf(X500Principal subject) {
        return LdapNames.normalize(SubjectNames.format(subject));
    }

    /** Returns the names of all trusted CAs, sorted. */
    List<String> names() {
        return lineages.values().stream()
                .flatMap(Set::stream)
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether the first certificate of a chain has a trusted CA above it, or is trusted itself. */
    boolean vouchesFor(List<X509Certificate> chain) {
        X509Certificate own = chain.get(0);
        return !above(chain).isEmpty()
                || trusted.stream()
                        .anyMatch(each -> each.getPublicKey().equals(own.getPublicKey())
                                && each.getSubjectX500Principal().equals(own.getSubjectX500Principal()));
    }

    /** Returns the names of the trusted CAs above the first certificate of a chain. The others may be in any order. */
    Set<String> above(List<X509Certificate> chain) {
        List<X509Certificate> path = new ArrayList<>();
        Optional<X509Certificate> next = chain.stream().findFirst();
        while (next.isPresent()) {
            path.add(next.get());
            X500Principal issuer = next.get().getIssuerX500Principal();
            Set<String> names = validate(path, anchorsBySubject.getOrDefault(issuer, Set.of()));
            if (!names.isEmpty()) return names;
            next = chain.stream()
                    .filter(each -> each.getSubjectX500Principal().equals(issuer) && !path.contains(each))
                    .findFirst();
        }
        return Set.of();
    }

    private Set<String> validate(List<X509Certificate> path, Set<TrustAnchor> anchors) {
        if (anchors.isEmpty()) return Set.of();
        try {
            var parameters = new PKIXParameters(anchors);
            parameters.setRevocationEnabled(false);
            var result = (PKIXCertPathValidatorResult) CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
            return lineages.getOrDefault(result.getTrustAnchor().getTrustedCert(), Set.of());
        } catch (GeneralSecurityException invalidPath) {
            return Set.of();
        }
    }
}
