package org.larchmq.server.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.Ruling;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.SpellingHints;
import org.larchmq.server.operation.NameTranslation;
import org.larchmq.server.security.PermissionQuery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "permission",
        description = {
            "Manage authorization: grant, revoke, list or test permissions on destinations.",
            "Anything not granted is denied. Changes take effect within a second, also on open connections."
        },
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            PermissionCommand.Give.class,
            PermissionCommand.Revoke.class,
            PermissionCommand.ListGrants.class,
            PermissionCommand.Try.class
        })
final class PermissionCommand extends GroupCommand {
    /** The parameters that name a rule. */
    private abstract static class OnRule extends RulesCommand {
        @Parameters(index = "0", paramLabel = "ROLE", description = "The role's name.")
        String role;

        @Parameters(
                index = "1",
                paramLabel = "PERMISSIONS",
                description = "Comma-separated list of send, consume, browse, create, delete and manage; or all.")
        private String permissions;

        @Parameters(
                index = "2",
                paramLabel = "PATTERN",
                description = "Such as 'orders.*' (one word), 'orders.>' (one or more), 'orders.#' (zero or more) or"
                        + " 'queue://inbox.$${user}'.")
        private String pattern;

        final Grant grant() {
            return Grant.of(permissions, pattern);
        }

        final String warning() {
            return NameTranslation.warningForGrant(grant().pattern());
        }

        /** Whoever tries permissions out on the broker's machine would otherwise believe that they have no effect. */
        final void noteOpenLoopback(AccessRules rules) {
            if (!rules.role(Role.LOOPBACK).equals(AccessRules.FRESH.role(Role.LOOPBACK))) return;
            say("Clients on the broker's machine still have all permissions, except LDAP, OIDC, CA and WebSocket users."
                    + " To revoke them: larchmq permission revoke loopback all '#'");
        }
    }

    @Command(
            name = "grant",
            description = "Grant a role permissions on the destinations that match a pattern.",
            mixinStandardHelpOptions = true)
    static final class Give extends OnRule {
        @Override
        void run(RuleEditor editor) throws IOException {
            SpellingHints.refuseInGrant(grant().pattern().toString());
            editor.grant(role, grant());
            say("Granted " + grant() + " to role '" + role + "'" + warning());
            noteOpenLoopback(editor.rules());
        }
    }

    @Command(
            name = "revoke",
            description = "Revoke permissions that were granted with the same pattern.",
            mixinStandardHelpOptions = true)
    static final class Revoke extends OnRule {
        @Override
        void run(RuleEditor editor) throws IOException {
            editor.revoke(role, grant());
            say("Revoked " + grant() + " from role '" + role + "'");
            noteOpenLoopback(editor.rules());
        }
    }

    @Command(name = "list", description = "List the permissions of all roles.", mixinStandardHelpOptions = true)
    static final class ListGrants extends RulesCommand {
        @Override
        void run(RuleEditor editor) throws IOException {
            List<List<String>> rows = new ArrayList<>();
            for (Role role : editor.rules().roles()) {
                for (Grant grant : role.grants()) {
                    rows.add(List.of(role.name(), grant.pattern().toString(), grant.permissionList()));
                }
            }
            table(List.of("role", "pattern", "permissions"), rows);
        }
    }

    @Command(
            name = "test",
            description = {
                "Check whether a user has a permission, and show the matching rule.",
                "Exits with 0 when it is allowed from any machine, otherwise with 1."
            },
            mixinStandardHelpOptions = true)
    static final class Try extends RulesCommand {
        @Parameters(index = "0", paramLabel = "USER", description = "The user's name; '' for an anonymous client.")
        private String user;

        @Parameters(index = "1", paramLabel = "PERMISSION", description = "One permission, such as send.")
        private String permission;

        @Parameters(
                index = "2",
                paramLabel = "DESTINATION",
                description = "A queue's name, topic://NAME, or temporary://.")
        private String destination;

        @Option(
                names = "--group",
                paramLabel = "GROUP",
                description = "Test an external user in this group: ldap:DN, oidc:GROUP or ca:SUBJECT.")
        private String group;

        @Option(names = "--client-id", paramLabel = "ID", description = "The client's ID. Default: the user's name.")
        private String clientId;

        private boolean isAllowed;

        @Override
        void run(RuleEditor editor) throws IOException {
            AccessRules rules = editor.rules();
            Ruling anywhere = decide(rules, false);
            Ruling local = decide(rules, true);
            isAllowed = anywhere.isAllowed();
            say((isAllowed ? "allowed: " : "refused: ") + anywhere.reason());
            if (!isAllowed && local.isAllowed()) say("but allowed on the broker's machine: " + local.reason());
        }

        private Ruling decide(AccessRules rules, boolean isLoopback) {
            DestinationKind kind = destination.startsWith("topic://") ? DestinationKind.TOPIC : DestinationKind.QUEUE;
            if (destination.startsWith("temporary://")) kind = DestinationKind.TEMPORARY_QUEUE;
            String name = destination.replaceFirst("^(queue|topic)://", "");
            return new PermissionQuery(
                            user,
                            Optional.ofNullable(group),
                            Optional.ofNullable(clientId),
                            Permission.parse(permission),
                            kind,
                            name)
                    .decide(rules, isLoopback);
        }

        @Override
        int exitCode() {
            return isAllowed ? ExitCodes.OK : ExitCodes.FAILED;
        }
    }
}
