package org.larchmq.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.jms.XAConnectionFactoryWrapper;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;

/** Configures {@link Idempotent} listeners. It has no condition, so that the listener annotations are refused where they cannot work. */
@NullMarked
@AutoConfiguration(after = LarchTemplateAutoConfiguration.class)
public final class LarchInboxAutoConfiguration {
    @Bean
    static IdempotentMethods larchIdempotentMethods(ApplicationContext context) {
        return new IdempotentMethods(context);
    }

    @Bean
    static ListenerAnnotations larchListenerAnnotations(ApplicationContext context) {
        return new ListenerAnnotations(context);
    }

    /** Nothing refers to a listener's bean, so lazy initialization would never subscribe it, and its topic would drop messages. */
    @Bean
    static LazyInitializationExcludeFilter larchEagerListeners() {
        return (name, definition, type) -> ListenerAnnotations.hasListener(type);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(JdbcTemplate.class)
    @ConditionalOnBean(ClientFactories.class)
    @ConditionalOnSingleCandidate(DataSource.class)
    @ConditionalOnMissingBean(XAConnectionFactoryWrapper.class)
    static class InboxConfiguration {
        @Bean(IdempotentMethods.INBOX)
        @Lazy // an application without such a listener gets no table
        @DependsOnDatabaseInitialization
        JdbcInbox larchInbox(
                DataSource dataSource,
                LarchProperties properties,
                ObjectProvider<PlatformTransactionManager> managers) {
            return new JdbcInbox(dataSource, properties.inbox(), managers);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class MetricsConfiguration {
        @Bean
        SmartInitializingSingleton larchInboxMetrics(IdempotentMethods methods, ObjectProvider<MeterRegistry> meters) {
            return () -> {
                for (InboxListener listener : methods.listeners()) {
                    meters.ifUnique(
                            registry -> FunctionCounter.builder("larchmq.inbox.skipped", listener, InboxListener::skips)
                                    .description("Messages that an idempotent listener had already processed")
                                    .tag("listener", listener.name())
                                    .register(registry));
                }
            };
        }
    }
}
