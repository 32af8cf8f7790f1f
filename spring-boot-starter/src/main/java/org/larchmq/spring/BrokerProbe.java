package org.larchmq.spring;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.LarchConnectionFactory;

/**
 * Checks within a deadline that a broker accepts a login. It uses its own connection, because calls on the application's
 * connection wait for failover. Concurrent checks share one attempt.
 */
@NullMarked
final class BrokerProbe {
    private final LarchConnectionFactory factory;
    private final int timeoutMillis;
    private @Nullable Future<Map<String, String>> attempt; // guarded by this

    BrokerProbe(ClientFactories clients, Duration timeout) {
        timeoutMillis = (int) timeout.toMillis();
        factory = clients.createInternal();
        factory.setStartupMaxReconnectAttempts(0);
        factory.setConnectTimeout(timeoutMillis / 2); // leaves time for another broker if the first is silent
        factory.setTimeout(timeoutMillis);
        factory.setCloseTimeout(timeoutMillis);
    }

    record Result(boolean isUp, Map<String, String> details) {
        static Result down(String error) {
            return new Result(false, Map.of("error", error));
        }
    }

    Result check() {
        try {
            return new Result(true, currentAttempt().get(timeoutMillis, TimeUnit.MILLISECONDS));
        } catch (ExecutionException e) {
            return Result.down(String.valueOf(e.getCause()));
        } catch (TimeoutException e) {
            return Result.down("No broker responded within " + timeoutMillis + " ms (larchmq.health.timeout)");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Result.down("The check was interrupted");
        }
    }

    private synchronized Future<Map<String, String>> currentAttempt() {
        if (attempt == null || attempt.isDone()) {
            var task = new FutureTask<>(this::connect);
            Thread thread = new Thread(task, "larchmq-health"); // a DNS lookup has no timeout
            thread.setDaemon(true);
            thread.start();
            attempt = task;
        }
        return attempt;
    }

    private Map<String, String> connect() throws JMSException {
        try (Connection connection = factory.createConnection()) {
            return Map.of("provider", connection.getMetaData().getJMSProviderName());
        }
    }
}
