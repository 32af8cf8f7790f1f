package org.larchmq.server.operation;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Identity;
import org.larchmq.message.ProtocolException;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.security.Bindings;
import org.larchmq.server.security.CertificateLogins;

/**
 * Blocks an external user, and warns if the name may be the wrong one. It cannot refuse such a name, because the user may be offline,
 * and a CA may issue any name.
 */
@NullMarked
public final class UserBlocks {
    private static final long SEARCHED_CONNECTIONS = 500;

    private UserBlocks() {}

    static Outcome block(Call call, String name) {
        String entry = Bindings.normalizeBlocked(name);
        if (Bindings.sourceOf(entry) == Identity.Source.CA) {
            Optional<String> problem = CertificateLogins.whyIneffective(
                    call.services().node().settings().authenticator(), entry);
            return AccessOperations.change(call, summaryForCa(entry, problem), rules -> rules.block(entry));
        }
        Optional<String> meant =
                CertificateLogins.userOf(call.services().node().settings().authenticator(), name);
        String summary = summary(name, meant);
        if (meant.isEmpty() && !mayBeConnected(call, name) && !MqttStateOperations.mayHaveSessions(call, name)) {
            summary += ". Warning: no connection or MQTT session with exactly this name was found;"
                    + " check it with 'larchmq connection list'";
        }
        return AccessOperations.change(call, summary, rules -> rules.block(name));
    }

    /** Describes a block. If the name is the subject of a certificate, {@code meant} is the user of that certificate. */
    public static String summary(String name, Optional<String> meant) {
        return "Blocked user '" + name + "'"
                + meant.map(user -> ". Warning: this does not keep out the certificate with that subject; block '"
                                + user + "'")
                        .orElse("");
    }

    /** Describes the block of a CA, with the reason why no certificate can match it, if there is one. */
    public static String summaryForCa(String entry, Optional<String> problem) {
        return "Blocked " + entry + problem.map(". Warning: "::concat).orElse("");
    }

    private static boolean mayBeConnected(Call call, String name) {
        try {
            Map<String, Object> search = Map.of("search", name, Parameter.LIMIT.name(), SEARCHED_CONNECTIONS);
            ShardAnswers found = ShardCall.of(call)
                    .other("connection list", search, ShardCall.BROKER)
                    .askHolders()
                    .requireAll();
            return found.results().values().stream()
                    .anyMatch(page -> !"".equals(page.get("next"))
                            || ShardPager.items(page).stream().anyMatch(each -> name.equals(each.get("user"))));
        } catch (AdminException | ProtocolException notReady) {
            return true; // must not prevent the block
        }
    }
}
