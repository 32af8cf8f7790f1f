package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.settings.BrokerSettings;

/** Starts and stops that meet another broker or an interrupt, and what they leave behind. */
@Timeout(60)
class LifeCycleTest {
    /** A POSIX system drops the lock of a process when that process closes any descriptor of the file. */
    @Test
    void aRefusedSecondBrokerLeavesTheDirectoryLockedAgainstOtherProcesses(@TempDir Path directory) throws Exception {
        try (EmbeddedLarchMQ first = EmbeddedLarchMQ.inDirectory(directory)) {
            assertThatThrownBy(() -> EmbeddedLarchMQ.inDirectory(directory.resolve(".")))
                    .hasMessageContaining("another broker uses this data directory");
            assertThat(askAnotherProcess(directory.resolve("lock"))).isEqualTo("locked");
            first.connectionFactory().createConnection().close();
        }
        EmbeddedLarchMQ.inDirectory(directory).close();
    }

    private static String askAnotherProcess(Path lock) throws Exception {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Path classes = Path.of(LockProbe.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Process probe = new ProcessBuilder(
                        java.toString(), "-cp", classes.toString(), LockProbe.class.getName(), lock.toString())
                .start();
        probe.waitFor();
        return probe.exitValue() == LockProbe.LOCKED ? "locked" : "exit code " + probe.exitValue();
    }

    /** Says by its exit code whether another process has locked a file. */
    static final class LockProbe {
        static final int LOCKED = 7;

        public static void main(String[] arguments) throws IOException {
            try (FileChannel file = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE)) {
                if (file.tryLock() == null) System.exit(LOCKED);
            }
        }
    }

    @Test
    void anInterruptedThreadStopsTheBrokerCleanlyAndStaysInterrupted(@TempDir Path directory) {
        EmbeddedLarchMQ first = EmbeddedLarchMQ.inDirectory(directory);
        try (JMSContext context = first.connectionFactory().createContext()) {
            context.createProducer()
                    .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                    .send(context.createQueue("orders"), "one");
        }
        Thread.currentThread().interrupt();
        first.close();
        assertThat(Thread.interrupted()).isTrue();
        try (EmbeddedLarchMQ second = EmbeddedLarchMQ.inDirectory(directory);
                JMSContext context = second.connectionFactory().createContext()) {
            assertThat(context.createConsumer(context.createQueue("orders")).receiveBody(String.class, 10_000))
                    .isEqualTo("one");
        }
    }

    @Test
    void interruptsDuringTheStopLeaveItClean(@TempDir Path directory) {
        Thread closing = new Thread(EmbeddedLarchMQ.inDirectory(directory)::close);
        closing.start();
        while (closing.isAlive()) {
            closing.interrupt();
            Thread.yield();
        }
        assertThat(directory.resolve("stopped")).exists();
    }

    @Test
    void anInterruptDuringTheStartIsNotBlamedOnTheDisk(@TempDir Path directory) {
        BrokerSettings defaults = BrokerSettings.defaults(directory);
        BrokerSettings settings = defaults.with(defaults.network().withPort(0));
        Throwable failure = catchThrowable(
                () -> Broker.start(settings, port -> Thread.currentThread().interrupt()));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure).hasMessage("startup was interrupted");
        EmbeddedLarchMQ.inDirectory(directory).close();
    }

    /** A static field of a test class lives as long as the JVM, and a broker in memory holds all its messages. */
    @Test
    void aClosedBrokerHoldsNoMemory() {
        AtomicReference<WeakReference<BrokerSettings>> heldByBroker = new AtomicReference<>();
        EmbeddedLarchMQ broker = EmbeddedLarchMQ.builder()
                .settings(settings -> {
                    heldByBroker.set(new WeakReference<>(settings));
                    return settings;
                })
                .start();
        String uri = broker.uri();
        broker.close();
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (heldByBroker.get().get() != null && System.nanoTime() - deadlineNanos < 0) System.gc();
        assertThat(heldByBroker.get().get() == null)
                .as("the broker was collected")
                .isTrue();
        assertThat(broker.uri()).isEqualTo(uri);
    }
}
