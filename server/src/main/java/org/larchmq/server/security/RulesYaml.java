package org.larchmq.server.security;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.larchmq.broker.access.AccessKey;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.BlockList;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.User;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.message.TextValues;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.server.json.Yaml;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.resolver.FailsafeScalarResolver;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.JsonSchema;

/** Reads and writes the text of the users file; docs/operate/authentication.md shows it. */
public final class RulesYaml {
    /** How a password hash of earlier releases begins. */
    static final String OLD_HASH = "pbkdf2-sha256$";

    private static final String HEADING = """
            # LarchMQ users, roles and permissions, kept with `larchmq user`, `larchmq role` and `larchmq permission`.
            # Keep it private: whoever can read it can try passwords and use the access keys.
            """;

    private RulesYaml() {}

    /** @throws IllegalArgumentException says what is wrong, and never quotes a verifier */
    public static AccessRules parse(String text) {
        Map<String, Object> root = section(load(text), "the file", "users", "roles", "bindings", "blocked");
        if (root.isEmpty()) throw new IllegalArgumentException("it is empty");
        Map<String, Object> users = section(root.get("users"), "users");
        List<Role> roles = new ArrayList<>();
        section(root.get("roles"), "roles").forEach((name, grants) -> roles.add(role(name, grants)));
        boolean predatesRoles = !root.containsKey("roles")
                && root.get("users") instanceof Map
                && users.values().stream().allMatch(String.class::isInstance);
        AccessRules rules = AccessRules.of(
                users.entrySet().stream()
                        .map(user -> user(user.getKey(), user.getValue()))
                        .toList(),
                predatesRoles ? AccessRules.FRESH.roles() : roles,
                blocked(root.get("blocked")));
        rules.blocked().names().forEach(rules::checkBlockable);
        for (var bound : section(root.get("bindings"), "bindings").entrySet())
            rules = bind(rules, bound.getKey(), bound.getValue());
        return rules;
    }

    private static BlockList blocked(Object node) {
        if (isNull(node)) return BlockList.EMPTY;
        if (node instanceof List<?> names && names.stream().allMatch(String.class::isInstance))
            return BlockList.of(
                    list(names).stream().map(Bindings::normalizeBlocked).toList());
        throw new IllegalArgumentException("blocked must be a list of names, such as [pump7, pump8]");
    }

    /** Takes a list or a single group. A text is not split, since a DN has commas. */
    private static AccessRules bind(AccessRules rules, String role, Object node) {
        if (isNull(node)) return rules;
        AccessRules bound = rules;
        try {
            for (Object group : node instanceof List<?> items ? items : List.of(node)) {
                if (!(group instanceof String text))
                    throw new IllegalArgumentException("a group must have no space after its colon");
                bound = bound.bind(role, Bindings.normalize(text));
            }
            return bound;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("at the bindings of role '" + role + "', " + e.getMessage(), e);
        }
    }

    /** Reads every value as text, so that a user called 007 stays that. */
    private static final class TextSchema extends JsonSchema {
        @Override
        public ScalarResolver getScalarResolver() {
            return new FailsafeScalarResolver();
        }
    }

    private static Object load(String text) {
        try {
            return new Load(Yaml.checkLimits(text)
                            .setMaxAliasesForCollections(0)
                            .setSchema(new TextSchema())
                            .build())
                    .loadFromString(text);
        } catch (YamlEngineException e) { // its message quotes the text
            String line = e instanceof MarkedYamlEngineException marked
                    ? marked.getProblemMark()
                            .map(mark -> " in line " + (mark.getLine() + 1))
                            .orElse("")
                    : "";
            throw new IllegalArgumentException("it is not valid YAML" + line);
        }
    }

    /** @param keys those that are allowed; none for any */
    private static Map<String, Object> section(Object node, String what, String... keys) {
        Map<String, Object> values = new LinkedHashMap<>();
        if (node instanceof Map<?, ?> map) map.forEach((key, value) -> values.put(String.valueOf(key), value));
        else if (!isNull(node)) throw new IllegalArgumentException(what + " must consist of 'name: value' lines");
        if (keys.length > 0 && !List.of(keys).containsAll(values.keySet())) {
            throw new IllegalArgumentException(what + " may only have " + String.join(", ", keys));
        }
        return values;
    }

