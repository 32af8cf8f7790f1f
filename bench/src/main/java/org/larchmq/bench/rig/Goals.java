package org.larchmq.bench.rig;

import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Option;

/** Compares figures with targets. Times and rates depend on the machine, so only a bound on memory, disk or loss fails a rig. */
final class Goals {
    @Option(
            names = "--no-limits",
            description =
                    "also tolerate exceeded bounds on peak memory, peak disk use and the loss window of async flush")
    private boolean areOff;

    /** A figure beside its goal. */
    record Goal(boolean isMet, String text) {
        static Goal of(boolean isMet, String format, Object... values) {
            return new Goal(isMet, String.format(Locale.ROOT, format, values));
        }
    }

    /** Prints a time or rate beside its target. */
    void judge(Rig rig, Goal goal) {
        rig.say("goal %s: %s", goal.isMet() ? "met" : "missed", goal.text());
    }

    /** Like {@link #judge}, but a miss fails the rig. */
    void enforce(Rig rig, Goal bound) {
        if (bound.isMet() || areOff) judge(rig, bound);
        else rig.failed("bound exceeded: %s", bound.text());
    }

    /** The goal for the start of a broker that was killed with millions of waiting messages. */
    static Goal readyAfterKill(BrokerProcess broker) {
        return Goal.of(
                broker.secondsToReady() <= 10, "ready %.1f s after kill -9 (at most 10)", broker.secondsToReady());
    }

    /** The goal for the steps of the broker's loop. Pings only approximate them: they also wait for the rig and for a processor. */
    static Goal shortPauses(String when, Histogram pingMicros) {
        return Goal.of(
                pingMicros.getTotalCount() > 0 && pingMicros.getMaxValue() <= 10_000,
                "%s the longest ping took %.1f ms (at most 10), and 99 %% took %.1f ms",
                when,
                pingMicros.getMaxValue() / 1e3,
                pingMicros.getValueAtPercentile(99) / 1e3);
    }

    /**
     * The goal for the median of ratios, each from two neighbouring turns. The text gives its 95 % interval: the true median lies
     * within √n ranks of the measured one.
     *
     * @param what such as "keys, compared with none"
     */
    static Goal ratio(String what, List<Double> ratios, double least) {
        List<Double> sorted = ratios.stream().sorted().toList();
        int outside = (int) Math.max(0, (sorted.size() - 1) / 2.0 - Math.sqrt(sorted.size()));
        double low = sorted.get(outside);
        double high = sorted.get(sorted.size() - 1 - outside);
        double median = median(sorted);
        String text = "%s: %.3f (%.3f to %.3f); at least %.2f";
        if (low < least && least <= high) text += ", which is within the noise";
        return Goal.of(median >= least, text, what, median, low, high, least);
    }

    /** Returns the upper one of two in the middle. */
    static <T extends Comparable<T>> T median(List<T> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
