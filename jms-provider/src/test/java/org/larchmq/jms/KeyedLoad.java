package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.jms.extension.LarchMessages;

/** Sends numbered messages of many groups, and some without a group, and checks what consumers see of them. */
final class KeyedLoad implements AutoCloseable {
    private static final int GROUPS = 24;
    private static final int MAX_AHEAD = 200;

    private final Set<String> confirmedIds = ConcurrentHashMap.newKeySet();
    private final List<Object> problems = new CopyOnWriteArrayList<>();
    private final List<Observer> observers = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger sent = new AtomicInteger();
    private volatile boolean isStopped;

    /** Which messages must be in order. Competing consumers keep only that of groups. */
    enum Order {
        ALL,
        GROUPS,
        NONE
    }

    private final class Observer implements MessageListener {
        final Set<String> ids = ConcurrentHashMap.newKeySet();
        final Map<String, Integer> lastOfStream = new HashMap<>();
        final Order order;

        Observer(Order order) {
            this.order = order;
        }

        @Override
        public synchronized void onMessage(Message message) {
            try {
                String stream = message.getStringProperty("stream");
                int number = message.getIntProperty("number");
                if (!ids.add(message.getJMSMessageID())) {
                    if (!message.getJMSRedelivered()) problems.add(stream + ": " + number + " came twice");
                    return;
                }
                int last = Objects.requireNonNullElse(lastOfStream.put(stream, number), -1);
                boolean expectsOrder =
                        order == Order.ALL || (order == Order.GROUPS && message.propertyExists("JMSXGroupID"));
                if (expectsOrder && number != last + 1) problems.add(stream + ": " + number + " came after " + last);
            } catch (JMSException e) {
                problems.add(e);
            }
        }
    }

    /** Returns a listener that must get every message. */
    MessageListener observer(Order order) {
        Observer observer = new Observer(order);
        observers.add(observer);
        return observer;
    }

    void produce(Connection connection, Destination to, boolean isAsync) throws JMSException {
        Session session = connection.createSession();
        String name = "producer" + threads.size();
        Thread thread = new Thread(() -> {
            try (session) {
                sendUntilStopped(session, to, name, isAsync);
            } catch (JMSException | RuntimeException e) {
                problems.add(e);
            }
        });
        threads.add(thread);
        thread.start();
    }

    private void sendUntilStopped(Session session, Destination to, String name, boolean isAsync) throws JMSException {
        MessageProducer producer = session.createProducer(to);
        CompletionListener completions = completionsInOrder();
        for (int i = 0; !isStopped; i++) {
            Message message = session.createTextMessage("load");
            String stream = name + "-" + i % GROUPS;
            if (i % GROUPS != 0) LarchMessages.ordered(message, stream);
            message.setStringProperty("stream", stream);
            message.setIntProperty("number", i / GROUPS);
            message.setIntProperty("index", i);
            sent.incrementAndGet();
            if (isAsync) {
                producer.send(message, completions);
            } else {
                producer.send(message);
                completions.onCompletion(message);
            }
            boolean isAhead = sent.get() - observers.get(0).ids.size() > MAX_AHEAD;
            LockSupport.parkNanos(isAhead ? 5_000_000 : 500_000);
        }
    }

    private CompletionListener completionsInOrder() {
        return new CompletionListener() {
            private int next;

            @Override
            public void onCompletion(Message message) {
                try {
                    if (message.getIntProperty("index") != next++) problems.add("a completion is out of order");
                    confirmedIds.add(message.getJMSMessageID());
                } catch (JMSException e) {
                    problems.add(e);
                }
            }

            @Override
            public void onException(Message message, Exception e) {
                next++;
                problems.add(e);
            }
        };
    }

    void awaitProgress() {
        awaitDelivered(sent.get() + 4 * GROUPS);
    }

    private void awaitDelivered(int messages) {
        ShardedCluster.await(
                messages + " messages are delivered",
                () -> !problems.isEmpty() || observers.stream().allMatch(each -> each.ids.size() >= messages));
        assertThat(problems).isEmpty();
    }

    /** Stops sending. Each observer must have exactly the confirmed messages, under the ids that their senders were given. */
    void verify() throws InterruptedException {
        close();
        for (Thread thread : threads) thread.join();
        awaitDelivered(sent.get());
        for (Observer observer : observers) assertThat(observer.ids).isEqualTo(confirmedIds);
    }

    @Override
    public void close() {
        isStopped = true;
    }
}
