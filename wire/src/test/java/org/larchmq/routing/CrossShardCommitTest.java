package org.larchmq.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.message.CrossShardId.Part;
import org.larchmq.message.CrossShardId.Participant;
import org.larchmq.routing.CrossShardCommit.Step;

class CrossShardCommitTest {
    private static CrossShardCommit<String> commit(String... withSends) {
        return new CrossShardCommit<>(
                new UUID(0, 0), List.of("a", "b", "c"), name -> name, Set.of(withSends)::contains);
    }

    @Test
    void theFirstShardWithSendsCoordinates() {
        assertThat(commit("c", "b").id().coordinator()).isEqualTo("b");
        assertThat(commit().id().coordinator()).isEqualTo("a");
    }

    @ParameterizedTest
    @CsvSource({
        "BEGIN, BEGIN:b FAILED:abc",
        "PREPARE, BEGIN:b PREPARE:ac FAILED:abc",
        "DECIDE, BEGIN:b PREPARE:ac DECIDE:b FAILED:abc",
        "COMMIT_SENDS, BEGIN:b PREPARE:ac DECIDE:b COMMIT_SENDS:c COMMITTED:",
        "COMMIT_RECEIVES, BEGIN:b PREPARE:ac DECIDE:b COMMIT_SENDS:c COMMIT_RECEIVES:ab COMMITTED:",
        ", BEGIN:b PREPARE:ac DECIDE:b COMMIT_SENDS:c COMMIT_RECEIVES:ab COMMITTED:"
    })
    void receivesCommitOnlyAfterTheDecisionAndAllSends(Step failing, String expected) {
        CrossShardCommit<String> commit = commit("b", "c");
        StringJoiner steps = new StringJoiner(" ");
        while (true) {
            Step step = commit.step();
            steps.add(step + ":" + String.join("", commit.targets()));
            if (step == Step.COMMITTED || step == Step.FAILED) break;
            if (step == Step.PREPARE) {
                commit.prepared("a", Set.of(Part.RECEIVES));
                commit.prepared("c", Set.of(Part.SENDS));
            } else if (step == Step.DECIDE) {
                assertThat(commit.participants())
                        .containsExactly(new Participant("a", Part.RECEIVES), new Participant("c", Part.SENDS));
                commit.prepared("b", Set.of(Part.RECEIVES));
            }
            commit.advance(step != failing);
        }
        assertThat(steps).hasToString(expected);
    }
}
