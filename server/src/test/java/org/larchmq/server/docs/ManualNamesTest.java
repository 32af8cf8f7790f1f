package org.larchmq.server.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.server.cli.LarchCommand;
import org.larchmq.server.config.SettingKey;
import org.larchmq.server.config.SettingKeys;
import picocli.CommandLine;

/** The commands, flags and settings that pages and messages tell users to use must exist. */
class ManualNamesTest {
    private static final CommandLine CLI = LarchCommand.commandLine();
    private static final Set<String> SETTINGS = Stream.concat(
                    SettingKeys.all().stream().map(SettingKey::name),
                    DestinationSettings.all().stream().map(DestinationSetting::name))
            .collect(Collectors.toSet());

    /** Valid names in a section of the settings that are not in the two tables. */
    private static final Set<String> OTHER_NAMES = Set.of(
            "amqp.saslMechanisms", // of Qpid JMS
            "destinations.rules",
            "destinations.sh",
            "redelivery.delay",
            "redelivery.delayMultiplier",
            "redelivery.maxDelay",
            "retention.ms", // of Kafka
            "stomp.py", // a client library
            "tls.crt");

    private static final String SECTIONS =
            SETTINGS.stream().map(name -> name.split("\\.")[0]).distinct().collect(Collectors.joining("|"));
    private static final Pattern SETTING =
            Pattern.compile("(?<![\\w./$-])(?:" + SECTIONS + ")\\.(?!md\\b)[a-z]\\w*+(?![(/-]|\\.\\w)");

    /** A command ends with its code span, line or clause. */
    private static final Pattern COMMAND =
            Pattern.compile("(?:(?<![\\w./:=-])|(?<=\\./))larchmq ((?:(?![,.:;] |' [a-z]|larchmq )[^`|\n])+)");

    private static final Pattern OTHER_TOOL = Pattern.compile("\\b(helm|docker|systemctl|useradd|sudo -u) .*");
    private static final Pattern JAVA_TOKEN =
            Pattern.compile("(?s)//[^\n]*|/\\*.*?\\*/|'\\\\?.'|\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"");

    @Test
    void pagesNameOnlyExistingCommandsAndSettings() {
        assertThat(unknownIn(Checkout.pages(), page -> OTHER_TOOL.matcher(page).replaceAll("")))
                .isEmpty();
    }

    @Test
    void messagesNameOnlyExistingCommandsAndSettings() {
        assertThat(unknownIn(Checkout.mainSources(), ManualNamesTest::sentences))
                .isEmpty();
    }

    @Test
    void unknownCommandsFlagsAndSettingsAreDetected() {
        String source = """
                fail("Run larchmq cluster " + "heal, or `larchmq stop --data " + path + " --hard`.");
                fail("Raise store.bogus or store.reserved. Then run larchmq verify --data DIR"); // larchmq comment
                """;
        assertThat(unknown(sentences(source)))
                .containsExactly("larchmq cluster heal", "larchmq stop --hard", "store.bogus");
    }

    private static List<String> unknownIn(List<Path> files, UnaryOperator<String> extractText) {
        assertThat(files).isNotEmpty();
        return files.stream()
                .flatMap(file -> unknown(extractText.apply(Checkout.read(file))).stream()
                        .map(name -> Checkout.name(file) + ": " + name))
                .toList();
    }

    private static List<String> unknown(String text) {
        List<String> unknown = new ArrayList<>();
        COMMAND.matcher(text).results().forEach(match -> checkCommand(match.group(1), unknown));
        SETTING.matcher(text)
                .results()
                .map(MatchResult::group)
                .filter(name -> !SETTINGS.contains(name) && !OTHER_NAMES.contains(name))
                .filter(name -> SETTINGS.stream().noneMatch(setting -> setting.startsWith(name + "."))) // a subsection
                .forEach(unknown::add);
        return unknown;
    }

    private static void checkCommand(String arguments, List<String> unknown) {
        CommandLine command = CLI;
        for (String word : arguments.split("[\\s=\\[\\]()'\\\\.,]+")) {
            String qualified = command.getCommandSpec().qualifiedName() + " " + word;
            if (word.matches("--[a-z-]+")) {
                if (command.getCommandSpec().findOption(word) == null) unknown.add(qualified);
            } else if (command.getSubcommands().containsKey(word)) {
                command = command.getSubcommands().get(word);
            } else if (!command.getSubcommands().isEmpty()) {
                if (word.matches("[a-z][a-z-]*")) unknown.add(qualified); // anything else is a placeholder
                return;
            }
        }
    }

    /** The string literals of several words, one per line, with simple concatenations joined. */
    private static String sentences(String source) {
        String joined = source.replaceAll("(?<![\\\\\"])\"\\s+\\+\\s+\"(?!\")", "")
                .replaceAll("(?<![\\\\\"])\"\\s+\\+\\s+[\\w.()]+\\s+\\+\\s+\"(?!\")", "VALUE");
        return JAVA_TOKEN
                .matcher(joined)
                .results()
                .map(MatchResult::group)
                .filter(token -> token.startsWith("\"") && token.contains(" "))
                .map(literal -> literal.replace("\"", "").replace("\\n", "\n"))
                .collect(Collectors.joining("\n"));
    }
}
