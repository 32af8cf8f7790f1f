package org.larchmq.server.monitor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Identity.Source;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.cluster.status.ClusterStatus;
import org.larchmq.cluster.status.ReplicaStatus;
import org.larchmq.server.security.Bindings;
import org.larchmq.server.security.CertificateLogins;
import org.larchmq.server.security.ExternalLogins;
import org.larchmq.server.security.Security;
import org.larchmq.server.security.SourceHealth;

/** The checks of LDAP and OIDC logins. They only warn, because restarting a broker does not repair its directory. */
@NullMarked
final class LoginChecks {
    private static final int FEATURE_LEVEL = 3;

    private LoginChecks() {}

    /** Whether the cluster may still have members that know neither bindings nor these checks. */
    static boolean awaitsUpgrade(Reading reading) {
        return reading.cluster()
                .flatMap(ClusterStatus::log)
                .filter(log -> log.featureLevel() < FEATURE_LEVEL)
                .isPresent();
    }

    /** Returns nothing for a broker without sources and bindings. */
    static List<Check> of(Authenticator authenticator, Reading reading) {
        ExternalLogins external = ExternalLogins.of(authenticator);
        List<Check> checks = new ArrayList<>();
        external.health().results().forEach((source, result) -> checks.add(source(source, result, authenticator)));
        List<Source> bound = authenticator.access().rules().roles().stream()
                .flatMap(role -> role.bindings().stream())
                .map(Bindings::sourceOf)
                .toList();
        List<String> failing = external.health().failingServers(Source.LDAP);
        if (!failing.isEmpty()) {
            checks.add(
                    Check.of(
                            Check.Name.LDAP_SERVERS,
                            true,
                            false,
                            "Logins work, but not with " + String.join(", ", failing),
                            "See the cause with 'larchmq check ldap'. Restore the server, or correct security.ldap.urls and restart"));
        }
        List<String> differences =
                reading.cluster().map(LoginChecks::differences).orElse(List.of());
        List<String> caProblems = authenticator.access().rules().roles().stream()
                .flatMap(role -> role.bindings().stream())
                .distinct()
                .flatMap(binding -> CertificateLogins.whyIneffective(authenticator, binding).stream())
                .toList();
        if (reading.isReady() && !(checks.isEmpty() && bound.isEmpty() && differences.isEmpty()))
            checks.add(bindings(external, bound, differences, caProblems, awaitsUpgrade(reading)));
        checks.sort(Comparator.comparing(Check::name));
        return checks;
    }

    private static Check source(Source source, SourceHealth.Result result, Authenticator authenticator) {
        String[] parts = result.detail().split("\\. Remedy: ", result.isAvailable() ? 1 : 2);
        String remedy = parts.length == 2
                ? Character.toUpperCase(parts[1].charAt(0)) + parts[1].substring(1)
                : "Restore the server, or correct security." + source + " and restart";
        boolean offersScram = source == Source.LDAP && !authenticator.prefersPlain();
        return Check.of(
                source == Source.LDAP ? Check.Name.LDAP : Check.Name.OIDC,
                !result.isAvailable(),
                false,
                parts[0] + (offersScram ? ". " + Security.SCRAM_WITH_LDAP : ""),
                remedy + ". Local users can still log in");
    }

    /** Names both sides, because during a change it is the updated brokers that differ from the recorded values. */
    private static List<String> differences(ClusterStatus cluster) {
        Map<String, List<String>> differing = new TreeMap<>();
        List<String> others = new ArrayList<>();
        for (ReplicaStatus broker : cluster.brokers()) {
            broker.process().ifPresent(process -> {
                List<String> names = process.differingSettings().stream()
                        .filter(name -> name.startsWith("security.ldap.") || name.startsWith("security.oidc."))
                        .toList();
                if (names.isEmpty()) others.add(broker.address());
                else differing.put(broker.address(), names);
            });
        }
        String reference = others.isEmpty() ? "the cluster's recorded settings" : String.join(" and ", others);
        return differing.entrySet().stream()
                .map(broker -> "the broker at " + broker.getKey() + " differs from " + reference + " in "
                        + String.join(", ", broker.getValue()))
                .toList();
    }

    private static Check bindings(
            ExternalLogins external,
            List<Source> bound,
            List<String> differences,
            List<String> caProblems,
            boolean awaitsUpgrade) {
        List<String> details = new ArrayList<>(List.of("The roles have " + Words.count(bound.size(), "binding")));
        List<String> remedies = new ArrayList<>();
        details.addAll(differences);
        if (!differences.isEmpty())
            remedies.add("Give all brokers the same login settings, and restart those that change");
        if (awaitsUpgrade) {
            details.add("bindings need feature level " + FEATURE_LEVEL);
            remedies.add("Upgrade all brokers, and run 'larchmq cluster upgrade'");
        }
        for (Source source : List.of(Source.LDAP, Source.OIDC)) {
            if (external.has(source) && !bound.contains(source)) {
                details.add("no role is bound to an " + source.name() + " group, so all such logins are refused");
                remedies.add("Run 'larchmq role bind ROLE " + source + ":GROUP'");
            } else if (!external.has(source) && bound.contains(source)) {
                details.add("those of " + source.name() + " groups have no effect without security." + source);
                remedies.add(
                        "Configure security." + source + " and restart, or remove them with 'larchmq role unbind'");
            }
        }
        details.addAll(caProblems);
        if (!caProblems.isEmpty())
            remedies.add("Correct the TLS settings, or remove the binding with 'larchmq role unbind'");
        // not a warning: an emergency account may share a name on purpose
        List<String> shadowed = external.health().shadowed();
        if (!shadowed.isEmpty()) details.add("local users hide the external users " + String.join(", ", shadowed));
        return Check.of(
                Check.Name.BINDINGS,
                !remedies.isEmpty(),
                false,
                String.join("; ", details),
                String.join(". ", remedies));
    }
}
