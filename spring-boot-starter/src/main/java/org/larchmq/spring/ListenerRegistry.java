package org.larchmq.spring;

import jakarta.jms.Message;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.LarchConnectionFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.jms.config.AbstractJmsListenerEndpoint;
import org.springframework.jms.config.JmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpoint;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.config.MethodJmsListenerEndpoint;
import org.springframework.jms.listener.AbstractMessageListenerContainer;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.MessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;

/** Applies the starter's annotations to the container of each listener, whichever factory has created it. */
@NullMarked
class ListenerRegistry extends JmsListenerEndpointRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerRegistry.class);

    private final TopicSubscriptions subscriptions;
    private final UnaryOperator<String> placeholders;
    private final Map<Identity, SharedConnectionFactory> shared = new ConcurrentHashMap<>();
    private volatile boolean hasStarted;

    private record Identity(LarchConnectionFactory client, String clientId) {}

    ListenerRegistry(ConfigurableApplicationContext context, TopicSubscriptions subscriptions) {
        this.subscriptions = subscriptions;
        var resolver = new EmbeddedValueResolver(context.getBeanFactory());
        placeholders = text -> Objects.requireNonNullElse(resolver.resolveStringValue(text), "");
    }

    @Override
    public void start() {
        boolean isFirst = !hasStarted;
        hasStarted = true;
        if (isFirst) ListenerStartup.run(getListenerContainers(), super::start);
        else super.start();
    }

    @Override
    public void destroy() {
        super.destroy();
        shared.values().forEach(SharedConnectionFactory::destroy);
    }

    @Override
    protected MessageListenerContainer createListenerContainer(
            JmsListenerEndpoint endpoint, JmsListenerContainerFactory<?> factory) {
        MessageListenerContainer created = super.createListenerContainer(endpoint, factory);
        if (!(created instanceof AbstractMessageListenerContainer container)) return created;
        if (container instanceof DefaultMessageListenerContainer polling
                && polling.getCacheLevel() >= DefaultMessageListenerContainer.CACHE_CONNECTION) {
            bypassPool(polling);
            shareConnection(polling);
        }
        if (endpoint instanceof MethodJmsListenerEndpoint method) configure(container, method);
        else ListenerFailureRecorder.wrapListener(container);
        if (endpoint instanceof AbstractJmsListenerEndpoint named) TopicSubscriptions.warnIfIgnored(named, container);
        warnIfFailuresAreLost(container);
        return created;
    }

    /** A polling container acknowledges in {@code receive}, before its listener runs. */
    private static void warnIfFailuresAreLost(AbstractMessageListenerContainer container) {
        if (container instanceof DefaultMessageListenerContainer && !ListenerAnnotations.redeliversFailures(container))
            LOG.warn(
                    "LMQ671 The listener of '{}' {}",
                    container.getDestinationName(),
                    ListenerAnnotations.ACKNOWLEDGES_FIRST);
    }

    /**
     * A container that recovers closes its connection, and a pool then lends out sessions that the container's other threads are still
     * using. A client ID in the URL admits no connection besides the pool's.
     */
    private static void bypassPool(DefaultMessageListenerContainer container) {
        if (container.getConnectionFactory() instanceof ConnectionFactoryConfiguration.Pool pool
                && pool.client().getClientId().isEmpty()) container.setConnectionFactory(pool.client());
    }

    /** Boot gives every container the same {@code spring.jms.client-id}. A container sets it only on a connection that it keeps. */
    private void shareConnection(DefaultMessageListenerContainer container) {
        String clientId = container.getClientId();
        if (clientId != null && container.getConnectionFactory() instanceof LarchConnectionFactory client) {
            container.setConnectionFactory(shared.computeIfAbsent(
                    new Identity(client, clientId), identity -> new SharedConnectionFactory(client, clientId)));
        }
    }

    @SuppressWarnings("unchecked") // the container passes any Message as well
    private void configure(AbstractMessageListenerContainer container, MethodJmsListenerEndpoint endpoint) {
        Method method = Objects.requireNonNull(endpoint.getMostSpecificMethod());
        Batched batched = AnnotatedElementUtils.findMergedAnnotation(method, Batched.class);
        BatchListener batches = batched == null ? null : new BatchListener(endpoint, batched, placeholders, container);
        var adapter = (SessionAwareMessageListener<Message>) Objects.requireNonNull(container.getMessageListener());
        ListenerCall target =
                batches != null ? batches : (messages, session) -> adapter.onMessage(messages.get(0), session);
        ListenerCall call = InboxDelivery.wrapIfIdempotent(target, method, container);
        SessionAwareMessageListener<Message> listener = (first, session) -> {
            List<Message> messages = batches == null ? List.of(first) : batches.fill(first);
            ListenerFailureRecorder.invoke(messages, () -> call.run(messages, session));
        };
        container.setupMessageListener(listener);

        TopicListener topic = AnnotatedElementUtils.findMergedAnnotation(method, TopicListener.class);
        if (topic != null) subscriptions.configure(container, method, topic, placeholders);
    }
}
