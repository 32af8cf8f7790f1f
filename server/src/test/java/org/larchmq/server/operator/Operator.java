package org.larchmq.server.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.larchmq.server.cli.ExitCodes;
import org.larchmq.server.json.Json;

/** Runs commands, and the remedies that they print. It knows no remedy of its own. */
final class Operator {
    /** Quoted, with quoted arguments inside, or after a colon. */
    private static final Pattern COMMAND = Pattern.compile("(?:'|: )larchmq((?: (?:'[^' ]+'|[\\w-][\\w,:-]*))+)");

    /** Leaves out purging, which must never be the only way out, and the commands that concern a broker's process. */
    private static final Pattern PERMITTED = Pattern.compile("shard|placement|move|transactions");

    private static final Pattern OPTION = Pattern.compile("add (--[a-z-]+)");
    private static final Pattern RULE = Pattern.compile("app\\.(?:>|[a-z]+)|(?<=[' ])>");
    private static final Pattern WAITS = Pattern.compile("shard drain|placement (un)?set");

    private final Hosts hosts;
    private final Consumer<String> log;

    Operator(Hosts hosts, Consumer<String> log) {
        this.hosts = hosts;
        this.log = log;
    }

    Ran run(String command) {
        return run(Hosts.MAIN, command);
    }

    /** Confirms if it is asked to, and leaves a long change running, as Ctrl-C does. */
    Ran run(String shard, String command) {
        boolean waits = WAITS.matcher(command).lookingAt() && !command.contains("--no-wait");
        Ran ran = execute(shard, waits ? command + " --no-wait" : command);
        if (ran.err().contains("add --yes")) ran = execute(shard, command + " --yes");
        log.accept(shard + "$ " + command + " -> " + ran.exitCode() + " " + text(ran));
        return ran;
    }

    private Ran execute(String shard, String command) {
        return execute(hosts.disk(shard), command);
    }

    static Ran execute(Path data, String command) {
        List<String> words = new ArrayList<>(List.of(command.replace("'", "").split(" ")));
        words.addAll(List.of("--data", data.toString()));
        return AdministeredBroker.run(words.toArray(String[]::new));
    }

    /** Empty if main does not answer. */
    Optional<List<Map<String, Object>>> list(String command) {
        Ran ran = execute(Hosts.MAIN, command + " -o json");
        return ran.out().isBlank() ? Optional.empty() : Optional.of(items(ran));
    }

    static List<Map<String, Object>> items(Ran ran) {
        return Json.objects(Json.readObject(ran.out().getBytes(UTF_8)).get("items"));
    }

    /** What the failing health checks of a broker print; empty if all pass. */
    static List<String> check(Path data) {
        Ran ran = execute(data, "check -o json");
        if (ran.out().isBlank()) return List.of(text(ran));
        return items(ran).stream()
                .filter(check -> !"ok".equals(check.get("status")))
                .map(check -> check.get("detail") + ". " + check.get("remedy"))
                .toList();
    }

    static String text(Ran ran) {
        return (ran.out() + ran.err()).strip().replaceAll("\\s+", " ");
    }

    /** Runs the commands in a text, and those that they print in turn. */
    void follow(String text) {
        follow(text, new HashSet<>());
    }

    static List<String> commandsIn(String text) {
        return COMMAND.matcher(text)
                .results()
                .map(found -> found.group(1).strip())
                .toList();
    }

    private void follow(String text, Set<String> tried) {
        for (String command : commandsIn(text)) {
            if (PERMITTED.matcher(command).lookingAt() && !abandonsIntactShard(command) && tried.add(command))
                attempt(command, text, tried);
        }
    }

    /** That remedy is printed for a shard that is lost for good. */
    private boolean abandonsIntactShard(String command) {
        return Hosts.NAMES.stream()
                .anyMatch(shard -> hosts.hasDisk(shard) && command.equals("shard remove " + shard + " --force"));
    }

    private void attempt(String command, String context, Set<String> tried) {
        Ran ran = run(command);
        var rule = RULE.matcher(context);
        if (ran.exitCode() == ExitCodes.USAGE && command.startsWith("placement") && rule.find())
            ran = run(command + " " + rule.group());
        var option = OPTION.matcher(ran.err());
        if (option.find()) ran = run(command + " " + option.group(1));
        follow(text(ran), tried);
    }
}
