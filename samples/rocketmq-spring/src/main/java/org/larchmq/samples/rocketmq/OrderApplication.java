package org.larchmq.samples.rocketmq;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.stereotype.Component;

/** Places four orders and prints what becomes of them. "busy" succeeds on its retry; "invalid" becomes a dead letter. */
@NullMarked
@SpringBootApplication
public class OrderApplication {
    public record Order(String item, int quantity) {}

    public static void main(String[] arguments) {
        System.exit(SpringApplication.exit(SpringApplication.run(OrderApplication.class, arguments)));
    }

    @Bean
    CountDownLatch openOrders() {
        return new CountDownLatch(4);
    }

    @Bean
    ApplicationRunner placeOrders(RocketMQTemplate template, CountDownLatch openOrders) {
        return arguments -> {
            for (String item : List.of("tea", "busy", "invalid"))
                template.syncSend("orders:placed", new Order(item, 1));
            template.sendMessageInTransaction(
                    "orders:placed",
                    MessageBuilder.withPayload(new Order("coffee", 2)).build(),
                    "");
            if (!openOrders.await(2, TimeUnit.MINUTES)) throw new IllegalStateException("some orders did not arrive");
        };
    }

    @Component
    @RocketMQMessageListener(
            topic = "orders",
            selectorExpression = "placed",
            consumerGroup = "billing",
            maxReconsumeTimes = 1,
            tlsEnable = "${shop.tls}")
    static class Billing implements RocketMQListener<Order> {
        private final CountDownLatch openOrders;
        private final AtomicBoolean isBusy = new AtomicBoolean(true);

        Billing(CountDownLatch openOrders) {
            this.openOrders = openOrders;
        }

        @Override
        public void onMessage(Order order) {
            if (order.item().equals("invalid")) throw new IllegalArgumentException("no such item");
            if (order.item().equals("busy") && isBusy.getAndSet(false)) {
                System.out.println("retrying " + order.item());
                throw new IllegalStateException("try again later");
            }
            System.out.println("processed " + order.item());
            openOrders.countDown();
        }
    }

    @Component
    @RocketMQMessageListener(topic = "%DLQ%billing", consumerGroup = "support", tlsEnable = "${shop.tls}")
    static class Support implements RocketMQListener<Order> {
        private final CountDownLatch openOrders;

        Support(CountDownLatch openOrders) {
            this.openOrders = openOrders;
        }

        @Override
        public void onMessage(Order order) {
            System.out.println("rejected " + order.item());
            openOrders.countDown();
        }
    }

    /** Stands in for a database, in which the order and the transaction's id are stored together. */
    @RocketMQTransactionListener
    static class Ledger implements RocketMQLocalTransactionListener {
        private final Set<String> committed = ConcurrentHashMap.newKeySet();

        @Override
        public RocketMQLocalTransactionState executeLocalTransaction(Message message, Object argument) {
            committed.add(transactionId(message));
            return RocketMQLocalTransactionState.COMMIT;
        }

        @Override
        public RocketMQLocalTransactionState checkLocalTransaction(Message message) {
            return committed.contains(transactionId(message))
                    ? RocketMQLocalTransactionState.COMMIT
                    : RocketMQLocalTransactionState.ROLLBACK;
        }

        private static String transactionId(Message<?> message) {
            return String.valueOf(message.getHeaders().get("rocketmq_TRANSACTION_ID"));
        }
    }
}
