package org.larchmq.peerbench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.larchmq.peerbench.load.Durability;
import org.larchmq.peerbench.load.Metric;
import org.larchmq.peerbench.load.Result;
import org.larchmq.peerbench.load.Workload;

class ReportTest {
    @Test
    void aBarHasTheMedianAndRangeOfItsOwnRounds() {
        Report report =
                new Report(List.of(sent("A", 900), sent("B", 7), sent("A", 100), sent("A", 400), sent("A", 200)));
        assertThat(Chart.figures(report)).hasLineCount(3).contains(",A,300.0,100.0,900.0\n", ",B,7.0,7.0,7.0\n");
        assertThat(report.markdown()).contains("| W1 sync | sent/s | 300 (100 to 900) | 7.00 |");
        assertThat(report.hasFailures()).isFalse();
    }

    @Test
    void aFailedRoundIsReported() {
        Result failed = new Result("A", Durability.SYNC, Workload.W1, Result.Status.FAILED, "lost", Map.of());
        Report report = new Report(List.of(sent("A", 100), failed));
        assertThat(report.hasFailures()).isTrue();
        assertThat(report.markdown()).contains("FAILED: A, W1 sync: lost");
    }

    private static Result sent(String target, double rate) {
        return new Result(target, Durability.SYNC, Workload.W1, Result.Status.MEASURED, "", Map.of(Metric.SENT, rate));
    }
}
