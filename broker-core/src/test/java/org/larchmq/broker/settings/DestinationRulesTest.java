package org.larchmq.broker.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DestinationRulesTest {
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
        DestinationRules rules = DestinationRules.parse(texts);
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

    @Test
    void derivingRulesLeavesTheOriginalUnchanged() {
        DestinationRules original = DestinationRules.NONE.with("queue://a", DestinationSettings.PAUSED, "true");
        original.with("queue://a", DestinationSettings.PAUSED, "false");
        assertThat(original).isEqualTo(DestinationRules.parse(Map.of("queue://a", Map.of("paused", "true"))));
        assertThat(DestinationRules.NONE.values()).isEmpty();
    }

    /** In the log an empty value takes a setting back. */
    @Test
    void noSettingAcceptsAnEmptyValue() {
        for (DestinationSetting<?> setting : DestinationSettings.all()) {
            assertThatIllegalArgumentException().isThrownBy(() -> DestinationRules.NONE.with("queue://a", setting, ""));
        }
    }

    @ParameterizedTest
    @CsvSource({"limit.bytes, 0", "limit.bytes, 17179869185GiB", "limit.age, 0s", "limit.age, 213503982335d"})
    void aLimitThatIsZeroOrOverflowsIsRefused(String setting, String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DestinationRules.parse(Map.of("topic://a", Map.of(setting, value))))
                .withMessageStartingWith(setting);
    }
}
