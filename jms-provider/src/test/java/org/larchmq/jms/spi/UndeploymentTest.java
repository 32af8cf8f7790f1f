package org.larchmq.jms.spi;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.jms.LarchConnectionFactory;

/** A server's pool keeps connections for longer than the applications that have used them. */
@Timeout(60)
class UndeploymentTest {
    @TempDir
    Path data;

    /** Opens a connection and leaves listeners of all kinds. */
    public static final class Application implements Function<ConnectionFactory, Connection> {
        @Override
        public Connection apply(ConnectionFactory factory) {
            try {
                Connection connection = factory.createConnection();
                connection.setExceptionListener(why -> {});
                Session session = connection.createSession();
                Queue queue = session.createQueue("q");
                CountDownLatch called = new CountDownLatch(2);
                session.createConsumer(queue).setMessageListener(message -> called.countDown());
                connection.start();
                try (Session other = connection.createSession();
                        MessageProducer producer = other.createProducer(queue)) {
                    producer.send(other.createTextMessage("a"));
                }
                Session sending = connection.createSession();
                sending.createProducer(sending.createQueue("r")).send(sending.createMessage(), counting(called));
                if (!called.await(20, TimeUnit.SECONDS)) throw new AssertionError("the listeners were not called");
                return connection;
            } catch (JMSException | InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        private static CompletionListener counting(CountDownLatch called) {
            return new CompletionListener() {
                @Override
                public void onCompletion(Message message) {
                    called.countDown();
                }

                @Override
                public void onException(Message message, Exception exception) {}
            };
        }
    }

    /** Loads the application's classes itself, and all others from its parent. */
    private static final class ApplicationLoader extends URLClassLoader {
        ApplicationLoader(URL classes) {
            super(new URL[] {classes}, ApplicationLoader.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(Application.class.getName())) return super.loadClass(name, resolve);
            Class<?> known = findLoadedClass(name);
            return known == null ? findClass(name) : known;
        }
    }

    private WeakReference<ClassLoader> undeployed;

    private Connection runAndUndeploy(ConnectionFactory factory, ReferenceQueue<ClassLoader> collected)
            throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        URL classes = Application.class.getProtectionDomain().getCodeSource().getLocation();
        try (ApplicationLoader loader = new ApplicationLoader(classes)) {
            undeployed = new WeakReference<>(loader, collected);
            thread.setContextClassLoader(loader);
            Object application = loader.loadClass(Application.class.getName())
                    .getConstructor()
                    .newInstance();
            @SuppressWarnings("unchecked")
            Function<ConnectionFactory, Connection> function = (Function<ConnectionFactory, Connection>) application;
            return function.apply(factory);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Test
    void anApplicationCanBeCollectedAlthoughItsConnectionStaysOpen() throws Exception {
        try (Broker broker = Broker.start(TestSettings.small(data))) {
            ReferenceQueue<ClassLoader> collected = new ReferenceQueue<>();
            Connection connection =
                    runAndUndeploy(new LarchConnectionFactory("tcp://localhost:" + broker.port()), collected);
            ReusableConnection.of(connection).reset();

            Reference<?> found = null;
            for (int i = 0; i < 100 && found == null; i++) {
                System.gc();
                found = collected.remove(100);
            }
            assertThat(found).as("the application's class loader").isSameAs(undeployed);
            connection.close();
        }
    }
}
