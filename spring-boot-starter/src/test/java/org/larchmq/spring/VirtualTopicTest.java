package org.larchmq.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;

class VirtualTopicTest {
    static class Billing {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @JmsListener(destination = "Consumer.billing.VirtualTopic.orders", concurrency = "2")
        void bill(String order) {
            received.add(order);
        }
    }

    @Test
    void listenerConsumesTheQueueOfAVirtualTopic() {
        Applications.runner()
                .withBean("names", EmbeddedLarchCustomizer.class, () -> EmbeddedLarchMQ.Builder::activeMqNames)
                .withBean(Billing.class)
                .run(context -> {
                    JmsTemplate template = context.getBean(JmsTemplate.class);
                    // the listener may not have created the subscription yet
                    template.setReceiveTimeout(JmsTemplate.RECEIVE_TIMEOUT_NO_WAIT);
                    template.receive("Consumer.billing.VirtualTopic.orders");
                    template.setPubSubDomain(true);
                    template.convertAndSend("VirtualTopic.orders", "tea");

                    assertThat(context.getBean(Billing.class).received.poll(1, TimeUnit.MINUTES))
                            .isEqualTo("tea");
                });
    }
}
