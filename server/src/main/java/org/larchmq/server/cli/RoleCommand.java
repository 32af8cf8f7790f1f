package org.larchmq.server.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.User;
import org.larchmq.server.security.Bindings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "role",
        description = {
            "Add, remove or list roles, and bind them to groups or CAs.",
            "Permissions are granted to roles, and users have roles."
        },
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            RoleCommand.Add.class,
            RoleCommand.Remove.class,
            RoleCommand.Bind.class,
            RoleCommand.Unbind.class,
            RoleCommand.ListRoles.class
        })
final class RoleCommand extends GroupCommand {
    @Command(name = "add", description = "Add a role without permissions.", mixinStandardHelpOptions = true)
    static final class Add extends RulesCommand {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The role's name.")
        private String name;

        @Override
        void run(RuleEditor editor) throws IOException {
            boolean exists =
                    editor.rules().roles().stream().anyMatch(role -> role.name().equals(name));
            editor.addRole(name);
            say(exists ? "Role '" + name + "' already exists" : "Added role '" + name + "'");
        }
    }

    @Command(name = "remove", description = "Remove a role without users or bindings.", mixinStandardHelpOptions = true)
    static final class Remove extends RulesCommand.Removal {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The role's name.")
        private String name;

        @Override
        void run(RuleEditor editor) throws IOException {
            editor.rules().withoutRole(name); // refuses before anybody is asked
            if (!confirm("role '" + name + "'")) return;
            editor.removeRole(name);
            say("Removed role '" + name + "'");
        }
    }

    /** The parameters that name a binding. */
    private abstract static class OnBinding extends RulesCommand {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The role's name.")
        String role;

        @Parameters(
                index = "1",
                paramLabel = "GROUP",
                description =
                        "ldap:DN or oidc:GROUP, as 'larchmq login test' shows it, or ca:SUBJECT for a CA in tls.trust.")
        private String group;

        final String binding() {
            return Bindings.normalize(group);
        }
    }

    @Command(
            name = "bind",
            description = "Give a role to the members of an LDAP or OIDC group, or to the certificates of a CA.",
            mixinStandardHelpOptions = true)
    static final class Bind extends OnBinding {
        @Override
        void run(RuleEditor editor) throws IOException {
            say(editor.bind(role, binding()));
        }
    }

    @Command(name = "unbind", description = "Take a role away from a group or CA.", mixinStandardHelpOptions = true)
    static final class Unbind extends OnBinding {
        @Override
        void run(RuleEditor editor) throws IOException {
            say(editor.unbind(role, binding()));
        }
    }

    @Command(
            name = "list",
            description = "List the roles with their users and bindings.",
            mixinStandardHelpOptions = true)
    static final class ListRoles extends RulesCommand {
        @Override
        void run(RuleEditor editor) throws IOException {
            AccessRules rules = editor.rules();
            List<List<String>> rows = new ArrayList<>();
            for (Role role : rules.roles()) {
                rows.add(List.of(
                        role.name(),
                        role.isBuiltIn() ? "built in" : "added",
                        holders(rules, role.name()),
                        role.bindings().stream().sorted().collect(Collectors.joining("; "))));
            }
            table(List.of("name", "origin", "users", "bindings"), rows);
        }

        private static String holders(AccessRules rules, String role) {
            if (role.equals(Role.EVERYBODY)) return "(every client)";
            if (role.equals(Role.LOOPBACK)) return "(clients on the broker's machine)";
            return rules.users().stream()
                    .filter(user -> user.roles().contains(role))
                    .map(User::name)
                    .collect(Collectors.joining(","));
        }
    }
}
