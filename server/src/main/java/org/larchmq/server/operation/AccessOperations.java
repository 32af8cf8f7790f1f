package org.larchmq.server.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.larchmq.broker.access.ConsoleRole.ADMIN;
import static org.larchmq.server.operation.Operation.*;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Audit;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Identity.Source;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.Ruling;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.administration.Changes;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.message.SpellingHints;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.security.Bindings;
import org.larchmq.server.security.PermissionQuery;

/** Operations on users, roles, permissions and the audit file. */
public final class AccessOperations {
    private static final Parameter<String> USER = Parameter.text("user", "The name of the user.");
    private static final Parameter<Optional<String>> PASSWORD =
            Parameter.text("password", "The new password.", 1024).optional();
    private static final Parameter<Optional<List<String>>> ROLES =
            Parameter.texts("roles", "Replaces the user's roles.").optional();
    private static final Parameter<Map<String, Object>> LIMITS =
            Parameter.values("limits", "Quotas to change, such as connections; 0 removes one.");
    private static final Parameter<Boolean> ONLY_NEW = Parameter.flag("onlyNew", "Fail if the user already exists.");
    static final Parameter<String> ROLE = Parameter.text("role", "The name of the role.");
    private static final Parameter<String> PERMISSIONS = Parameter.text("permissions", "Such as send,consume; or all.");
    private static final Parameter<String> PATTERN = Parameter.text("pattern", "Such as orders.#");
    private static final Parameter<Permission> PERMISSION =
            Parameter.choice("permission", "The permission to test.", Permission.class);
    private static final Parameter<Boolean> LOOPBACK =
            Parameter.flag("loopback", "The client runs on the broker's machine.");
    private static final Parameter<Optional<String>> GROUP = Parameter.text(
                    "group", "Test an external user in this group: ldap:DN, oidc:GROUP or ca:SUBJECT.")
            .optional();
    private static final Parameter<Optional<String>> CLIENT_ID = Parameter.text(
                    "clientId", "The client's ID; by default the user's name.")
            .optional();
    private static final Parameter<String> SEARCH =
            Parameter.text("search", "Only events that contain this text.").or("");

    /** @param operations those that the role allows; permissions on destinations may allow more */
    public record Identity(String user, Optional<String> source, ConsoleRole role, List<String> operations) {}

    public record UserView(String user, List<String> roles, boolean hasPassword, Map<UserLimit, Long> limits) {}

    public record BlockedUser(String user) {}

    public record RoleView(String role, boolean builtIn, int rules, List<String> bindings) {}

    public record GrantView(String role, String permissions, String pattern) {}

    public record Verdict(boolean allowed, String reason) {}

    public record AuditView(
            String time,
            String user,
            Optional<String> source,
            String address,
            String via,
            String action,
            String target,
            long count,
            String result,
            String detail) {}

    private AccessOperations() {}

