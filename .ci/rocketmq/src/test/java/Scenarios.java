import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Runs scenarios in parallel, each on a topic of its own, against the broker that the environment names. */
class Scenarios {
    static final String CLIENT = variable("ROCKETMQ_CLIENT");
    static final String ADDRESS = variable("ROCKETMQ_ADDRESS");
    static final String PLAIN_ADDRESS = variable("ROCKETMQ_PLAIN_ADDRESS");
    static final String ACCESS_KEY = variable("ROCKETMQ_ACCESS_KEY");
    static final String SECRET_KEY = variable("ROCKETMQ_SECRET_KEY");

    interface Scenario {
        void run(String topic) throws Exception;
    }

    private final ExecutorService threads = Executors.newFixedThreadPool(2);
    private final Map<String, Future<?>> results = new LinkedHashMap<>();

    Scenarios() {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
    }

    private static String variable(String name) {
        return Objects.requireNonNull(System.getenv(name), name);
    }

    Scenarios add(String name, Scenario scenario) {
        results.put(name, threads.submit(() -> {
            scenario.run(CLIENT + "-" + name);
            return name;
        }));
        return this;
    }

    /** Exits without closing the clients, which would wait for their polls. */
    void awaitAndExit() {
        int failures = 0;
        for (var result : results.entrySet()) {
            try {
                result.getValue().get();
            } catch (Exception e) {
                failures++;
                System.err.println("FAILED: " + result.getKey());
                e.printStackTrace();
            }
        }
        Runtime.getRuntime().halt(failures);
    }

    static void expect(Object expected, Object actual) {
        if (!Objects.deepEquals(expected, actual)) throw new AssertionError("expected " + expected + ", got " + actual);
    }

    static void expectFailure(String text, Callable<?> call) {
        try {
            call.call();
        } catch (Exception e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause.toString().contains(text)) return;
            }
            throw new AssertionError("expected " + text, e);
        }
        throw new AssertionError("expected a failure with " + text);
    }

    static <T> List<T> take(BlockingQueue<T> queue, int count) throws InterruptedException {
        List<T> taken = new ArrayList<>();
        while (taken.size() < count)
            taken.add(Objects.requireNonNull(queue.poll(60, TimeUnit.SECONDS), () -> "only these arrived: " + taken));
        return taken;
    }

    static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    /** Sends numbered bodies until the process ends. A failed send may or may not be stored. */
    static void produceLoad(Scenario send) {
        Thread producer = new Thread(() -> {
            for (int number = 0; !Thread.interrupted(); number++) {
                try {
                    Thread.sleep(100);
                    send.run(CLIENT + "-" + number);
                } catch (InterruptedException e) {
                    return;
                } catch (Exception e) {
                    System.err.println(e);
                }
            }
        });
        producer.start();
    }
}
