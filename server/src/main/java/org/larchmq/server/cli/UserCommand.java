package org.larchmq.server.cli;

import java.io.Console;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.User;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.message.TextValues;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "user",
        description = {
            "Manage authentication and quotas: add, change, remove, block or list users.",
            "Changes take effect within a second, also on open connections."
        },
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            UserCommand.Add.class,
            UserCommand.Change.class,
            UserCommand.Remove.class,
            UserCommand.ListUsers.class,
            UserCommand.Block.class,
            UserCommand.Unblock.class,
            UserCommand.ListBlocked.class
        })
final class UserCommand extends GroupCommand {

    /** The options that say what a user has. */
    private abstract static class WithFields extends RulesCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The user's name.")
        String name;

        @Option(names = "--roles", paramLabel = "ROLE,...", description = "Replaces the user's roles; '' for none.")
        private String roles;

        @Option(
                names = "--limit",
                paramLabel = "NAME=VALUE",
                description = "A quota: connections, sessions, consumers, destinations, messagesPerSecond or"
                        + " bytesPerSecond; none removes it.")
        private Map<String, String> limits = new LinkedHashMap<>();

        /** Null when they are to stay as they are. */
        final List<String> roles() {
            if (roles == null) return null;
            return TextValues.list(roles);
        }

        final Map<UserLimit, Long> limits() {
            Map<UserLimit, Long> parsed = new EnumMap<>(UserLimit.class);
            limits.forEach((key, value) ->
                    parsed.put(UserLimit.parse(key), UserLimit.parse(key).read(value)));
            return parsed;
        }
    }

    @Command(
            name = "add",
            description = {
                "Add a user, or change a user's password.",
                "The password is prompted for, or read as one line from standard input when that is not a terminal."
            },
            mixinStandardHelpOptions = true)
    static final class Add extends WithFields {
        @Option(names = "--no-password", description = "Add a user who authenticates with a client certificate only.")
        private boolean hasNoPassword;

        @Override
        void run(RuleEditor editor) throws IOException {
            AccessRules before = editor.rules();
            Map<UserLimit, Long> limits = limits();
            // finds mistakes before anybody types a password
            before.withUser(name, user -> roles() == null ? user : user.withRoles(roles()));
            boolean isNew = before.findUser(name).isEmpty();
            if (hasNoPassword && !isNew && !before.user(name).verifier().isEmpty()) {
                throw new IllegalArgumentException(
                        "user '" + name + "' exists and has a password; remove the user first");
            }
            editor.putUser(name, hasNoPassword ? null : readPassword(), roles(), limits);
            if (isNew) say("Added user '" + name + "'");
            else say("Changed " + (hasNoPassword ? "" : "the password of ") + "user '" + name + "'");
        }
    }

    @Command(name = "set", description = "Change the roles or quotas of a user.", mixinStandardHelpOptions = true)
    static final class Change extends WithFields {
        @Override
        void run(RuleEditor editor) throws IOException {
            if (roles() == null && limits().isEmpty()) {
                throw new IllegalArgumentException(
                        "there is nothing to change for user '" + name + "'; give --roles or --limit");
            }
            editor.putUser(editor.rules().user(name).name(), null, roles(), limits());
            say("Changed user '" + name + "'");
        }
    }

    @Command(
            name = "remove",
            description = "Remove a user, and close that user's connections.",
            mixinStandardHelpOptions = true)
    static final class Remove extends RulesCommand.Removal {
        @Parameters(index = "0", paramLabel = "NAME", description = "The user's name.")
        private String name;

        @Override
        void run(RuleEditor editor) throws IOException {
            if (editor.rules().findUser(name).isEmpty()) {
                throw new CommandException(
                        ExitCodes.FAILED,
                        "there is no user '" + name + "'; `larchmq user list` shows the users"
                                + (editor.rules().hasBindings()
                                        ? ", and `larchmq user block` refuses an external one"
                                        : ""));
            }
            boolean isDryRun = !confirm();
            say(editor.removeUser(name, isDryRun));
        }
    }

    @Command(
            name = "list",
            description = "List the users with their roles and quotas.",
            mixinStandardHelpOptions = true)
    static final class ListUsers extends RulesCommand {
        @Override
        void run(RuleEditor editor) throws IOException {
            List<List<String>> rows = new ArrayList<>();
            for (User user : editor.rules().users()) {
                String limits =
                        user.limits().entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
                rows.add(List.of(
                        user.name(), user.verifier().isEmpty() ? "no" : "yes", String.join(",", user.roles()), limits));
            }
            table(List.of("name", "password", "roles", "limits"), rows);
        }
    }

    @Command(
            name = "block",
            description = "Refuse a device or other external user, and close its connections.",
            mixinStandardHelpOptions = true)
    static final class Block extends RulesCommand {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "The user's name, as 'larchmq connection list' shows it.")
        private String name;

        @Override
        void run(RuleEditor editor) throws IOException {
            say(editor.block(name));
        }
    }

    @Command(name = "unblock", description = "Admit a blocked user again.", mixinStandardHelpOptions = true)
    static final class Unblock extends RulesCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The user's name.")
        private String name;

        @Override
        void run(RuleEditor editor) throws IOException {
            editor.unblock(name);
            say("Unblocked user '" + name + "'");
        }
    }

    @Command(name = "blocked", description = "List the blocked users.", mixinStandardHelpOptions = true)
    static final class ListBlocked extends RulesCommand {
        @Override
        void run(RuleEditor editor) throws IOException {
            table(
                    List.of("name"),
                    editor.rules().blocked().names().stream().map(List::of).toList());
        }
    }

    private static String readPassword() throws IOException {
        Console console = System.console();
        String password = console == null ? Prompts.readLine() : prompt(console);
        if (password.isEmpty())
            throw new CommandException(
                    ExitCodes.USAGE, "the password must not be empty; type one, pipe it in, or use --no-password");
        return password;
    }

    private static String prompt(Console console) {
        char[] password = console.readPassword("Password: ");
        char[] again = console.readPassword("Again: ");
        if (password == null || again == null || !Arrays.equals(password, again)) {
            throw new CommandException(ExitCodes.USAGE, "the passwords differ; type the same one twice");
        }
        return new String(password);
    }
}
