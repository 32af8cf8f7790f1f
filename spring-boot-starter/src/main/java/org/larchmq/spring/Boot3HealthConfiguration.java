package org.larchmq.spring;

import org.jspecify.annotations.NullMarked;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Replaces Boot 3's JMS health indicator, which blocks during failover. */
@NullMarked
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
class Boot3HealthConfiguration {
    @Bean
    @ConditionalOnEnabledHealthIndicator("jms")
    @ConditionalOnMissingBean(name = {"jmsHealthIndicator", "jmsHealthContributor"})
    HealthIndicator jmsHealthIndicator(ClientFactories clients, LarchProperties properties) {
        BrokerProbe probe = new BrokerProbe(clients, properties.health().timeout());
        return () -> {
            BrokerProbe.Result result = probe.check();
            return (result.isUp() ? Health.up() : Health.down())
                    .withDetails(result.details())
                    .build();
        };
    }
}