    static List<Operation> all() {
        return List.of(
                reading("whoami", "Show the current user and the operations that the user's role allows.")
                        .local()
                        .by(ConsoleRole.NONE)
                        .answers(Identity.class, AccessOperations::identity),
                changing("console", "Create a one-time console login ticket, valid for 60 seconds.")
                        .local()
                        .by(ConsoleRole.VIEWER)
                        .answers(
                                Logins.Token.class,
                                call -> call.services().logins().ticket(call.caller(), call.token())),
                reading("user list", "List the local users.")
                        .shards(ShardPlan.OWN_SHARD)
                        .by(ADMIN)
                        .paged()
                        .lists(
                                UserView.class,
                                call -> call.page(call.rules().users())
                                        .map(user -> new UserView(
                                                user.name(),
                                                List.copyOf(user.roles()),
                                                !user.verifier().isEmpty(),
                                                user.limits()))),
                changing(
                                "user set",
                                "Add or update a user. On the command line, adding one or setting a password takes 'user add'.")
                        .shards(ShardPlan.METADATA)
                        .by(ADMIN)
                        .with(USER, PASSWORD, ROLES, LIMITS, ONLY_NEW)
                        .does(AccessOperations::setUser),
                destroying("user remove", "Remove a user.")
                        .shards(ShardPlan.METADATA)
                        .by(ADMIN)
                        .with(USER)
                        .does(AccessOperations::removeUser),
                changing("user block", "Refuse a device or other external user, and close its connections.")
                        .shards(ShardPlan.METADATA)
                        .by(ADMIN)
                        .with(USER)
                        .does(call -> UserBlocks.block(call, call.get(USER))),
                changing("user unblock", "Admit a blocked user again.")
                        .shards(ShardPlan.METADATA)
                        .by(ADMIN)
                        .with(USER)
                        .does(call -> change(
                                call,
                                "Unblocked user '" + call.get(USER) + "'",
                                rules -> rules.unblock(Bindings.normalizeBlocked(call.get(USER))))),
                reading("user blocked", "List the blocked users.")
                        .shards(ShardPlan.OWN_SHARD)
                        .by(ADMIN)
                        .paged()
                        .lists(
                                BlockedUser.class,
                                call -> call.page(call.rules().blocked().names())
                                        .map(BlockedUser::new)),
                reading("role list", "List roles.")
                        .shards(ShardPlan.OWN_SHARD)
                        .by(ADMIN)
                        .paged()
                        .lists(
                                RoleView.class,
                                call -> call.page(call.rules().roles())
                                        .map(role -> new RoleView(
                                                role.name(),
                                                role.isBuiltIn(),
                                                role.grants().size(),
                                                role.bindings().stream()
                                                        .sorted()
                                                        .toList()))),
                changing("role add", "Add a role without permissions.")
                        .shards(ShardPlan.METADATA)
                        .by(ADMIN)
                        .with(ROLE)
                        .does(AccessOperations::addRole),
                destroying("role remove", "Remove an added role without users or bindings.")
                        .shards(ShardPlan.METADATA)
                        .by(ADMIN)
                        .with(ROLE)
                        .does(call -> remove(
                                call, "role '" + call.get(ROLE) + "'", rules -> rules.withoutRole(call.get(ROLE)))),
                reading("permission list", "List the permissions of all roles.")
                        .shards(ShardPlan.OWN_SHARD)
                        .by(ADMIN)
                        .paged()
                        .lists(GrantView.class, AccessOperations::grants),
                changing("permission grant", "Grant a role permissions on destinations.")
                        .shards(ShardPlan.METADATA)
                        .by(ADMIN)
                        .with(ROLE, PERMISSIONS, PATTERN)
                        .does(call -> grant(call, true)),
                changing("permission revoke", "Revoke permissions from a role.")
                        .shards(ShardPlan.METADATA)
                        .by(ADMIN)
                        .with(ROLE, PERMISSIONS, PATTERN)
                        .does(call -> grant(call, false)),
                reading("permission test", "Check whether a user has a permission, and show the matching rule.")
                        .shards(ShardPlan.OWN_SHARD)
                        .by(ADMIN)
                        .with(USER, PERMISSION, Parameter.DESTINATION, LOOPBACK, GROUP, CLIENT_ID)
                        .answers(Verdict.class, AccessOperations::test),
                reading("audit", "List this broker's audit log, newest first.")
                        .local()
                        .shards(ShardPlan.ONE_SHARD)
                        .by(ADMIN)
                        .with(SEARCH, Parameter.LEADER)
                        .paged()
                        .lists(AuditView.class, AccessOperations::audit));
    }

    private static Identity identity(Call call) {
        return new Identity(
                call.caller().user(),
                Optional.of(call.caller().identity())
                        .filter(identity -> identity.isExternal())
                        .map(identity -> identity.source().toString()),
                call.rules().consoleRole(call.caller()),
                Operations.all().stream()
                        .filter(operation -> call.hasRole(operation.role()))
                        .map(Operation::name)
                        .toList());
    }

    private static Outcome setUser(Call call) {
        if (call.get(PASSWORD).filter(String::isEmpty).isPresent())
            throw AdminError.BAD_REQUEST.because("the password is empty", "give one, or leave the parameter out");
        Optional<String> verifier =
                call.get(PASSWORD).map(password -> ScramVerifier.of(password).text());
        Map<UserLimit, Long> limits = new EnumMap<>(UserLimit.class);
        call.get(LIMITS)
                .keySet()
                .forEach(name -> limits.put(
                        UserLimit.parse(name),
                        Parameter.number(name, "", 0, 999_999_999_999L).in(call.get(LIMITS))));
        String summary = (call.rules().findUser(call.get(USER)).isPresent() ? "Changed" : "Added") + " user '"
                + call.get(USER) + "'" + (verifier.isPresent() ? ", new password" : "")
                + call.get(ROLES).map(roles -> ", roles " + roles).orElse("")
                + (limits.isEmpty() ? "" : ", limits " + limits);
        return change(call, summary, rules -> {
            // decided within the change, so that only one of two callers adds the user
            if (call.get(ONLY_NEW) && rules.findUser(call.get(USER)).isPresent()) {
                throw AdminError.CONFLICT.because(
                        "the user '" + call.get(USER) + "' already exists", "choose another name, or change that user");
            }
            return rules.withUser(
                    call.get(USER),
                    user -> user.withVerifier(verifier.orElse(user.verifier()))
                            .withRoles(call.get(ROLES).orElse(List.copyOf(user.roles())))
                            .withLimits(limits));
        });
    }

