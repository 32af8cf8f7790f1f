package org.larchmq.server.bridge;

import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Inspects a queue through Artemis's Core client, because Artemis commits a send that reaches no queue. The client makes the same
 * queries itself, so they need no management permission. For the session's thread only.
 */
@NullMarked
final class ArtemisQueue {
    static final String SEPARATOR = "::";

    private static final Logger LOG = LoggerFactory.getLogger(ArtemisQueue.class);
    private static final String PACKAGE = "org.apache.activemq.artemis.";

    private final Session session;
    private final Destination destination;
    private final String fullName;
    private final String address;
    private final String name;

    /** @param clientId names the route's subscription, if the destination is a topic */
    ArtemisQueue(Session session, Destination destination, String clientId) throws JMSException {
        this.session = session;
        this.destination = destination;
        String resolved = String.valueOf(get(destination, "getAddress"));
        fullName = destination instanceof Topic
                ? resolved + SEPARATOR + clientId.replace("\\", "\\\\").replace(".", "\\.") + "."
                        + Endpoint.SUBSCRIPTION
                : resolved;
        String[] parts = fullName.split(SEPARATOR, 2);
        address = parts[0];
        name = parts[parts.length - 1];
    }

    static boolean canInspect(Session session) {
        return session.getClass().getName().startsWith(PACKAGE);
    }

    /** Lets the client create a missing queue only where the consumers will find its messages. */
    MessageProducer createProducer(String routedName, ArtemisFilters filters) throws JMSException {
        Object queue = query("queueQuery", name);
        if (!is(queue, "isExists")) {
            // If it may not create NAME, the client resorts to jms.queue.NAME. A second anycast queue would take half
            // the messages.
            if (isQualified() || !fullName.equals(routedName) || hasAnycastQueue()) throw missing(routedName);
            return session.createProducer(destination);
        }
        checkStores(isQualified() && isMulticast(queue), filters);
        // A message reaches only queues of its own routing type, which the kind of destination sets.
        return session.createProducer(isMulticast(queue) ? session.createTopic(fullName) : destination);
    }

    /** Throws unless the queue takes every message of that routing type at present. */
    void checkStores(boolean sendsMulticast, ArtemisFilters filters) throws JMSException {
        Object queue = query("queueQuery", name);
        if (!is(queue, "isExists")) throw missing(fullName);
        String storedName = String.valueOf(get(queue, "getName")); // without the prefix of an acceptor
        if (isMulticast(queue) != sendsMulticast || !queuesOfAddress().contains(storedName))
            throw discards(
                    "has another address or routing type",
                    "name it in an out route as 'to: queue://" + get(queue, "getAddress") + SEPARATOR + name + "'");
        if (filters.hasFilter(storedName).orElse(get(queue, "getFilterString") != null))
            throw discards(
                    "has a filter",
                    "stop the other producers of its address, and remove the filter while the route runs");
        if (Boolean.FALSE.equals(get(queue, "isEnabled"))) throw discards("is disabled", "enable it");
        if (is(queue, "isPurgeOnNoConsumers") && Objects.equals(get(queue, "getConsumerCount"), 0))
            throw discards("has purge-on-no-consumers and no consumer", "turn that setting off");
    }

    /** Artemis can delete such a queue during a send. If a consumer then creates it again, no query shows the loss. */
    void warnIfAutoDeleted() throws JMSException {
        if (!is(query("queueQuery", name), "isAutoDelete")) return;
        LOG.warn(
                "LMQ808 Artemis deletes queue '{}' when it is unused, and can lose a message that is sent at that moment."
                        + " Remedy: keep a consumer connected, or use a queue that was created without auto-delete",
                fullName);
    }

    /** Throws if the queue keeps acknowledged messages, or would once the consumer has created it. */
    void checkDestructive() throws JMSException {
        Object queue = query("queueQuery", name);
        if (is(queue, "isExists")
                ? is(queue, "isNonDestructive")
                : is(query("addressQuery", address), "isDefaultNonDestructive"))
            throw new UnsuitableQueueException(
                    fullName,
                    "is non-destructive, so its messages would cross again and again",
                    Source.NON_DESTRUCTIVE_REMEDY);
    }

    private boolean isQualified() {
        return fullName.contains(SEPARATOR);
    }

    private boolean hasAnycastQueue() throws JMSException {
        for (String other : queuesOfAddress()) {
            Object queue = query("queueQuery", other); // those of other cluster nodes do not exist here
            if (!other.equals(name) && is(queue, "isExists") && !isMulticast(queue)) return true;
        }
        return false;
    }

    private List<String> queuesOfAddress() throws JMSException {
        List<?> names = (List<?>) Objects.requireNonNull(get(query("addressQuery", address), "getQueueNames"));
        return names.stream().map(Object::toString).toList();
    }

    private static JMSException missing(String queue) {
        return new UnsuitableQueueException(
                queue,
                "does not exist on Artemis",
                "create it without auto-delete, or name an existing one, in an out route as 'to: queue://ADDRESS::QUEUE'");
    }

    private JMSException discards(String problem, String remedy) {
        return new UnsuitableQueueException(
                fullName, problem + ", so Artemis would discard messages", remedy + ", or use another queue");
    }

    private Object query(String method, String argument) throws JMSException {
        try {
            Class<?> string = Class.forName(
                    PACKAGE + "api.core.SimpleString", true, session.getClass().getClassLoader());
            Method core = session.getClass().getMethod("getCoreSession");
            return core.getReturnType()
                    .getMethod(method, string)
                    .invoke(
                            core.invoke(session),
                            string.getConstructor(String.class).newInstance(argument));
        } catch (ReflectiveOperationException e) {
            throw failed(e);
        }
    }

    private static boolean isMulticast(Object queue) throws JMSException {
        return String.valueOf(get(queue, "getRoutingType")).equals("MULTICAST");
    }

    private static boolean is(Object answer, String getter) throws JMSException {
        return Boolean.TRUE.equals(get(answer, getter));
    }

    private static @Nullable Object get(Object answer, String getter) throws JMSException {
        try {
            return answer.getClass().getMethod(getter).invoke(answer);
        } catch (ReflectiveOperationException e) {
            throw failed(e);
        }
    }

    private static JMSException failed(ReflectiveOperationException cause) {
        JMSException failure = new JMSException("cannot inspect the queue on Artemis");
        failure.initCause(Objects.requireNonNullElse(cause.getCause(), cause));
        return failure;
    }
}
