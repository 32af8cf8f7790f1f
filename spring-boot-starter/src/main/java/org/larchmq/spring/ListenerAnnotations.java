package org.larchmq.spring;

import jakarta.jms.Session;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerConfigUtils;
import org.springframework.jms.listener.AbstractMessageListenerContainer;
import org.springframework.jms.listener.AbstractPollingMessageListenerContainer;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/** Refuses {@link TopicListener} and {@link Batched} where they would have no effect, and has the checks that listeners share. */
@NullMarked
final class ListenerAnnotations implements BeanPostProcessor {
    static final String ACKNOWLEDGES_FIRST = "would lose a message when it fails, because its container acknowledges"
            + " automatically. In a container factory of your own, call setSessionTransacted(true); for Boot's, set"
            + " spring.jms.listener.session.transacted=true.";

    private static final List<Class<? extends Annotation>> CHECKED = List.of(TopicListener.class, Batched.class);

    private final ApplicationContext context;
    private final Set<Class<?>> checkedTypes = ConcurrentHashMap.newKeySet();

    ListenerAnnotations(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        if (!AnnotationUtils.isCandidateClass(type, CHECKED) || !checkedTypes.add(type)) return bean;
        for (Class<? extends Annotation> annotation : CHECKED) {
            MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<Annotation>)
                            method -> AnnotatedElementUtils.findMergedAnnotation(method, annotation))
                    .keySet()
                    .forEach(method -> check(annotation, method));
        }
        return bean;
    }

    private void check(Class<? extends Annotation> annotation, Method method) {
        int listeners = AnnotatedElementUtils.findMergedRepeatableAnnotations(method, JmsListener.class)
                .size();
        require(listeners > 0, annotation, method, "has no effect without @JmsListener or @TopicListener.");
        require(
                listeners == 1 || annotation != TopicListener.class,
                annotation,
                method,
                "has a second listener annotation. Give each its own method.");
        require(
                hasStarterRegistry(context),
                annotation,
                method,
                "needs the starter's ConnectionFactory and JmsListenerEndpointRegistry. Remove the application's own.");
    }

    static boolean hasListener(Class<?> type) {
        if (!AnnotationUtils.isCandidateClass(type, JmsListener.class)) return false;
        MethodFilter isListener =
                method -> !AnnotatedElementUtils.findMergedRepeatableAnnotations(method, JmsListener.class)
                        .isEmpty();
        return !MethodIntrospector.selectMethods(type, isListener).isEmpty();
    }

    static boolean hasStarterRegistry(ApplicationContext context) {
        String registry = JmsListenerConfigUtils.JMS_LISTENER_ENDPOINT_REGISTRY_BEAN_NAME;
        return context.containsBean(registry) && context.isTypeMatch(registry, ListenerRegistry.class);
    }

    static @Nullable Object transactionManagerOf(AbstractMessageListenerContainer container) {
        return container instanceof AbstractPollingMessageListenerContainer
                ? new DirectFieldAccessor(container).getPropertyValue("transactionManager") // its getter is protected
                : null;
    }

    static boolean redeliversFailures(AbstractMessageListenerContainer container) {
        return transactionManagerOf(container) != null
                || container.isSessionTransacted()
                || container.getSessionAcknowledgeMode() == Session.CLIENT_ACKNOWLEDGE
                || acknowledgesIndividually(container);
    }

    /** Like Spring, takes any mode beyond the standard ones for one that the container acknowledges. The client refuses unknown ones. */
    static boolean acknowledgesIndividually(AbstractMessageListenerContainer container) {
        return transactionManagerOf(container) == null
                && !container.isSessionTransacted()
                && container.getSessionAcknowledgeMode() > Session.DUPS_OK_ACKNOWLEDGE;
    }

    static void require(boolean condition, Class<? extends Annotation> annotation, Method method, String problem) {
        Assert.state(condition, () -> describe(annotation, method, problem));
    }

    static String describe(Class<? extends Annotation> annotation, Method method, String problem) {
        return "@" + annotation.getSimpleName() + " " + ClassUtils.getQualifiedMethodName(method) + " " + problem;
    }
}
