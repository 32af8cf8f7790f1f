package org.larchmq.broker.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.routing.Routes;

class TargetPlacementTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            orders | there, run: larchmq placement set 'orders' --shards main --move
            it's   | there, run: larchmq placement set 'it'\\''s' --shards main --move
            -dash  | there, run: larchmq placement set --shards main --move -- '-dash'
            a*b    | all else that matches '>' and is on a former owner, run: larchmq placement set '>' --shards main --move
            a/#    | all else that matches '>' and is on a former owner, run: larchmq placement set '>' --shards main --move
            """)
    void aRemedyConcernsOnlyTheOriginOrSaysWhatElseItMoves(String origin, String remedy) {
        assertThat(TargetPlacement.moveUnder(Routes.SINGLE.ruleFor(origin), origin))
                .endsWith(remedy);
    }
}
