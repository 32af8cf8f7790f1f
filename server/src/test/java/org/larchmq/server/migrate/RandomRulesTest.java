package org.larchmq.server.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.access.Permission;
import org.larchmq.message.DestinationKind;

/** Compares translations of random rules with a model of Artemis that decides one name at a time. */
class RandomRulesTest {
    private static final int SEEDS = Integer.getInteger("migrate.seeds", 40);
    private static final List<String> TYPES = List.of(
            "send",
            "consume",
            "browse",
            "createAddress",
            "deleteAddress",
            "createDurableQueue",
            "deleteDurableQueue",
            "createNonDurableQueue");
    private static final List<String> WORDS = List.of("a", "ab", "long", "other");

    @TempDir
    Path directory;

    @Test
    void permissionsNeverWidenAndDeclaredQueuesKeepTheirs() throws IOException {
        Migrated.writeLogins(directory, "", "app");
        int kept = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 7919L);
            String delimiter = seed % 4 == 0 ? "/" : ".";
            List<String> names = names(delimiter);
            Map<String, List<String>> settings = new LinkedHashMap<>();
            for (int i = 0; i < 6; i++) {
                String name = pick(random, names.subList(0, 20));
                String match = random.nextInt(6) == 0
                        ? name + "::" + pick(random, List.of(name, "queue"))
                        : match(random, delimiter, List.of("a", "ab", "long", "*", "*", i == 0 ? "a*" : "a"));
                settings.put(
                        match,
                        TYPES.stream().filter(type -> random.nextInt(5) > 0).toList());
            }
            List<String> declared =
                    names.stream().filter(name -> random.nextInt(20) == 0).toList();
            String xml = securityXml(delimiter, settings, declared);
            Migrated migrated = Migrated.ofText(directory, xml);
            for (String name : names) {
                List<String> best = best(settings.keySet(), name, delimiter);
                Set<String> allowed = new HashSet<>(best.isEmpty() ? List.of() : TYPES);
                best.forEach(match -> allowed.retainAll(settings.get(match)));
                String context = "seed " + seed + ", " + name + " in " + xml;
                assertNotWider(migrated, name, allowed, settings, context);
                if (!declared.contains(name)
                        || !allowed.contains("send")
                        || xml.contains("a*")
                        || delimiter.equals("/")) continue;
                assertThat(migrated.allows("app", Permission.SEND, DestinationKind.QUEUE, name))
                        .as(context)
                        .isTrue();
                kept++;
            }
        }
        assertThat(kept).isPositive();
    }

    private static void assertNotWider(
            Migrated migrated, String name, Set<String> onAddress, Map<String, List<String>> settings, String context) {
        for (DestinationKind kind : List.of(DestinationKind.QUEUE, DestinationKind.TOPIC)) {
            for (Permission permission : Permission.values()) {
                if (!migrated.allows("app", permission, kind, name)) continue;
                List<String> needed = switch (permission) {
                    case CONSUME ->
                        kind.isTopic()
                                ? List.of(
                                        "consume", "createDurableQueue", "deleteDurableQueue", "createNonDurableQueue")
                                : List.of("consume");
                    case CREATE ->
                        kind.isTopic() ? List.of("createAddress") : List.of("createAddress", "createDurableQueue");
                    case DELETE -> List.of("deleteAddress", "deleteDurableQueue");
                    default -> List.of(permission.toString());
                };
                for (String queue : kind.isTopic() ? List.of(name, "queue", "new") : List.of(name)) {
                    Collection<String> onQueue =
                            permission == Permission.SEND ? null : settings.get(name + "::" + queue);
                    if (!(onQueue == null ? onAddress : onQueue).containsAll(needed))
                        throw new AssertionError(permission + " on the " + kind + " is wider: " + context);
                }
            }
        }
    }

    private static String securityXml(String delimiter, Map<String, List<String>> settings, List<String> queues) {
        StringBuilder xml = new StringBuilder("<core><wildcard-addresses><delimiter>" + delimiter
                + "</delimiter></wildcard-addresses><security-settings>");
        settings.forEach((match, types) -> {
            xml.append("\n<security-setting match='" + match + "'>");
            types.forEach(type -> xml.append("<permission type='" + type + "' roles='app'/>"));
            xml.append("</security-setting>");
        });
        xml.append("</security-settings><addresses>");
        queues.forEach(name -> xml.append("<address name='" + name + "'><anycast/></address>"));
        return xml + "</addresses></core>";
    }

    @Test
    void everyNameGetsTheSettingOfItsBestMatch() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 7919L);
            Map<String, String> attempts = new LinkedHashMap<>();
            for (int i = 0; i < 6; i++)
                attempts.put(
                        match(random, ".", List.of("a", "ab", "long", "*", "*")),
                        String.valueOf(7 + random.nextInt(4)));
            StringBuilder xml = new StringBuilder("<core><address-settings>");
            attempts.forEach((match, value) -> xml.append(
                    "<address-setting match='%s'><max-delivery-attempts>%s</max-delivery-attempts></address-setting>"
                            .formatted(match, value)));
            Migrated migrated = Migrated.ofText(directory, xml + "</address-settings></core>");
            for (String name : names(".")) {
                List<String> expected = best(attempts.keySet(), name, ".").stream()
                        .map(attempts::get)
                        .toList();
                assertThat(migrated.queueSetting(name, Policy.MAX_DELIVERIES))
                        .as("seed %d, %s in %s", seed, name, attempts)
                        .isIn(expected.isEmpty() ? List.of("10") : expected);
            }
        }
    }

    /** Returns the best matches, of which there are several if they tie. */
    private static List<String> best(Set<String> matches, String name, String delimiter) {
        TreeMap<String, List<String>> byRank = matches.stream()
                .filter(match -> match.equals("#")
                        || name.replace(delimiter, "/")
                                .matches(match.replace(delimiter, "/")
                                        .replace("*", "[^/]+")
                                        .replace("/#", "(/.+)?")))
                .collect(Collectors.groupingBy(
                        match -> rank(match.replace(delimiter, "/")), TreeMap::new, Collectors.toList()));
        return byRank.isEmpty() ? List.of() : byRank.firstEntry().getValue();
    }

    private static String rank(String match) {
        if (match.contains("#")) return "c" + (999 - match.length());
        if (!match.contains("*")) return "a";
        return "b"
                + Stream.of(match.split("/"))
                        .map(word -> word.equals("*") ? "1" : "0")
                        .collect(Collectors.joining()) + (100 + match.length());
    }

    private static String match(Random random, String delimiter, List<String> choices) {
        List<String> words = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) words.add(pick(random, choices));
        if (words.isEmpty() || random.nextBoolean()) words.add("#");
        return String.join(delimiter, words);
    }

    /** All names of up to three words, and one longer name below each. */
    private static List<String> names(String delimiter) {
        List<String> names = new ArrayList<>(WORDS);
        for (int i = 0; i < 20; i++) for (String word : WORDS) names.add(names.get(i) + delimiter + word);
        for (int i = 20; i < 84; i++) names.add(names.get(i) + delimiter + "other");
        return names;
    }

    private static String pick(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
