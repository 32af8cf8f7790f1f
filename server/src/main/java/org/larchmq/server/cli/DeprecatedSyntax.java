package org.larchmq.server.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Keeps scripts working that predate {@code --yes}. Only these exact forms are rewritten, each with a warning:
 *
 * <pre>
 * transactions --data DIR ACTION [BRANCH]                  option before the action
 * transactions commit|rollback|forget BRANCH --data DIR    without a terminal and without --yes
 * user remove NAME --data DIR                              the same
 * </pre>
 */
@NullMarked
final class DeprecatedSyntax implements IParameterPreprocessor {
    private static final String DATA = "--data";
    private static final List<String> OPTIONS_WITH_VALUE = List.of(DATA, "--config", "--set", "--host", "--port");
    private static final Pattern UNCONFIRMED = Pattern.compile(
            "transactions (commit|rollback|forget) -?\\d+:\\p{XDigit}*:\\p{XDigit}*|user remove [^-\\s]\\S*");

    @Override
    public boolean preprocess(
            Stack<String> stack, CommandSpec command, @Nullable ArgSpec argument, Map<String, Object> info) {
        List<String> words = new ArrayList<>();
        List<String> options = new ArrayList<>();
        boolean isValue = false;
        for (int i = stack.size() - 1; i >= 0; i--) {
            String each = stack.get(i);
            (isValue || OPTIONS_WITH_VALUE.contains(each.split("=", 2)[0]) ? options : words).add(each);
            isValue = !isValue && OPTIONS_WITH_VALUE.contains(each);
        }
        if (words.size() < 2 || options.stream().noneMatch(option -> option.startsWith(DATA))) return false;
        if (stack.peek().equals("transactions") && stack.get(stack.size() - 2).startsWith(DATA)) {
            printWarning(command, "--data before the action is deprecated; put it last");
            stack.clear();
            stack.addAll(words);
            stack.addAll(options);
            Collections.reverse(stack);
        }
        if (System.console() == null
                && UNCONFIRMED.matcher(String.join(" ", words)).matches()) {
            printWarning(command, "running this command in a script without --yes is deprecated");
            stack.add(0, "--yes");
        }
        return false;
    }

    static void printWarning(CommandSpec command, String text) {
        command.commandLine().getErr().println("larchmq: warning: " + text);
    }
}