    private static Outcome addRole(Call call) {
        String name = call.get(ROLE);
        boolean exists =
                call.rules().roles().stream().anyMatch(role -> role.name().equals(name));
        String summary = exists ? "Role '" + name + "' already exists" : "Added role '" + name + "'";
        return change(call, summary, rules -> rules.withRole(name));
    }

    private static Page<GrantView> grants(Call call) {
        List<GrantView> all = new ArrayList<>();
        for (Role role : call.rules().roles())
            role.grants()
                    .forEach(grant -> all.add(new GrantView(
                            role.name(), grant.permissionList(), grant.pattern().toString())));
        return call.page(all);
    }

    private static Outcome grant(Call call, boolean gives) {
        if (gives) SpellingHints.refuseInGrant(call.get(PATTERN));
        Grant grant = Grant.of(call.get(PERMISSIONS), call.get(PATTERN));
        String role = call.get(ROLE);
        return gives
                ? change(
                        call,
                        "Granted " + grant + " to role '" + role + "'"
                                + NameTranslation.warningForGrant(grant.pattern()),
                        rules -> rules.grant(role, grant))
                : change(call, "Revoked " + grant + " from role '" + role + "'", rules -> rules.revoke(role, grant));
    }

    private static Outcome removeUser(Call call) {
        String what = "user '" + call.get(USER) + "'" + MqttStateOperations.warningForUser(call, call.get(USER))
                + warningForRemoval(call.rules());
        Outcome outcome = remove(call, what, rules -> rules.withoutUser(call.get(USER)));
        try {
            if (!call.isDryRun()) call.change(Changes::forgetRemovedUsers);
        } catch (AdminException notServing) {
            // the removal is stored, and must be reported and audited as done
        }
        return outcome;
    }

    /** Returns a sentence to append to the outcome of removing a user, if that may not keep its certificate out. */
    public static String warningForRemoval(AccessRules rules) {
        return rules.hasBindings(Source.CA)
                ? ". A certificate of a bound CA can still log in with this name; refuse it with 'larchmq user block'"
                : "";
    }

    static Outcome remove(Call call, String what, UnaryOperator<AccessRules> removal) {
        removal.apply(call.rules()); // refuses what cannot be removed
        return call.isDryRun() ? Outcome.of("Would remove " + what) : change(call, "Removed " + what, removal);
    }

    static Outcome change(Call call, String summary, UnaryOperator<AccessRules> change) {
        call.services().node().administrator(); // only the leader of a cluster can store rules
        HeapLimit heap = call.services().node().settings().limits().heap();
        UnaryOperator<AccessRules> limited = rules -> UserCapacity.check(heap, rules, change.apply(rules));
        Node.await(call.services().access().change(limited).exceptionally(failure -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof TimeoutException) {
                throw AdminError.NO_ANSWER.because(
                        "the cluster has not confirmed the change in time, and it may still take effect",
                        "check 'larchmq cluster status', and look at the rules before you repeat the change");
            }
            if (!(cause instanceof IllegalStateException)) throw AdminException.of(cause);
            throw AdminException.split(
                    AdminError.CONFLICT, String.valueOf(cause.getMessage()), "remove the cause, and try again");
        }));
        call.services().logins().forgetEnded();
        return Outcome.of(summary);
    }

    private static Verdict test(Call call) {
        Address on = call.get(Parameter.DESTINATION);
        Ruling ruling = new PermissionQuery(
                        call.get(USER),
                        call.get(GROUP),
                        call.get(CLIENT_ID),
                        call.get(PERMISSION),
                        on.kind(),
                        on.name())
                .decide(call.rules(), call.get(LOOPBACK));
        return new Verdict(ruling.isAllowed(), ruling.reason());
    }

    private static Page<AuditView> audit(Call call) {
        Audit.Lines page = call.services().access().audit().newest(call.get(SEARCH), call.after(), call.limit());
        return new Page<>(page.lines(), page.next(), Optional.empty()).map(AccessOperations::event);
    }

    private static AuditView event(String line) {
        try {
            Map<String, Object> event = Json.readObject(line.getBytes(UTF_8));
            UnaryOperator<String> text = name -> Objects.toString(event.get(name), "");
            return new AuditView(
                    text.apply("time"),
                    text.apply("user"),
                    Optional.ofNullable(event.get("source")).map(Object::toString),
                    text.apply("address"),
                    text.apply("via"),
                    text.apply("action"),
                    text.apply("target"),
                    event.get("count") instanceof Long count ? count : 0,
                    text.apply("result"),
                    text.apply("detail"));
        } catch (IllegalArgumentException cutByACrash) {
            return new AuditView("", "", Optional.empty(), "", "", "", "", 0, "", line);
        }
    }
}
