package org.larchmq.broker.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.DestinationRules;

class RuleIndexTest {
    private static List<String> names(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        for (int i = 0; all.get(i).split("\\.", -1).length < 3; i++) {
            for (String word : words) all.add(all.get(i) + "." + word);
        }
        return all;
    }

    private static boolean matches(String pattern, String name) {
        String[] wanted = pattern.split("\\.", -1);
        String[] words = name.split("\\.", -1);
        for (int i = 0; i < Math.min(wanted.length, words.length); i++) {
            if (wanted[i].equals(">")) return true;
            if (!wanted[i].equals("*") && !wanted[i].equals(words[i])) return false;
        }
        return wanted.length == words.length;
    }

    /** The odd word would end a careless quotation in a regular expression. */
    @Test
    void everyShortNameGetsItsRulesMostExactFirst() {
        List<String> patterns = names("a", "\\E|(", "*", ">");
        patterns.removeIf(pattern -> pattern.contains(">."));
        Map<String, Map<String, String>> texts = new HashMap<>();
        patterns.forEach(pattern -> texts.put("queue://" + pattern, Map.of("paused", "true")));
        RuleIndex rules = new RuleIndex(DestinationRules.parse(texts));
        patterns.sort(Comparator.comparing(pattern -> pattern.replace('*', 'y').replace('>', 'z')));
        for (String name : names("a", "aa", "\\E|(", "")) {
            assertThat(rules.of(false, name))
                    .as(name)
                    .extracting(rule -> rule.pattern().name())
                    .isEqualTo(patterns.stream()
                            .filter(pattern -> matches(pattern, name))
                            .toList());
        }
    }
}
