package org.larchmq.external;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.nio.file.Path;
import org.larchmq.spring.LarchTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** Checks the starter without any of its optional dependencies. Arguments: the broker's launcher and a work directory. */
@EnableAutoConfiguration
public class MinimalApplication {
    @Bean
    JmsTransactionManager transactionManager(ConnectionFactory factory) {
        return new JmsTransactionManager(factory);
    }

    @Transactional
    void sendAndRollBack(LarchTemplate larch) {
        larch.send("in", "rolled back");
        TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    }

    @JmsListener(destination = "in")
    @SendTo("out")
    String echo(String text) {
        return text;
    }

    public static void main(String[] arguments) throws IOException {
        try (BrokerProcess broker = new BrokerProcess(arguments[0], Path.of(arguments[1]))) {
            broker.start();
            String url = "--larchmq.broker-url=" + broker.url() + "?startupMaxReconnectAttempts=-1";
            try (var application = SpringApplication.run(MinimalApplication.class, url)) {
                LarchTemplate larch = application.getBean(LarchTemplate.class);
                application.getBean(MinimalApplication.class).sendAndRollBack(larch);
                larch.send("in", "hello");
                assertThat(application.getBean(JmsTemplate.class).receiveAndConvert("out"))
                        .isEqualTo("hello");
                System.out.printf("PASSED Boot %s, the starter alone%n", SpringBootVersion.getVersion());
            }
        }
    }
}
