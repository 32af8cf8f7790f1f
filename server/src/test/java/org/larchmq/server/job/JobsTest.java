package org.larchmq.server.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.bulk.MessageChanges.Step;
import org.larchmq.server.job.JobView.State;
import org.larchmq.server.monitor.AdminError;

class JobsTest {
    private static final long PATIENCE_MILLIS = 60_000;

    @TempDir
    private Path data;

    private static long start(Jobs jobs, int perSecond, Jobs.Steps steps) {
        return jobs.start(new Jobs.Plan("move", 1_000, perSecond, "first", steps), "ann", ended -> {})
                .id();
    }

    private static JobView run(Jobs jobs, Jobs.Steps steps) {
        return jobs.await(start(jobs, 1_000_000, steps), PATIENCE_MILLIS);
    }

    @Test
    void afterADeathInAStepTheRecordSaysWhatIsDoneAndWhatIsInDoubt() {
        List<JobView> afterDeath = new ArrayList<>();
        JobView ended = run(new Jobs(data), (from, most) -> {
            afterDeath.add(new Jobs(data).find(1));
            return new Step(from.equals("first") ? "second" : "", 70, 1, 0, "");
        });
        assertThat(afterDeath.get(1))
                .extracting("state", "done", "inDoubt")
                .containsExactly(State.INTERRUPTED, 70L, 100L);
        assertThat(ended)
                .isEqualTo(new Jobs(data).find(1))
                .extracting("state", "done", "held", "inDoubt")
                .containsExactly(State.DONE, 140L, 2L, 0L);
    }

    @Test
    void anInterruptedJobSaysWhatToDo() {
        JobView job = run(new Jobs(data), (from, most) -> {
            throw AdminError.NOT_READY.because("another broker leads", "try again in a moment");
        });
        assertThat(job.state()).isEqualTo(State.INTERRUPTED);
        assertThat(job.problem()).contains("Remedy: check the queues, and start it again");
    }

    /** The steps of 'schedule cancel' ask for the shard each time, and a follower has none. */
    @Test
    void aJobWhoseBrokerLeadsNoLongerIsInterrupted() {
        JobView job = run(new Jobs(data), (from, most) -> {
            throw AdminError.NOT_LEADER.because("this needs the leader of the cluster", "try again");
        });
        assertThat(job.state()).isEqualTo(State.INTERRUPTED);
    }

    @Test
    void aRefusedStepEndsTheJobWithItsReason() {
        JobView job = run(new Jobs(data), (from, most) -> {
            if (from.equals("first")) return new Step("second", 5, 0, 0, "");
            throw AdminError.NOT_FOUND.because("the queue is gone", "create it");
        });
        assertThat(job)
                .extracting("state", "done", "inDoubt", "problem")
                .containsExactly(State.FAILED, 5L, 0L, "the queue is gone. Remedy: create it");
    }

    @Test
    void jobsThatWaitForTheirRateAreBoundedAndCanBeCancelled() {
        try (Jobs jobs = new Jobs(data)) {
            Jobs.Steps anHourEach = (from, most) -> new Step("more", 3_600, 0, 0, "");
            for (int i = 0; i < Jobs.MOST_RUNNING; i++)
                jobs.start(new Jobs.Plan("move", 1_000, 1, "first", anHourEach), "user" + i, ended -> {});
            assertThatThrownBy(() -> start(jobs, 1, anHourEach)).hasMessageContaining("already running");
            jobs.cancel(1);
            assertThat(jobs.await(1, PATIENCE_MILLIS))
                    .extracting("state", "done")
                    .containsExactly(State.CANCELLED, 3_600L);
            for (int i = 0; i < Jobs.MOST_KEPT; i++) run(jobs, (from, most) -> new Step("", 1, 0, 0, ""));
            assertThat(jobs.find(2).state()).isEqualTo(State.RUNNING);
            assertThat(data.resolve("jobs").toFile().list()).hasSize(Jobs.MOST_KEPT);
        }
    }

    @Test
    void neitherADamagedRecordNorAnUnwritableOneStopsJobs() throws IOException {
        Files.writeString(Files.createDirectory(data.resolve("jobs")).resolve("7.json"), "{\"id\":");
        Jobs jobs = new Jobs(data);
        Files.createDirectory(data.resolve("jobs/1.json"));
        assertThat(run(jobs, (from, most) -> new Step("", 1, 0, 0, "")).state()).isEqualTo(State.DONE);
    }

    @Test
    void theJobsOfOneUserDoNotPushOutTheRecordOfAnother() {
        Jobs jobs = new Jobs(data);
        JobView interrupted = run(jobs, (from, most) -> {
            throw AdminError.NOT_READY.because("the broker is stopping", "try again");
        });
        Jobs.Plan nothing = new Jobs.Plan("delete", 1, 1, "first", (from, most) -> new Step("", 0, 1, 0, ""));
        for (int i = 0; i < Jobs.MOST_KEPT; i++)
            jobs.await(jobs.start(nothing, "eve", ended -> {}).id(), PATIENCE_MILLIS);
        assertThat(new Jobs(data).all())
                .hasSize(Jobs.MOST_KEPT)
                .contains(interrupted)
                .noneMatch(job -> job.id() == 2);
    }

    @Test
    void oneUserCannotTakeAllPlaces() {
        try (Jobs jobs = new Jobs(data)) {
            Jobs.Plan anHourEach =
                    new Jobs.Plan("move", 1, 1, "first", (from, most) -> new Step("more", 3_600, 0, 0, ""));
            assertThatThrownBy(() -> {
                        for (int i = 0; i < Jobs.MOST_RUNNING; i++) jobs.start(anHourEach, "eve", ended -> {});
                    })
                    .hasMessageContaining("user 'eve' already has 4 jobs running");
            jobs.start(anHourEach, "ann", ended -> {});
        }
    }
}
