package org.larchmq.server.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.BlockList;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.User;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.process.AdminClient;

/** Edits the rules of a running broker, which checks the caller's role and records each change. */
record RulesOverHttp(AdminClient client, Consumer<String> incomplete) implements RuleEditor {
    private static final int PAGE = 500;

    @Override
    public AccessRules rules() throws IOException {
        AccessRules rules = AccessRules.CLOSED;
        for (var role : all("role list")) {
            String name = (String) role.get("role");
            rules = rules.withRole(name);
            for (Object binding : (List<?>) role.getOrDefault("bindings", List.of()))
                rules = rules.bind(name, (String) binding);
        }
        for (var grant : all("permission list")) {
            rules = rules.grant((String) grant.get("role"), Grant.of((String) grant.get("permissions"), (String)
                    grant.get("pattern")));
        }
        return AccessRules.of(all("user list").stream().map(RulesOverHttp::user).toList(), rules.roles(), blocked());
    }

    /** A broker of release 0.4 blocks nobody, and lacks the operation. */
    private BlockList blocked() throws IOException {
        if (!((List<?>) client.call("whoami", Map.of()).get("operations")).contains("user blocked"))
            return BlockList.EMPTY;
        return BlockList.of(all("user blocked").stream()
                .map(item -> (String) item.get("user"))
                .toList());
    }

    private static User user(Map<String, Object> view) {
        Map<UserLimit, Long> limits = new EnumMap<>(UserLimit.class);
        Json.object(view.get("limits")).forEach((name, value) -> limits.put(UserLimit.parse(name), (Long) value));
        Set<String> roles =
                ((List<?>) view.get("roles")).stream().map(Object::toString).collect(Collectors.toSet());
        return new User((String) view.get("user"), (Boolean) view.get("hasPassword") ? "hidden" : "", roles, limits);
    }

    private List<Map<String, Object>> all(String operation) throws IOException {
        List<Map<String, Object>> items = new ArrayList<>();
        Object after = "";
        do {
            Map<String, Object> page = client.call(operation, Map.of("after", after, "limit", PAGE));
            items.addAll(Json.objects(page.get("items")));
            after = page.getOrDefault("next", "");
        } while (!after.equals(""));
        return items;
    }

    @Override
    public void putUser(String name, String password, List<String> roles, Map<UserLimit, Long> limits)
            throws IOException {
        Map<String, Object> arguments = Json.of("user", name, "password", password, "roles", roles, "limits", limits);
        arguments.values().removeIf(Objects::isNull);
        change("user set", arguments);
    }

    @Override
    public String removeUser(String name, boolean isDryRun) throws IOException {
        return String.valueOf(
                change("user remove", Map.of("user", name, "dryRun", isDryRun)).get("summary"));
    }

    @Override
    public String block(String name) throws IOException {
        return (String) change("user block", Map.of("user", name)).get("summary");
    }

    @Override
    public void unblock(String name) throws IOException {
        change("user unblock", Map.of("user", name));
    }

    @Override
    public void addRole(String name) throws IOException {
        change("role add", Map.of("role", name));
    }

    @Override
    public void removeRole(String name) throws IOException {
        change("role remove", Map.of("role", name));
    }

    @Override
    public void grant(String role, Grant grant) throws IOException {
        change("permission grant", arguments(role, grant));
    }

    @Override
    public void revoke(String role, Grant grant) throws IOException {
        change("permission revoke", arguments(role, grant));
    }

    @Override
    public String bind(String role, String binding) throws IOException {
        return (String)
                change("role bind", Map.of("role", role, "group", binding)).get("summary");
    }

    @Override
    public String unbind(String role, String binding) throws IOException {
        return (String)
                change("role unbind", Map.of("role", role, "group", binding)).get("summary");
    }

    private Map<String, Object> change(String operation, Map<String, Object> arguments) throws IOException {
        try {
            Map<String, Object> answer = client.call(operation, arguments);
            ShardFields.describeMissing(answer).ifPresent(incomplete);
            return answer;
        } catch (IOException | AdminException e) {
            if (OperationCommand.isUnanswered(e)) throw new CommandException(ExitCodes.UNFINISHED, e.getMessage(), e);
            throw e;
        }
    }

    private static Map<String, Object> arguments(String role, Grant grant) {
        return Map.of(
                "role",
                role,
                "permissions",
                grant.permissionList(),
                "pattern",
                grant.pattern().toString());
    }
}
