package org.larchmq.peerbench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.larchmq.peerbench.load.Durability;
import org.larchmq.peerbench.load.LoadMain;
import org.larchmq.peerbench.load.LoadPlan;
import org.larchmq.peerbench.load.Result;
import org.larchmq.peerbench.load.Workload;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line. Targets take turns within each round, so that drift of the machine affects them alike. */
@NullMarked
@Command(
        name = "bench/peerbench/run",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Run the same workloads against several brokers.")
public final class PeerBench implements Callable<Integer> {
    private static final Path CHECKOUT =
            Path.of(System.getProperty("peerbench.checkout", ".")).toAbsolutePath();
    private static final Path HOME = CHECKOUT.resolve("bench/peerbench");
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @Option(names = "--targets", split = ",", description = "Brokers to run; default: those of the charts.")
    private List<String> targets = List.of();

    @Option(names = "--workloads", split = ",", description = "${COMPLETION-CANDIDATES}; default: those of the charts.")
    private List<Workload> workloads = List.of();

    @Option(names = "--durability", split = ",", description = "Confirm after fsync (sync) or before it (async).")
    private List<Durability> durabilities = List.of(Durability.values());

    @Option(names = "--rounds", description = "Starts of each broker per durability.")
    private int rounds = 3;

    @Option(names = "--warm-up", description = "Seconds before each measurement; 0 also skips the unrecorded pass.")
    private double warmUpSeconds = 4;

    @Option(names = "--measure", description = "Seconds of each measurement.")
    private double measureSeconds = 5;

    @Option(names = "--backlog", description = "Messages of W6.")
    private int backlog = 500_000;

    @Option(names = "--heap", description = "Heap of each broker and of the load JVM.")
    private String heap = "1g";

    @Option(names = "--home", description = "The LarchMQ distribution to measure.")
    private Path distribution = CHECKOUT.resolve("server/target/larchmq");

    @Option(names = "--work", description = "Directory for data, logs and results; must be on a disk.")
    private Path work = Path.of("/var/tmp/peerbench");

    @Option(names = "--charts", description = "Replace the figures and charts of the manual with the results.")
    private boolean redrawCharts;

    private final MavenResolver resolver = new MavenResolver(HOME.resolve("target/resolved"));

    public static void main(String[] arguments) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Processes.killDescendants(ProcessHandle.current())));
        System.exit(new CommandLine(new PeerBench())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    if (!(failure instanceof IllegalArgumentException)) throw failure;
                    command.getErr().println("peerbench: " + failure.getMessage());
                    return CommandLine.ExitCode.USAGE;
                })
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        validate();
        Path output = Files.createTempDirectory(Files.createDirectories(work.toAbsolutePath()), "run-");
        Path resultsFile = Files.createFile(output.resolve("results.jsonl"));
        boolean completed = true;
        for (int round = 1; round <= rounds; round++) {
            for (Durability durability : durabilities) {
                for (String name : targets.isEmpty() ? Chart.of(durability).targets() : targets) {
                    Path directory = output.resolve(name + "-" + durability + "-" + round);
                    completed &= measure(name, durability, directory, resultsFile);
                }
            }
        }
        Report report = new Report(Result.readAll(resultsFile));
        Files.writeString(output.resolve("report.md"), report.markdown());
        System.out.println(report.markdown() + "\nResults and logs: " + output);
        if (!completed || report.hasFailures()) return 1;
        if (redrawCharts) redraw(report, output.resolve("charts.log"));
        return 0;
    }

    private void validate() {
        if (rounds < 1 || measureSeconds <= 0 || warmUpSeconds < 0 || backlog < 2) {
            throw new IllegalArgumentException(
                    "Expected --rounds >= 1, --measure > 0, --warm-up >= 0, --backlog >= 2.");
        }
        boolean complete =
                targets.isEmpty() && workloads.isEmpty() && durabilities.containsAll(List.of(Durability.values()));
        if (redrawCharts && !complete) {
            throw new IllegalArgumentException(
                    "--charts needs a full run: omit --targets, --workloads and --durability.");
        }
        for (String name : targets) {
            Path file = HOME.resolve("targets/" + name + ".properties");
            if (!Files.exists(file)) throw new IllegalArgumentException("Unknown target: there is no " + file);
        }
    }

    /** Returns false if the broker or the load JVM failed; the other targets still run. */
    private boolean measure(String name, Durability durability, Path directory, Path resultsFile)
            throws InterruptedException {
        System.out.println("Running " + directory.getFileName());
        Map<String, String> variables = Map.of(
                "work",
                directory.resolve("broker").toString(),
                "java",
                JAVA,
                "heap",
                heap,
                "larchmq.home",
                distribution.toAbsolutePath().toString());
        try {
            Target target = Target.load(HOME.resolve("targets"), name, durability, variables, resolver);
            try (BrokerProcesses broker = new BrokerProcesses(target, directory.resolve("broker.log"))) {
                broker.start();
                LoadPlan plan = new LoadPlan(
                        target.get("label"),
                        durability,
                        target.settings(),
                        broker.pids(),
                        workloads.isEmpty() ? Chart.of(durability).workloads() : workloads,
                        Math.round(warmUpSeconds * 1000),
                        Math.round(measureSeconds * 1000),
                        backlog);
                runLoad(target, plan, directory, resultsFile);
            }
            return true;
        } catch (IOException e) {
            System.err.println("peerbench: " + name + ": " + e.getMessage());
            return false;
        }
    }

    private void runLoad(Target target, LoadPlan plan, Path directory, Path resultsFile)
            throws IOException, InterruptedException {
        Path planFile = directory.resolve("plan.json");
        plan.write(planFile);
        List<String> classPath = new ArrayList<>(List.of(System.getProperty("java.class.path")));
        if (target.has("client.classpath")) classPath.add(target.get("client.classpath"));
        if (target.has("client.artifacts")) classPath.add(resolver.classPath(target.get("client.artifacts")));

        List<String> command = new ArrayList<>(List.of(JAVA, "-Xmx" + heap, "-Duser.home=" + target.get("work")));
        if (target.has("client.jvm"))
            command.addAll(List.of(target.get("client.jvm").split(" +")));
        command.addAll(List.of("-cp", String.join(":", classPath), LoadMain.class.getName()));
        command.addAll(List.of(planFile.toString(), resultsFile.toString()));
        Processes.run(command, directory, directory.resolve("load.log"), plan.timeout());
    }

    private static void redraw(Report report, Path log) throws IOException, InterruptedException {
        Path figures = CHECKOUT.resolve("docs/reference/benchmarks/figures.csv");
        Files.writeString(figures, Chart.figures(report));
        Processes.run(List.of(JAVA, "bench/charts/DrawCharts.java"), CHECKOUT, log, Duration.ofMinutes(2));
        System.out.println("Redrew the charts in " + figures.getParent());
    }
}
