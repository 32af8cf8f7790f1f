package remoting;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs the scenarios concurrently against the name server in NAMESRV_ADDR. The arguments are a regular expression that selects
 * scenarios, and whether to include the slow ones. {@code suite.py} describes the output.
 */
public final class Suite {
    private static final int CONCURRENT_SCENARIOS = 8;
    /** Retries wait until the JVMs are warm: a client duplicates a failed message unless it is sent back within 5 s. */
    private static final List<Class<? extends Fixture>> AREAS = List.of(
            StartRules.class,
            Pulls.class,
            Orderly.class,
            Groups.class,
            Sends.class,
            Retries.class,
            Topics.class,
            Filters.class);

    private Suite() {}

    public static void main(String[] arguments) {
        try {
            runAll(Pattern.compile(arguments[0]), Boolean.parseBoolean(arguments[1]));
            Runtime.getRuntime().halt(0);
        } catch (Exception | Error e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1); // the clients' threads would keep the process alive
        }
    }

    private static void runAll(Pattern selected, boolean includesSlow) throws Exception {
        Fixture.connect();
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_SCENARIOS);
        for (Class<? extends Fixture> area : AREAS) {
            for (Method method : area.getDeclaredMethods()) {
                Scenario scenario = method.getAnnotation(Scenario.class);
                String name = area.getSimpleName() + "." + method.getName();
                if (scenario == null || (scenario.slow() && !includesSlow)) continue;
                if (!selected.matcher(name).find()) continue;
                Fixture fixture = area.getDeclaredConstructor().newInstance();
                threads.execute(() -> run(name, fixture, method));
            }
        }
        threads.shutdown();
        if (!threads.awaitTermination(20, TimeUnit.MINUTES)) throw new AssertionError("a scenario hangs");
    }

    private static void run(String name, Fixture fixture, Method method) {
        long started = System.nanoTime();
        try (fixture) {
            method.invoke(fixture);
            System.out.println("ok " + name + " " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - started) + " s");
        } catch (ReflectiveOperationException | RuntimeException e) {
            StringBuilder report = new StringBuilder("FAILED " + name + " on topic " + fixture.topic);
            Throwable failure = e instanceof InvocationTargetException ? e.getCause() : e;
            for (Throwable cause = failure; cause != null; cause = cause.getCause())
                report.append("\n    ").append(cause);
            for (StackTraceElement frame : failure.getStackTrace()) {
                if (frame.getClassName().equals(fixture.getClass().getName()))
                    report.append("\n    at ").append(frame);
            }
            System.out.println(report);
        }
    }
}
