package org.larchmq.bench.rig;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs processes that stand for another machine beside the broker, so that only what the broker does for them counts. They
 * get what everybody else leaves of one processor: Linux' idle class gives way to any other thread that wants to run, and a
 * virtual machine whose processors are all busy without a pause loses them to its host for milliseconds at a time.
 */
final class OtherMachine {
    private static final List<String> IDLE_CLASS = List.of("chrt", "-i", "0");
    private static final List<String> LOWEST_PRIORITY = List.of("nice", "-n", "19");

    private OtherMachine() {}

    /** What the processes are begun with. */
    static List<String> prefix() {
        List<String> prefix = new ArrayList<>(isThere("chrt") ? IDLE_CLASS : LOWEST_PRIORITY);
        int processors = Runtime.getRuntime().availableProcessors();
        if (processors > 1 && isThere("taskset"))
            prefix.addAll(List.of("taskset", "--cpu-list", Integer.toString(processors - 1)));
        return prefix;
    }

    /** Returns the command that runs a hidden subcommand of the rigs in such a process. */
    static List<String> java(String... arguments) {
        List<String> command = prefix();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx1g", "-cp", System.getProperty("java.class.path"), "org.larchmq.bench.Rigs"));
        command.addAll(List.of(arguments));
        return command;
    }

    private static boolean isThere(String program) {
        for (String directory : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)) {
            if (Files.isExecutable(Path.of(directory, program))) return true;
        }
        return false;
    }
}
