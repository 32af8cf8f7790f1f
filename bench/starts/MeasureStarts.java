import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Measures how long starts take, each in a JVM of its own, and prints the median of every step. Run it at the root of the
 * repository after {@code mvn -DskipTests package}: {@code java bench/starts/MeasureStarts.java [STARTS [DIRECTORY]]}. With a
 * data directory that a killed broker has left, starts on copies of it are measured as well.
 */
public final class MeasureStarts {
    private static final Path HOME = Path.of("server", "target", "larchmq");
    private static final String READY = "LarchMQ ready on";

    private final Path work = Files.createTempDirectory("larchmq-starts");
    private final int starts;

    private MeasureStarts(int starts) throws IOException {
        this.starts = starts;
    }

    public static void main(String[] arguments) throws Exception {
        MeasureStarts measure = new MeasureStarts(arguments.length > 0 ? Integer.parseInt(arguments[0]) : 10);
        try {
            measure.embedded();
            measure.process("process, empty directory", null);
            if (arguments.length > 1) measure.process("process, killed before", Path.of(arguments[1]));
        } finally {
            measure.delete(measure.work);
        }
    }

    /** An application's class path: jars, without and with an archive of classes. */
    private void embedded() throws Exception {
        String classes = work.resolve("classes").toString();
        List<String> compile = List.of(
                "-proc:none",
                "-d",
                classes,
                "-cp",
                expanded(HOME.resolve("lib")) + Path.of("embedded", "target", "classes"),
                Path.of("bench", "starts", "FirstMessage.java").toString());
        int problems = ToolProvider.getSystemJavaCompiler().run(null, null, null, compile.toArray(String[]::new));
        if (problems != 0) throw new IllegalStateException("build the project first: mvn -DskipTests package");
        String jar = work.resolve("first.jar").toString();
        java.util.spi.ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "cf", jar, "-C", classes, ".", "-C", "embedded/target/classes", "org");
        String jars = expanded(HOME.resolve("lib")) + jar;
        embedded("embedded", "-Xshare:auto", jars);

        Path archive = work.resolve("classes.jsa");
        start(List.of(java(), "-XX:ArchiveClassesAtExit=" + archive, "-Xlog:disable", "-cp", jars, "FirstMessage"))
                .waitFor();
        embedded("archived", "-XX:SharedArchiveFile=" + archive, jars);
    }

    private void embedded(String name, String option, String jars) throws Exception {
        List<long[]> times = new ArrayList<>();
        for (int i = 0; i < starts; i++) {
            Process java = start(List.of(java(), option, "-cp", jars, "FirstMessage"));
            times.add(steps(await(java, "")));
            java.waitFor();
        }
        String[] steps = {"broker", "connection", "first send", "first receive", "together"};
        for (int step = 0; step < steps.length; step++) print(name + ", " + steps[step], column(times, step));
    }

    private void process(String name, Path left) throws Exception {
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < starts; i++) {
            Path data = work.resolve("data");
            if (left != null) copy(left, data);
            String larchmq = HOME.resolve("bin").resolve("larchmq").toString();
            long began = System.nanoTime();
            Process broker = start(List.of(larchmq, "start", "--data", data.toString(), "--port", "0"));
            await(broker, READY);
            times.add((System.nanoTime() - began) / 1_000_000);
            broker.destroyForcibly().waitFor();
            delete(data);
        }
        print(name, times.stream().mapToLong(Long::longValue).toArray());
    }

    private static Process start(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private static String await(Process process, String beginning) throws IOException {
        BufferedReader output = new BufferedReader(new InputStreamReader(process.getInputStream()));
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(beginning)) return line;
        }
        throw new IllegalStateException("it ended before it was ready: " + process.info());
    }

    private static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    private static String expanded(Path directory) throws IOException {
        StringBuilder path = new StringBuilder();
        try (Stream<Path> jars = Files.list(directory)) {
            jars.filter(file -> file.toString().endsWith(".jar")) // an archive of classes may lie beside them
                    .forEach(jar -> path.append(jar).append(File.pathSeparator));
        }
        return path.toString();
    }

    private static long[] steps(String line) {
        return Arrays.stream(line.trim().split(" ")).mapToLong(Long::parseLong).toArray();
    }

    private static long[] column(List<long[]> times, int step) {
        return times.stream().mapToLong(steps -> steps[step]).toArray();
    }

    private static void print(String name, long[] millis) {
        Arrays.sort(millis);
        long median = (millis[(millis.length - 1) / 2] + millis[millis.length / 2]) / 2;
        System.out.printf(
                "%-26s %5d ms   (%d to %d, %d starts)%n",
                name, median, millis[0], millis[millis.length - 1], millis.length);
    }

    /** Without the note of the killed process, which another one may be by now. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path file : (Iterable<Path>) all::iterator) {
                if (!file.endsWith("broker.properties")) Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) return;
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = new ArrayList<>(all.toList());
        }
        for (int i = files.size() - 1; i >= 0; i--) Files.delete(files.get(i));
    }
}
