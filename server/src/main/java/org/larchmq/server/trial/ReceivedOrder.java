package org.larchmq.server.trial;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One line of the sample ReceiveOrders: {@code received order 7, JMSRedelivered false}. */
record ReceivedOrder(int number, boolean redelivered) {
    private static final Pattern LINE = Pattern.compile("received order (\\d{1,9}), JMSRedelivered (true|false)");

    /** Runs the sample ReceiveOrders for at most so many orders, and returns its lines. */
    interface Sample {
        List<String> run(int count) throws InterruptedException;
    }

    static List<ReceivedOrder> receive(Sandbox sandbox, String url, int expected, int max) throws InterruptedException {
        return receive(count -> sandbox.sample("ReceiveOrders", url, count), expected, max);
    }

    /** The sample ends after a second without an order. On a busy machine that does not show that the queue is empty. */
    static List<ReceivedOrder> receive(Sample sample, int expected, int max) throws InterruptedException {
        List<ReceivedOrder> received = new ArrayList<>();
        boolean hasProgress = true;
        while (hasProgress && received.size() < expected)
            hasProgress = received.addAll(in(sample.run(max - received.size())));
        return received;
    }

    static List<ReceivedOrder> in(List<String> lines) {
        return lines.stream()
                .map(ReceivedOrder::parse)
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<ReceivedOrder> parse(String line) {
        Matcher matcher = LINE.matcher(line);
        if (!matcher.matches()) return Optional.empty();
        return Optional.of(
                new ReceivedOrder(Integer.parseInt(matcher.group(1)), Boolean.parseBoolean(matcher.group(2))));
    }
}
