package org.larchmq.protocol.amqp;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.Wildcards;

/** Recognizes names that have a special meaning in other brokers. A destination with such a name would silently do something else. */
@NullMarked
final class ForeignAddresses {
    private static final String SUBSCRIBE =
            "receive from topic://TOPIC with a durable source and the capabilities 'shared' and 'global'";
    private static final String PREFIXES = "write queue://NAME or topic://NAME";

    private record Syntax(Pattern pattern, String problem) {
        Syntax(String pattern, String meaning, String remedy) {
            this(Pattern.compile(pattern), meaning + "; " + remedy);
        }
    }

    private static final List<Syntax> SYNTAXES = List.of(
            new Syntax("::", "is a fully qualified queue name", "use a plain queue name, or " + SUBSCRIBE),
            new Syntax("\\?[\\w.-]+=|;\\s*\\{", "has options", "remove them, since none is supported"),
            new Syntax(",", "is a composite destination", "use a link for each destination"),
            new Syntax("^Consumer\\..+\\.VirtualTopic\\.", "is the queue of a virtual topic", SUBSCRIBE),
            new Syntax("(?i)./(subscriptions|consumergroups)/.", "is the path of a subscription", SUBSCRIBE),
            new Syntax(
                    "(?i)/\\$deadletterqueue$|^ActiveMQ\\.DLQ$",
                    "is another broker's dead-letter queue",
                    "receive from DLQ"),
            new Syntax("^/(queues?|topic|exchanges?|amq/queue)/", "is another broker's path", PREFIXES),
            new Syntax("(?i)^(anycast|multicast|queue|topic|dsub)://", "has an unknown or second prefix", PREFIXES),
            new Syntax("^amq\\.(topic|direct|fanout|match|headers)(/|$)", "is an exchange", PREFIXES),
            new Syntax("/[#+*>](/|$)", "has a wildcard between slashes", "separate words with dots, as in prices.*"),
            new Syntax(
                    "^(temp-(queue|topic)://|/temp-queue/)",
                    "is another broker's temporary name",
                    "use a dynamic terminus"),
            new Syntax(
                    "(^|/)\\$management$|^(\\$cbs|/management|activemq\\.(management|notifications))$"
                            + "|^ActiveMQ\\.(Advisory|Statistics|Scheduler)\\.",
                    "is a management node",
                    "use the HTTP API"));

    private ForeignAddresses() {}

    /**
     * Says what a name means elsewhere and what to do, as the rest of a sentence; null for an ordinary name.
     *
     * @param maySubscribe whether the name can be the source of a subscription, where wildcards work
     */
    static @Nullable String problemOf(String name, boolean maySubscribe) {
        for (Syntax syntax : SYNTAXES) if (syntax.pattern.matcher(name).find()) return syntax.problem;
        List<String> words = Wildcards.words(name);
        List<String> leading = words.subList(0, words.size() - 1);
        boolean hasInnerTail = leading.contains(Wildcards.ZERO_OR_MORE) || leading.contains(Wildcards.ONE_OR_MORE);
        if (!maySubscribe && (hasInnerTail || Wildcards.isPattern(name)))
            return "has a wildcard, which works only for receiving from topics; name each destination";
        return hasInnerTail ? "has '#' or '>' before its last word; use '*' for each word there" : null;
    }
}