    private static boolean isNull(Object node) {
        return node == null || node instanceof String text && text.matches("|~|null|Null|NULL");
    }

    private static Role role(String name, Object node) {
        List<Grant> grants = new ArrayList<>();
        section(node, "role '" + name + "'")
                .forEach((pattern, permissions) -> grants.add(Grant.of(String.join(",", list(permissions)), pattern)));
        return new Role(name, grants);
    }

    /** Reads a YAML list, or a text with commas. */
    private static List<String> list(Object node) {
        if (node == null || node.equals("")) return List.of();
        if (node instanceof List<?> items)
            return items.stream().map(String::valueOf).toList();
        return TextValues.list(node.toString());
    }

    private static User user(String name, Object node) {
        try {
            if (node instanceof String hash)
                return User.named(name).withVerifier(converted(hash).text());
            Map<String, Object> fields = section(node, "a user", "verifier", "roles", "limits", "accessKeys");
            Map<UserLimit, Long> limits = new HashMap<>();
            section(fields.get("limits"), "limits")
                    .forEach((key, value) -> limits.put(
                            UserLimit.parse(key), UserLimit.parse(key).read(String.valueOf(value))));
            Object verifier = fields.get("verifier");
            return new User(
                    name,
                    isNull(verifier)
                            ? ""
                            : ScramVerifier.parse(verifier.toString()).text(),
                    Set.copyOf(list(fields.get("roles"))),
                    limits,
                    section(fields.get("accessKeys"), "accessKeys").entrySet().stream()
                            .map(key ->
                                    new AccessKey(key.getKey(), key.getValue() instanceof String secret ? secret : ""))
                            .toList());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("at user '" + name + "', " + e.getMessage(), e);
        }
    }

    /** An old hash is SCRAM's salted password, with which anybody could log in. */
    private static ScramVerifier converted(String hash) {
        String[] parts = hash.split("\\$", -1);
        if (!hash.startsWith(OLD_HASH) || parts.length != 4 || !parts[1].matches("\\d{1,8}")) {
            throw new IllegalArgumentException("the value is not a password hash");
        }
        Base64.Decoder base64 = Base64.getDecoder();
        return ScramVerifier.ofSaltedPassword(
                base64.decode(parts[3]), base64.decode(parts[2]), Integer.parseInt(parts[1]));
    }

    public static String format(AccessRules rules) {
        Map<String, Object> users = new TreeMap<>();
        for (User user : rules.users()) users.put(user.name(), fields(user));
        Map<String, Object> roles = new TreeMap<>();
        Map<String, Object> bindings = new TreeMap<>();
        for (Role role : rules.roles()) {
            if (!role.bindings().isEmpty())
                bindings.put(role.name(), role.bindings().stream().sorted().toList());
            Map<String, String> grants = new LinkedHashMap<>();
            for (Grant grant : role.grants()) grants.put(grant.pattern().toString(), grant.permissionList());
            if (!role.isBuiltIn() || !grants.isEmpty()) roles.put(role.name(), grants);
        }
        DumpSettings settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setSplitLines(false)
                .build();
        Map<String, Object> root = new TreeMap<>(Map.of("roles", roles, "users", users));
        if (!bindings.isEmpty()) root.put("bindings", bindings); // release 0.3 refuses the key
        if (!rules.blocked().names().isEmpty())
            root.put("blocked", List.copyOf(rules.blocked().names()));
        return HEADING + new Dump(settings).dumpToString(root);
    }

    private static Map<String, Object> fields(User user) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (!user.verifier().isEmpty()) fields.put("verifier", user.verifier());
        if (!user.roles().isEmpty()) fields.put("roles", String.join(",", user.roles()));
        Map<String, Long> limits = new LinkedHashMap<>();
        user.limits().forEach((limit, value) -> limits.put(limit.toString(), value));
        if (!limits.isEmpty()) fields.put("limits", limits);
        Map<String, String> keys = new LinkedHashMap<>();
        user.accessKeys().forEach(key -> keys.put(key.id(), key.secret()));
        if (!keys.isEmpty()) fields.put("accessKeys", keys);
        return fields;
    }
}
