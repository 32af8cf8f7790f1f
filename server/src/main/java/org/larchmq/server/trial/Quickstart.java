package org.larchmq.server.trial;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sends orders, receives some, kills the broker, starts it again, receives the rest, and checks that each came. */
public final class Quickstart {
    private static final int ORDERS = 20;
    private static final int RECEIVED_BEFORE = 8;

    private final Path home;
    private final PrintWriter out;
    private int step;

    /** @param home the distribution */
    public Quickstart(Path home, PrintWriter out) {
        this.home = home;
        this.out = out;
    }

    /** @throws TrialException when it does not come out as it should */
    public void run() throws InterruptedException {
        try (Sandbox sandbox = new Sandbox(home, "quickstart")) {
            run(sandbox);
        }
    }

    private void run(Sandbox sandbox) throws InterruptedException {
        out.println("What happens to orders when the broker is killed:\n");

        ChildProcess broker = sandbox.startBroker(Map.of());
        String url = Sandbox.awaitReady(broker);
        tell("A broker runs at " + url + ", its data in a new temporary directory.");

        sandbox.sample("SendOrders", url, ORDERS);
        tell("A second program sent " + ORDERS
                + " orders to the queue 'orders'. Each send() returned when its order was on disk (fdatasync).");

        List<ReceivedOrder> before = ReceivedOrder.receive(sandbox, url, RECEIVED_BEFORE, RECEIVED_BEFORE);
        check(before, 1, RECEIVED_BEFORE);
        tell("A third program received and acknowledged orders " + numbers(before) + ", and ended. "
                + (ORDERS - RECEIVED_BEFORE) + " orders are left.");

        broker.kill();
        tell("The broker was killed (kill -9): it had no chance to save anything.");

        long begun = System.nanoTime();
        ChildProcess again = sandbox.startBroker(Map.of());
        String newUrl = Sandbox.awaitReady(again);
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        tell("It was restarted on the same data, and was ready after " + millis + " ms, JVM included.");

        List<ReceivedOrder> after = ReceivedOrder.receive(sandbox, newUrl, ORDERS - RECEIVED_BEFORE, ORDERS);
        check(after, RECEIVED_BEFORE + 1, ORDERS);
        tell("The third program, run again, received orders " + numbers(after) + ", and then the queue was empty.\n"
                + redeliveries(after));

        sandbox.stop(again);
        out.println("\nAll " + ORDERS + " orders arrived; none is missing, and no acknowledged one was redelivered.");
        out.println("Next: `larchmq start --data data`, and the first program in README.md.");
        out.flush();
    }

    /** Exactly the orders first to last, in order. */
    private static void check(List<ReceivedOrder> orders, int first, int last) {
        List<Integer> expected = IntStream.rangeClosed(first, last).boxed().toList();
        List<Integer> received = orders.stream().map(ReceivedOrder::number).toList();
        if (!received.equals(expected)) {
            throw new TrialException("orders " + first + " to " + last + " should have come, each once and in"
                    + " order, but these came: " + received);
        }
    }

    private static String redeliveries(List<ReceivedOrder> orders) {
        List<ReceivedOrder> flagged =
                orders.stream().filter(ReceivedOrder::redelivered).toList();
        if (flagged.isEmpty()) {
            return "None carries JMSRedelivered: the broker knows that none had been delivered before the kill.";
        }
        String which = flagged.size() == orders.size() ? "All of them carry" : "Orders " + numbers(flagged) + " carry";
        return which + " JMSRedelivered: a consumer may have prefetched them before the broker was\nkilled, so it"
                + " cannot know whether the application saw them.";
    }

    private static String numbers(List<ReceivedOrder> orders) {
        List<Integer> numbers = orders.stream().map(ReceivedOrder::number).toList();
        int first = numbers.get(0);
        int last = numbers.get(numbers.size() - 1);
        boolean isRange = numbers.size() > 2 && last - first + 1 == numbers.size();
        if (isRange) return first + " to " + last;
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private void tell(String text) {
        out.println(++step + ". " + text.replace("\n", "\n   "));
        out.flush();
    }
}
