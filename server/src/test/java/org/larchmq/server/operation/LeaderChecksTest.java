package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.Check;

class LeaderChecksTest {
    private static final Check READY = new Check(Check.Name.READY, Check.Status.OK, "The broker follows", "");

    private static List<String> verdicts(Supplier<Optional<Object>> leader) {
        return LeaderChecks.complete(List.of(READY), leader).stream()
                .map(check -> check.name() + " " + check.status())
                .toList();
    }

    private static Optional<Object> overview(String phase) {
        Map<String, Object> lag = Map.of("name", "lag", "status", "warning", "detail", "", "remedy", "");
        return Optional.of(Map.of("phase", phase, "checks", List.of(lag)));
    }

    @Test
    void aFollowerReportsTheWorseOfItsOwnDiskAndTheLeaders() {
        var disk = Map.of("name", "disk", "status", "warning", "detail", "leader", "remedy", "");
        Optional<Object> leader = Optional.of(Map.of("phase", "serving", "checks", List.of(disk)));

        for (Check.Status own : Check.Status.values()) {
            assertThat(LeaderChecks.complete(List.of(new Check(Check.Name.DISK, own, "follower", "")), () -> leader))
                    .filteredOn(check -> check.name() == Check.Name.DISK)
                    .extracting(Check::detail)
                    .containsExactly(own == Check.Status.OK ? "leader" : "follower");
        }
    }

    @Test
    void aFollowerHasTheChecksOfALeaderThatAnswers() {
        assertThat(verdicts(() -> overview("serving"))).containsExactly("READY OK", "LEADER OK", "LAG WARNING");
    }

    @Test
    void aReadyFollowerIsCriticalWhenItsLeaderTakesNoCallIsSilentOrLeadsNoMore() {
        List<Supplier<Optional<Object>>> leaders = List.of(Optional::empty, () -> overview("following"), () -> {
            throw AdminError.NO_ANSWER.because("it is silent", "wait");
        });
        for (var leader : leaders) assertThat(verdicts(leader)).containsExactly("READY OK", "LEADER CRITICAL");
    }

    @Test
    void theFailedCheckSaysWhatIsMissingAndHasARemedy() {
        Check failed = LeaderChecks.complete(List.of(), Optional::empty).get(0);
        assertThat(failed.detail()).contains("are not checked");
        assertThat(failed.remedy()).contains("larchmq cluster status");
    }
}
