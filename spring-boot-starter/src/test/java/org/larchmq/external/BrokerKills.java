package org.larchmq.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.awaitility.Awaitility;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.jms.core.JmsTemplate;

/**
 * Checks that a Boot application loses and duplicates nothing while its broker is killed. src/external/run builds this package
 * outside the reactor. Arguments: the broker's launcher, a work directory, the number of kills, and "cache" or "pool".
 */
public final class BrokerKills {
    private static final int SENDS_BETWEEN_KILLS = 150;

    private final ConfigurableApplicationContext application;
    private final Pipeline pipeline;
    private final AtomicInteger nextId = new AtomicInteger();
    private volatile boolean isSending = true;

    private BrokerKills(ConfigurableApplicationContext application) {
        this.application = application;
        pipeline = application.getBean(Pipeline.class);
    }

    public static void main(String[] arguments) throws Exception {
        Awaitility.setDefaultTimeout(Duration.ofSeconds(90));
        Awaitility.setDefaultPollInterval(Duration.ofMillis(400));
        int kills = Integer.parseInt(arguments[2]);
        String pool = "--larchmq.pool.enabled=" + arguments[3].equals("pool");
        try (BrokerProcess broker = new BrokerProcess(arguments[0], Path.of(arguments[1]))) {
            broker.start();
            try (var embedded = SpringApplication.run(Pipeline.class, pool)) {
                BrokerKills check = new BrokerKills(embedded);
                check.pipeline.sendInTransaction(1);
                check.verifyExactlyOnce();
            }
            try (var remote = SpringApplication.run(Pipeline.class, pool, "--larchmq.broker-url=" + broker.url())) {
                BrokerKills check = new BrokerKills(remote);
                check.sendWhileKilling(broker, kills);
                System.out.printf(
                        "PASSED Boot %s, %s, %d kills: %d messages, each exactly once%n",
                        SpringBootVersion.getVersion(), arguments[3], kills, check.verifyExactlyOnce());
                broker.kill(); // the application must also shut down without a broker
            }
        }
    }

    private void sendWhileKilling(BrokerProcess broker, int kills) throws Exception {
        await().until(() -> health().equals("UP"));
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<?>> senders = List.of(
                    threads.submit(() -> repeat(pipeline::send)),
                    threads.submit(() -> repeat(pipeline::sendInTransaction)));
            for (int i = 0; i < kills; i++) {
                awaitTraffic();
                broker.kill();
                assertThat(health()).isEqualTo("DOWN");
                broker.start();
            }
            awaitTraffic();
            isSending = false;
            for (Future<?> sender : senders) sender.get(); // no send may have thrown
        } finally {
            isSending = false;
            threads.shutdownNow();
        }
    }

    private void repeat(IntConsumer send) {
        while (isSending) {
            send.accept(nextId.incrementAndGet());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5)); // lets the listeners keep up
        }
    }

    /** Waits until the listeners have reconnected too, so that the next kill interrupts their work. */
    private void awaitTraffic() {
        await().until(() -> health().equals("UP"));
        int sent = nextId.get();
        int forwarded = browse("out").size();
        await().until(() ->
                nextId.get() > sent + SENDS_BETWEEN_KILLS && browse("out").size() > forwarded);
    }

    private int verifyExactlyOnce() {
        List<Integer> sent = pipeline.sent();
        await().until(() -> browse("in").isEmpty() && browse("out").size() >= sent.size());
        assertThat(browse("out")).isNotEmpty().containsExactlyInAnyOrderElementsOf(sent);
        return sent.size();
    }

    private List<Integer> browse(String queue) {
        return application.getBean(JmsTemplate.class).browse(queue, (session, browser) -> {
            List<Integer> ids = new ArrayList<>();
            Enumeration<?> messages = browser.getEnumeration();
            while (messages.hasMoreElements())
                ids.add(Integer.valueOf(((TextMessage) messages.nextElement()).getText()));
            return ids;
        });
    }

    /** The endpoint's class is in a different package on each Boot line. */
    private String health() {
        return new SpelExpressionParser()
                .parseExpression("health().status.code")
                .getValue(application.getBean("healthEndpoint"), String.class);
    }
}
