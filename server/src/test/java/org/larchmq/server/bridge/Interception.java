package org.larchmq.server.bridge;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TopicSubscriber;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/** Puts a test's code around the calls of a client's connections, sessions and consumers. */
final class Interception {
    private static final Set<Class<?>> WRAPPED = Set.of(Session.class, MessageConsumer.class, TopicSubscriber.class);

    private final Map<String, Around> next = new ConcurrentHashMap<>();

    interface Around {
        Object call(Callable<Object> original) throws Exception;
    }

    /** Applies to the next call of a method. */
    void once(String method, Around around) {
        next.put(method, around);
    }

    void always(String method, Around around) {
        once(method, original -> {
            always(method, around);
            return around.call(original);
        });
    }

    Brokers.Connector of(ConnectionFactory factory) {
        return () -> (Connection) wrap(Connection.class, factory.createConnection());
    }

    private Object wrap(Class<?> type, Object target) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            Around around = Objects.requireNonNullElse(next.remove(method.getName()), Callable::call);
            try {
                Object result = around.call(() -> method.invoke(target, arguments));
                return WRAPPED.contains(method.getReturnType()) ? wrap(method.getReturnType(), result) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }
}
