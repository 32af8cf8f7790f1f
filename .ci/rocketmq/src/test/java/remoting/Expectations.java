package remoting;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.remoting.exception.RemotingException;

/** Assertions and waits. A deadline only ends a scenario that has failed; no scenario asserts that something is fast. */
class Expectations {
    static final int DEADLINE_MILLIS = 1_000 * Integer.getInteger("deadlineSeconds", 90);
    private static final int MAX_TEXT_LENGTH = 600;

    interface Action {
        void run() throws Exception;
    }

    /** Returns the value for the broker under test. The name must be a case in the manual's table of differences. */
    static <T> T differs(String name, T onRocketMq, T onLarchMq) {
        System.out.println("differs " + name);
        return System.getenv("BROKER").equals("rocketmq") ? onRocketMq : onLarchMq;
    }

    static void expect(Object expected, Object actual) {
        if (!Objects.deepEquals(expected, actual))
            throw new AssertionError("expected " + abbreviate(expected) + ", got " + abbreviate(actual));
    }

    static void expectAtLeast(long minimum, long actual) {
        if (actual < minimum) throw new AssertionError("expected at least " + minimum + ", got " + actual);
    }

    /** Ignores the order, but not duplicates. */
    static void expectInAnyOrder(List<String> expected, List<String> actual) {
        Map<String, Integer> surplus = new TreeMap<>();
        actual.forEach(body -> surplus.merge(body, 1, Integer::sum));
        expected.forEach(body -> surplus.merge(body, -1, Integer::sum));
        surplus.values().removeIf(count -> count == 0);
        if (!surplus.isEmpty())
            throw new AssertionError("expected %d messages, got %d; surplus by body: %s"
                    .formatted(expected.size(), actual.size(), abbreviate(surplus)));
    }

    static boolean isRefused(Action action) throws Exception {
        try {
            action.run();
            return false;
        } catch (MQClientException | MQBrokerException e) {
            return true;
        }
    }

    static void await(Object expected, Callable<?> actual) throws Exception {
        eventually(() -> expect(expected, actual.call()));
    }

    /** Repeats an action until it neither fails an assertion nor gets an error from the client. */
    static void eventually(Action action) throws Exception {
        long deadline = System.currentTimeMillis() + DEADLINE_MILLIS;
        for (int pauseMillis = 20; ; pauseMillis = Math.min(2 * pauseMillis, 300)) {
            try {
                action.run();
                return;
            } catch (AssertionError | MQClientException | RemotingException e) {
                if (System.currentTimeMillis() > deadline) throw e;
            }
            Thread.sleep(pauseMillis);
        }
    }

    private static String abbreviate(Object value) {
        String text = String.valueOf(value);
        return text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + "..." : text;
    }
}
