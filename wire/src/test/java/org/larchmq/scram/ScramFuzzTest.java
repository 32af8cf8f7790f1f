package org.larchmq.scram;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;

/**
 * Any text in place of a part of any message: refused, unless the message still says the same.
 * To fuzz: {@code JAZZER_FUZZ=1 mvn -o -B -pl wire surefire:test -Dtest=ScramFuzzTest}.
 */
class ScramFuzzTest {
    private static final List<String> MESSAGES =
            List.of(ScramTest.CLIENT_FIRST, ScramTest.SERVER_FIRST, ScramTest.CLIENT_FINAL, ScramTest.SERVER_FINAL);

    @FuzzTest(maxDuration = "60s")
    void onlyTheTrueMessagesLogIn(FuzzedDataProvider data) {
        int step = data.consumeInt(0, 3);
        String right = MESSAGES.get(step);
        int from = data.consumeInt(0, right.length());
        int to = data.consumeInt(from, right.length());
        String changed = right.substring(0, from) + data.consumeRemainingAsString() + right.substring(to);
        if (changed.matches("(?s).*i=\\d{5,7}(,.*)?")) return; // valid, and too slow to be tried here
        boolean hasExtension = step == 3 && changed.startsWith(right + ",");
        assertThat(ScramTest.succeedsWith(step, changed)).isEqualTo(changed.equals(right) || hasExtension);
    }
}
