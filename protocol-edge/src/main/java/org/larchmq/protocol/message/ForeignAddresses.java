package org.larchmq.protocol.message;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ActiveMqName;
import org.larchmq.message.NameSyntax;
import org.larchmq.message.SpellingHints;
import org.larchmq.message.Trail;

/** Recognizes names that have a special meaning in other brokers. A destination with such a name would silently do something else. */
@NullMarked
public final class ForeignAddresses {
    private static final int MAX_QUOTED_CHARS = 100;
    private static final String DEAD_LETTERS = "is another broker's dead-letter queue; receive from DLQ";

    private record Syntax(Pattern pattern, String problem) {
        Syntax(String pattern, String meaning, String remedy) {
            this(Pattern.compile(pattern), meaning + "; " + remedy);
        }
    }

    /** Those of ActiveMQ Classic and Artemis are in {@link ActiveMqName}. */
    private final List<Syntax> syntaxes;

    /** Takes the protocol's remedies: how to name a destination, subscribe durably, and create a temporary queue. */
    public ForeignAddresses(String prefixes, String subscribe, String temporary) {
        syntaxes = List.of(
                new Syntax(";\\s*\\{", "has options", "remove them, since none is supported"),
                new Syntax("(?i)./(subscriptions|consumergroups)/.", "is the path of a subscription", subscribe),
                new Syntax(Pattern.compile("(?i)/\\$deadletterqueue$"), DEAD_LETTERS),
                new Syntax("^/(queues?|topic|exchanges?|amq/queue)/", "is another broker's path", prefixes),
                new Syntax("^amq\\.(topic|direct|fanout|match|headers)(/|$)", "is an exchange", prefixes),
                new Syntax("^/temp-queue/", "is another broker's temporary name", temporary),
                new Syntax("(^|/)\\$management$|^(\\$cbs|/management)$", "is a management node", "use the HTTP API"));
    }

    /** Returns the error for a name that has a problem and does not exist. */
    public static String errorOf(String name, String problem) {
        return "'" + Trail.cut(name, MAX_QUOTED_CHARS) + "' " + problem
                + ". To use it as an ordinary name, run `larchmq destination create` first";
    }

    /**
     * Says what a name means elsewhere and what to do, as the rest of a sentence; null for an ordinary name.
     *
     * @param maySubscribe whether the name can be the source of a subscription, where wildcards work
     */
    public @Nullable String problemOf(String name, boolean maySubscribe, NameSyntax names) {
        for (Syntax syntax : syntaxes) if (syntax.pattern.matcher(name).find()) return syntax.problem;
        Optional<String> meant = name.contains("/") ? SpellingHints.patternOf(name) : Optional.empty();
        if (meant.isPresent())
            return "has a wildcard between slashes; separate words with dots, as in '"
                    + Trail.cut(meant.get(), MAX_QUOTED_CHARS) + "'";
        if (names == NameSyntax.ACTIVEMQ) return ActiveMqName.problemOf(name, maySubscribe);
        if (name.equalsIgnoreCase(ActiveMqName.DEAD_LETTER_QUEUE)) return DEAD_LETTERS;
        return ActiveMqName.certainProblemOf(name, maySubscribe); // the broker logs the others
    }
}
