package org.larchmq.peerbench.load;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.peerbench.driver.Driver;

/** Runs a plan against a started broker. Arguments: the plan file and the results file. */
@NullMarked
public final class LoadMain {
    private LoadMain() {}

    public static void main(String[] arguments) throws IOException {
        LoadPlan plan = LoadPlan.read(Path.of(arguments[0]));
        for (Workload workload : plan.unrecorded()) run(plan, workload);
        for (Workload workload : plan.workloads()) run(plan, workload).appendTo(Path.of(arguments[1]));
        System.exit(0); // some clients leave non-daemon threads behind
    }

    private static Result run(LoadPlan plan, Workload workload) {
        try (WorkloadRun run = new WorkloadRun(plan, workload)) {
            return new Result(plan.target(), plan.durability(), workload, Result.Status.MEASURED, "", run.measure());
        } catch (Driver.UnsupportedStyleException e) {
            return new Result(
                    plan.target(), plan.durability(), workload, Result.Status.SKIPPED, "not supported", Map.of());
        } catch (Exception e) {
            e.printStackTrace();
            return new Result(plan.target(), plan.durability(), workload, Result.Status.FAILED, e.toString(), Map.of());
        }
    }
}
