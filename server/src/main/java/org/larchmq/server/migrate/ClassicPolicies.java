package org.larchmq.server.migrate;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.Units;

/** Translates policy entries and the redelivery plugin. Classic applies one entry to a destination, and inherits nothing. */
@NullMarked
final class ClassicPolicies {
    private static final long DEFAULT_REDELIVERIES = 6;
    private static final long DEFAULT_DELAY_MILLIS = 1_000;
    private static final long DEFAULT_INACTIVE_MILLIS = 60_000;
    private static final double DEFAULT_MULTIPLIER = 5;
    private static final Map<String, String> DEFAULTS = Map.of(
            Policy.MAX_DELIVERIES,
            String.valueOf(DEFAULT_REDELIVERIES + 1),
            Policy.DELAYS,
            Units.duration(DEFAULT_DELAY_MILLIS),
            Policy.DEAD_LETTER_QUEUE,
            Product.CLASSIC.deadLetterQueue,
            Policy.EXPIRY_QUEUE,
            Product.CLASSIC.deadLetterQueue);

    private record EntryMap(List<ClassicEntry> entries, Optional<Item> fallback) {
        static EntryMap of(List<Item> maps, String list, String entry) {
            return new EntryMap(
                    maps.stream()
                            .flatMap(map -> map.take(list, entry).stream())
                            .flatMap(item -> ClassicEntry.of(item).stream())
                            .toList(),
                    maps.stream()
                            .flatMap(map -> map.take("defaultEntry", entry).stream())
                            .findFirst());
        }

        Optional<Item> best(Kind kind, NameSet names) {
            return ClassicEntry.best(entries, kind, names).or(() -> fallback);
        }
    }

    private final Item broker;
    private final EntryMap policies;
    private final EntryMap redeliveries;
    private final boolean purges;

    ClassicPolicies(Item broker) {
        this.broker = broker;
        policies = EntryMap.of(broker.take("destinationPolicy", "policyMap"), "policyEntries", "policyEntry");
        redeliveries = EntryMap.of(
                broker.take("plugins", "redeliveryPlugin", "redeliveryPolicyMap", "redeliveryPolicyMap"),
                "redeliveryPolicyEntries",
                "redeliveryPolicy");
        purges = number(broker, "@schedulePeriodForDestinationPurge", 0) > 0;
    }

    void translate(Plan plan) {
        List<ClassicEntry> entries = Stream.concat(policies.entries().stream(), redeliveries.entries().stream())
                .toList();
        for (ClassicEntry entry : entries) {
            if (entry.kind() == Kind.QUEUE && entry.text().startsWith("Consumer."))
                entry.element()
                        .require("@queue")
                        .unsupported(
                                "The consumer queues of a virtual topic have the settings of the topic. Write a rule for that.");
        }
        RuleBuilder.build(
                plan,
                broker,
                kind -> entries.stream()
                        .filter(entry -> entry.kind() == kind)
                        .map(ClassicEntry::names)
                        .toList(),
                this::policy);
        plan.remarks()
                .add(
                        "Classic redelivers in the client. Where no redelivery plugin applies, the settings have the client's default of"
                                + " 7 attempts, a second apart. Copy any RedeliveryPolicy of your applications into destinations.rules.");
        plan.remarks()
                .add(
                        "Classic discards failed and expired non-persistent messages by default. LarchMQ treats them like persistent ones.");
    }

    private Policy policy(Kind kind, NameSet names) {
        Policy policy = new Policy(DEFAULTS);
        redeliveries.best(kind, names).ifPresent(entry -> redelivery(entry, policy));
        policies.best(kind, names).ifPresent(entry -> {
            deadLetters(entry, kind, names, policy);
            entry.find("@allConsumersExclusiveByDefault").ifPresent(exclusive -> {
                if (kind == Kind.QUEUE) policy.set(Policy.EXCLUSIVE, exclusive.isTrue(), exclusive);
                else exclusive.unnecessary("It has no effect on topics.");
            });
            // Older releases misspell the attribute.
            long millis = number(
                    entry,
                    "@inactiveTimeoutBeforeGC",
                    number(entry, "@inactiveTimoutBeforeGC", DEFAULT_INACTIVE_MILLIS));
            entry.find("@gcInactiveDestinations").ifPresent(deletes -> {
                if (!deletes.isTrue()) deletes.translated();
                else if (purges) policy.set(Policy.DELETE_UNUSED, Units.duration(millis), deletes);
                else deletes.unnecessary("It has no effect without schedulePeriodForDestinationPurge.");
            });
        });
        return policy;
    }

    private static void redelivery(Item entry, Policy policy) {
        policy.setAttempts(
                number(entry, "@maximumRedeliveries", DEFAULT_REDELIVERIES) + 1,
                entry.find("@maximumRedeliveries").orElse(entry));
        long first = number(entry, "@initialRedeliveryDelay", DEFAULT_DELAY_MILLIS);
        long later = number(entry, "@redeliveryDelay", DEFAULT_DELAY_MILLIS);
        long max = number(entry, "@maximumRedeliveryDelay", -1);
        double factor = entry.find("@backOffMultiplier")
                .map(item -> item.translated().factor())
                .orElse(DEFAULT_MULTIPLIER);
        boolean grows = entry.take("@useExponentialBackOff").stream().anyMatch(Item::isTrue) && factor > 1;
        policy.setDelays(
                earlier -> {
                    if (earlier == 0) return first;
                    if (!grows) return later;
                    long delay = (long)
                            (first > 0 ? first * Math.pow(factor, earlier) : later * Math.pow(factor, earlier - 1));
                    return max >= 0 && delay > max ? Math.max(max, later) : delay;
                },
                entry);
    }

    private static void deadLetters(Item entry, Kind kind, NameSet names, Policy policy) {
        List<Item> shared = entry.take("deadLetterStrategy", "sharedDeadLetterStrategy");
        for (Item strategy : shared) {
            for (Item name : strategy.take("deadLetterQueue", "queue", "@physicalName"))
                policy.setQueue(Policy.DEAD_LETTER_QUEUE, name.value(), name);
        }
        List<Item> individual = entry.take("deadLetterStrategy", "individualDeadLetterStrategy");
        for (Item strategy : individual) {
            String standard = kind == Kind.QUEUE ? "ActiveMQ.DLQ.Queue." : "ActiveMQ.DLQ.Topic.";
            String prefix = strategy.find("@" + kind.word() + "Prefix")
                    .map(item -> item.translated().value())
                    .orElse(standard);
            String suffix = strategy.find("@" + kind.word() + "Suffix")
                    .map(item -> item.translated().value())
                    .orElse("");
            policy.setOwnQueue(Policy.DEAD_LETTER_QUEUE, prefix, names, suffix, strategy);
        }
        boolean keepsExpired = Stream.concat(shared.stream(), individual.stream())
                .flatMap(strategy -> strategy.take("@processExpired").stream())
                .allMatch(Item::isTrue);
        policy.values()
                .put(
                        Policy.EXPIRY_QUEUE,
                        keepsExpired ? policy.values().getOrDefault(Policy.DEAD_LETTER_QUEUE, "none") : "none");
    }

    private static long number(Item element, String attribute, long fallback) {
        return element.find(attribute).map(item -> item.translated().number()).orElse(fallback);
    }
}
