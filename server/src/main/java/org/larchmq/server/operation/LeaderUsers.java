package org.larchmq.server.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.User;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.operation.RulesLease.Agreement;

/**
 * Compares the users of a broker with those of its leader, by digests of their names, verifiers, console roles and bindings.
 * Having a leader proves nothing about them, since a follower may be far behind. Any thread.
 */
final class LeaderUsers {
    /** The field of a call to the leader that asks for the digests, and names the user. */
    static final String QUESTION = "digestsFor";

    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private LeaderUsers() {}

    static Agreement compare(Node node, String user) {
        Node.Phase phase = node.phase();
        if (phase == Node.Phase.SERVING) return Agreement.ON_ALL_USERS;
        if (phase != Node.Phase.FOLLOWING) return Agreement.UNKNOWN;
        Map<String, Object> own = digests(node, user);
        try {
            return LeaderCalls.send(node, Map.of(QUESTION, user), PATIENCE)
                    .map(leaders -> compare(own, Json.object(leaders)))
                    .orElse(Agreement.UNKNOWN);
        } catch (AdminException e) {
            return Agreement.UNKNOWN;
        }
    }

    private static Agreement compare(Map<String, Object> own, Map<String, Object> leaders) {
        if (own.equals(leaders)) return Agreement.ON_ALL_USERS;
        return own.get("user").equals(leaders.get("user")) ? Agreement.ON_THIS_USER : Agreement.NONE;
    }

    /** Answers a follower. @throws AdminException when this broker does not lead */
    static Map<String, Object> answer(Node node, String user) {
        node.administrator(); // a former leader may be out of date itself
        return digests(node, user);
    }

    private static Map<String, Object> digests(Node node, String user) {
        AccessRules rules = node.settings().authenticator().access().rules();
        Stream<String> bound = rules.roles().stream()
                .flatMap(role -> role.bindings().stream().map(group -> Json.text(List.of(role.name(), group))));
        List<String> bindings =
                Stream.concat(bound, rules.blocked().names().stream()).toList();
        // an external user depends on the bindings and blocks, and on having no local namesake
        String ofUser = digest(rules, rules.findUser(user).stream(), rules.isLocalName(user) ? List.of() : bindings);
        return Map.of("all", digest(rules, rules.users().stream(), bindings), "user", ofUser);
    }

    /** Without bindings, the result equals that of release 0.3. */
    private static String digest(AccessRules rules, Stream<User> users, List<String> bindings) {
        Stream<String> ofUsers =
                users.map(user -> Json.text(List.of(user.name(), user.verifier(), rules.consoleRole(user.name()))));
        List<String> rows = Stream.concat(ofUsers, bindings.stream()).sorted().toList();
        return HexFormat.of().formatHex(Logins.sha256(String.join("\n", rows).getBytes(UTF_8)));
    }
}
