package org.larchmq.server.migrate;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Formats the generated files. */
@NullMarked
final class OutputFiles {
    static final int MAX_ROUTES = 1_000;

    private OutputFiles() {}

    static String settings(Plan plan) {
        StringBuilder text = new StringBuilder(
                "# Written by `larchmq migrate`. Read report.txt, and copy users.yaml into the data directory.\n");
        append(text, "", plan.settings());
        if (!plan.rules().isEmpty()) text.append("destinations.rules:\n");
        plan.rules()
                .forEach(
                        (pattern, values) -> append(text.append("  " + Quoting.yaml(pattern) + ":\n"), "    ", values));
        return text.toString();
    }

    private static void append(StringBuilder text, String indent, Map<String, String> values) {
        values.forEach((name, value) -> text.append(indent + name + ": " + Quoting.yaml(value) + "\n"));
    }

    static String commands(Plan plan) {
        StringBuilder text = new StringBuilder("""
                #!/bin/sh
                # Creates the declared destinations and subscriptions on a running broker. It is safe to repeat.
                # Usage: sh destinations.sh --data DIR, or --context NAME
                set -e
                """);
        for (Kind kind : Kind.values()) {
            for (NameSet name : plan.destinations(kind))
                text.append("larchmq destination create \"$@\" " + Quoting.shell(kind.address(name)) + "\n");
        }
        for (Plan.Subscription each : plan.subscriptions())
            text.append("larchmq subscription create \"$@\" "
                    + (each.selector().isEmpty() ? "" : "--selector=" + Quoting.shell(each.selector()) + " ") + "-- "
                    + Quoting.shell(Kind.TOPIC.address(each.topic())) + " " + Quoting.shell(each.name()) + "\n");
        return text.toString();
    }

    static String bridge(Plan plan) {
        String login = plan.accounts().isUnsecured() ? "" : "  user: bridge\n  passwordFile: %s.pw\n";
        StringBuilder text = new StringBuilder(
                """
                # Written by `larchmq migrate`; see docs/migrate/bridge.md.
                # A route takes messages away from the old broker. Keep only those whose old consumers have stopped.
                remote:
                  classpath: %s-client/*
                  jndi: old.properties
                %slocal:
                  url: tcp://localhost:5680
                %sroutes:
                """.formatted(plan.product().id(), login.replace("%s", "old"), login.replace("%s", "new")));
        Set<NameSet> queues = plan.destinations(Kind.QUEUE);
        int routes = 0;
        for (NameSet queue : queues.isEmpty() ? Set.of(NameSet.of(plan.product().deadLetterQueue)) : queues)
            text.append((++routes > MAX_ROUTES ? "  # - in: " : "  - in: ") + Quoting.yaml(Kind.QUEUE.address(queue))
                    + "\n");
        for (NameSet topic : plan.destinations(Kind.TOPIC))
            text.append("  # - in: " + Quoting.yaml(Kind.TOPIC.address(topic)) + "\n");
        return text.toString();
    }

    static String jndi(Product product, String url) {
        return "java.naming.factory.initial=" + product.contextFactory + "\njava.naming.provider.url=" + url + "\n";
    }
}
