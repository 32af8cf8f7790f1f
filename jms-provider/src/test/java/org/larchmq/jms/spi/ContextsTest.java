package org.larchmq.jms.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.jms.LarchConnectionFactory;

/** Contexts over handles, as a resource adapter has them. */
@Timeout(60)
class ContextsTest {
    private final List<Object> closed = new ArrayList<>();
    private Broker broker;
    private Connection real;

    /** Passes every call on, wraps what is made, and closes nothing. */
    private final class Handle implements InvocationHandler {
        private final Object behind;

        Handle(Object behind) {
            this.behind = behind;
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            if (method.getName().equals("close")) {
                closed.add(behind);
                return null;
            }
            if (method.getName().equals("isClosed")) return closed.contains(behind);
            try {
                return wrap(method.getReturnType(), method.invoke(behind, arguments));
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }

    private Object wrap(Class<?> type, Object made) {
        if (type == Session.class) return handle(ContextSession.class, made);
        return type == MessageConsumer.class ? handle(ContextConsumer.class, made) : made;
    }

    private <T> T handle(Class<T> type, Object behind) {
        return type.cast(
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, new Handle(behind)));
    }

    @BeforeEach
    void start() throws Exception {
        broker = TestSettings.startInMemory();
        real = new LarchConnectionFactory("tcp://localhost:" + broker.port()).createConnection();
    }

    @AfterEach
    void stop() throws Exception {
        real.close();
        broker.close();
    }

    private JMSContext context(int mode) throws JMSException {
        Connection connection = handle(Connection.class, real);
        return Contexts.over(connection, (ContextSession) connection.createSession(mode));
    }

    @Test
    void aContextOverHandlesSendsAndReceives() throws Exception {
        JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE);
        Queue queue = context.createQueue("q");
        context.createProducer().setProperty("n", 1).send(queue, "text");
        JMSConsumer consumer = context.createConsumer(queue);

        assertThatThrownBy(() -> consumer.receiveBody(byte[].class, 5_000))
                .isInstanceOf(MessageFormatRuntimeException.class);
        assertThat(consumer.receiveBody(String.class, 5_000)).isEqualTo("text");
        assertThat(consumer.receiveBodyNoWait(String.class)).isNull();
    }

    @Test
    void acknowledgeReachesTheSessionBehindTheHandle() throws Exception {
        JMSContext context = context(JMSContext.CLIENT_ACKNOWLEDGE);
        Queue queue = context.createQueue("q");
        context.createProducer().send(queue, "a").send(queue, "b");
        JMSConsumer consumer = context.createConsumer(queue);
        assertThat(consumer.receiveBody(String.class, 5_000)).isEqualTo("a");
        context.acknowledge();
        assertThat(consumer.receiveBody(String.class, 5_000)).isEqualTo("b");
        context.recover();
        assertThat(consumer.receiveBody(String.class, 5_000))
                .as("only the second one comes again")
                .isEqualTo("b");
    }

    @Test
    void closingTheContextClosesTheHandlesOnly() throws Exception {
        JMSContext context = context(JMSContext.AUTO_ACKNOWLEDGE);
        context.close();
        assertThat(closed).hasSize(2);
        assertThat(ReusableConnection.of(real).isAlive()).isTrue();
    }
}
