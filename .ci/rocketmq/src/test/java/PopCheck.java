import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.rocketmq.client.consumer.AckCallback;
import org.apache.rocketmq.client.consumer.AckResult;
import org.apache.rocketmq.client.consumer.AckStatus;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.PopCallback;
import org.apache.rocketmq.client.consumer.PopResult;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.protocol.header.ChangeInvisibleTimeRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.ExtraInfoUtil;
import org.apache.rocketmq.remoting.protocol.header.PopMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;

/** Assignment by the broker, and POP, with rocketmq-client 5. It passes on RocketMQ too. */
public final class PopCheck extends Scenarios {
    private static final int TIMEOUT_MILLIS = 30_000;

    private final DefaultMQProducer producer = new DefaultMQProducer("pop");
    private final MQClientAPIImpl api;
    private final BrokerData broker;

    PopCheck() throws Exception {
        producer.setNamesrvAddr(PLAIN_ADDRESS);
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        producer.setMqClientApiTimeout(TIMEOUT_MILLIS);
        producer.start();
        api = producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
        broker = List.copyOf(api.getBrokerClusterInfo(TIMEOUT_MILLIS).getBrokerAddrTable().values()).get(0);
    }

    public static void main(String[] arguments) throws Exception {
        PopCheck check = new PopCheck();
        check.add("popMode", check::popMode).add("pullMode", check::pullMode).add("requests", check::requests).awaitAndExit();
    }

    /** Returns each message's body and position. */
    private List<String> send(String topic, int count) throws Exception {
        producer.createTopic("TBW102", topic, 4, new HashMap<>());
        List<String> sent = new ArrayList<>();
        for (String body : numbers(count)) {
            SendResult result = producer.send(new Message(topic, body.getBytes(UTF_8)));
            sent.add(body + "@" + result.getMessageQueue().getQueueId() + ":" + result.getQueueOffset());
        }
        return sent;
    }

    private static String describe(MessageExt message) {
        String body = new String(message.getBody(), UTF_8);
        if (message.getReconsumeTimes() > 0) return body + " retry " + message.getReconsumeTimes();
        return body + "@" + message.getQueueId() + ":" + message.getQueueOffset();
    }

    /** In POP mode, it fails the first message once. */
    private static BlockingQueue<String> consume(String topic, boolean expectsPop) throws Exception {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(topic);
        consumer.setNamesrvAddr(PLAIN_ADDRESS);
        consumer.setClientRebalance(false);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            String description = describe(messages.get(0));
            boolean isPop = messages.get(0).getProperty("POP_CK") != null;
            received.add(isPop == expectsPop ? description : "the wrong mode");
            return isPop && description.startsWith("0@") ? ConsumeConcurrentlyStatus.RECONSUME_LATER : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return received;
    }

    private void pullMode(String topic) throws Exception {
        List<String> expected = send(topic, 20);
        for (MessageRequestMode mode : List.of(MessageRequestMode.POP, MessageRequestMode.PULL))
            api.setMessageRequestMode(broker.selectBrokerAddr(), topic, topic, mode, 0, TIMEOUT_MILLIS);
        expect(Set.copyOf(expected), Set.copyOf(take(consume(topic, false), 20)));
    }

    private void popMode(String topic) throws Exception {
        List<String> expected = send(topic, 20);
        expected.add("0 retry 1");
        api.setMessageRequestMode(broker.selectBrokerAddr(), topic, topic, MessageRequestMode.POP, 8, TIMEOUT_MILLIS);
        expect(Set.copyOf(expected), Set.copyOf(take(consume(topic, true), 21)));
    }

    private void requests(String topic) throws Exception {
        send(topic, 3);
        List<MessageExt> held = pop(topic, 3);
        List<String> handles = held.stream().map(message -> message.getProperty("POP_CK")).toList();
        String extended = changeInvisibleTime(topic, handles.get(1), 600_000);
        Ack batch = new Ack();
        api.batchAckMessageAsync(broker.selectBrokerAddr(), TIMEOUT_MILLIS, batch, topic, topic, List.of(handles.get(0), extended));
        expect(AckStatus.OK, batch.get().getStatus());
        changeInvisibleTime(topic, handles.get(2), 1_000);
        expect(new String(held.get(2).getBody(), UTF_8) + " retry 1", describe(pop(topic, 1).get(0)));
    }

    private List<MessageExt> pop(String topic, int count) throws Exception {
        List<MessageExt> messages = new ArrayList<>();
        for (int poll = 0; poll < 120 && messages.size() < count; poll++) {
            PopMessageRequestHeader request = new PopMessageRequestHeader();
            request.setConsumerGroup(topic);
            request.setTopic(topic);
            request.setQueueId(-1);
            request.setMaxMsgNums(32);
            request.setInvisibleTime(300_000);
            request.setPollTime(500);
            request.setBornTime(System.currentTimeMillis());
            Pop result = new Pop();
            api.popMessageAsync(broker.getBrokerName(), broker.selectBrokerAddr(), request, TIMEOUT_MILLIS, result);
            if (result.get().getMsgFoundList() != null) messages.addAll(result.get().getMsgFoundList());
        }
        expect(count, messages.size());
        return messages;
    }

    /** Returns the new handle. */
    private String changeInvisibleTime(String topic, String handle, long millis) throws Exception {
        ChangeInvisibleTimeRequestHeader request = new ChangeInvisibleTimeRequestHeader();
        request.setConsumerGroup(topic);
        request.setTopic(topic);
        request.setExtraInfo(handle);
        request.setQueueId(ExtraInfoUtil.getQueueId(ExtraInfoUtil.split(handle)));
        request.setOffset(ExtraInfoUtil.getQueueOffset(ExtraInfoUtil.split(handle)));
        request.setInvisibleTime(millis);
        Ack result = new Ack();
        api.changeInvisibleTimeAsync(broker.getBrokerName(), broker.selectBrokerAddr(), request, TIMEOUT_MILLIS, result);
        expect(AckStatus.OK, result.get().getStatus());
        return result.get().getExtraInfo();
    }

    private static class Outcome<T> extends CompletableFuture<T> {
        public void onSuccess(T result) {
            complete(result);
        }

        public void onException(Throwable failure) {
            completeExceptionally(failure);
        }
    }

    private static final class Ack extends Outcome<AckResult> implements AckCallback {}

    private static final class Pop extends Outcome<PopResult> implements PopCallback {}
}
