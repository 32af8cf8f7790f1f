package org.larchmq.spring;

import jakarta.jms.ConnectionFactory;
import org.larchmq.jms.LarchConnectionFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;

/** The configuration that docs/develop/spring.md prints for applications without the starter. */
@Configuration
@EnableJms
class Messaging {
    @Bean
    CachingConnectionFactory connectionFactory(@Value("${larchmq.url}") String url) {
        var factory = new CachingConnectionFactory(new LarchConnectionFactory(url));
        factory.setSessionCacheSize(16);
        factory.setCacheConsumers(false); // containers manage their own consumers
        return factory;
    }

    @Bean
    JmsTemplate jmsTemplate(ConnectionFactory connectionFactory) {
        return new JmsTemplate(connectionFactory);
    }

    @Bean
    DefaultJmsListenerContainerFactory jmsListenerContainerFactory(ConnectionFactory connectionFactory) {
        var containers = new DefaultJmsListenerContainerFactory();
        containers.setConnectionFactory(connectionFactory); // the same object as in the template
        containers.setSessionTransacted(true);
        return containers;
    }
}
