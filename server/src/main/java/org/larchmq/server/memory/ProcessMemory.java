package org.larchmq.server.memory;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the JVM's sizes against the memory limit that {@code bin/larchmq} has found, which is also where that limit is divided.
 *
 * @param limitMib 0 if the process has no limit
 * @param isHeapAutomatic false if the user has chosen the heap size
 */
@NullMarked
public record ProcessMemory(long limitMib, boolean isHeapAutomatic, long heapMib, long directMib) {
    private static final long MINIMUM_MIB = 384;

    /** Classes, compiled code and threads of the broker, and the JVM of one command. */
    private static final long OVERHEAD_MIB = 200;

    public static ProcessMemory current(long directBytes) {
        return new ProcessMemory(
                Long.getLong("larchmq.memoryLimitMib", 0),
                Boolean.getBoolean("larchmq.automaticHeap"),
                Runtime.getRuntime().maxMemory() >> 20,
                directBytes >> 20);
    }

    /** Says why the broker must not start. */
    public Optional<String> refusal() {
        if (limitMib == 0 || limitMib >= MINIMUM_MIB || !isHeapAutomatic) return Optional.empty();
        return Optional.of(
                "the memory limit is " + limitMib + " MiB, and a broker needs at least " + MINIMUM_MIB
                        + " MiB. Remedy: raise the limit of the container or service. To risk being killed instead, set -Xmx in LARCHMQ_JAVA_OPTS");
    }

    /** Says why sizes that the user has chosen can get the broker killed. */
    public Optional<String> warning() {
        if (limitMib == 0 || heapMib + directMib + OVERHEAD_MIB <= limitMib) return Optional.empty();
        return Optional.of("The heap (" + heapMib + " MiB), direct memory (" + directMib
                + " MiB), the JVM and one command (" + OVERHEAD_MIB
                + " MiB) exceed the memory limit of " + limitMib
                + " MiB, so the kernel may kill the broker. Remedy: raise the limit, or"
                + " remove the memory options from LARCHMQ_JAVA_OPTS");
    }
}
