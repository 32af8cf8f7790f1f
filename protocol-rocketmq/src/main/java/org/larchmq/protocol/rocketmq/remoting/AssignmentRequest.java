package org.larchmq.protocol.rocketmq.remoting;

import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.routing.GroupTopicNames;

/** A push consumer's request for its share of a topic, which it sends after {@code setClientRebalance(false)}. */
@NullMarked
record AssignmentRequest(String group, String topic, String clientId, String strategy, boolean isBroadcasting) {
    static AssignmentRequest decode(Json body) {
        return new AssignmentRequest(
                Topics.checkName(body.text("consumerGroup")),
                Topics.checkName(body.text("topic")),
                body.text("clientId"),
                body.text("strategyName"),
                body.text("messageModel").equals("BROADCASTING"));
    }

    /** In pull mode, clients also ask for the topic in which RocketMQ keeps POP retries. Here those stay in their own topic. */
    boolean isForPopRetries() {
        return GroupTopicNames.isRetry(topic) && !GroupTopicNames.ownerOf(topic).equals(group);
    }

    /** Divides the queues as the client's strategy of that name does, so that a group can mix both ways of rebalancing. */
    List<Integer> share(int queues, List<String> clientIds) {
        int clients = clientIds.size();
        int index = clientIds.stream().sorted().toList().indexOf(clientId);
        if (index < 0) throw Failures.notRegistered();
        IntUnaryOperator start = client -> client * (queues / clients) + Math.min(client, queues % clients);
        IntStream share = switch (strategy) {
            case "AVG" -> IntStream.range(start.applyAsInt(index), start.applyAsInt(index + 1));
            case "AVG_BY_CIRCLE" -> IntStream.range(0, queues).filter(queue -> queue % clients == index);
            default ->
                throw new ProtocolException(
                        ErrorCode.UNSUPPORTED,
                        "the broker assigns queues by AVG and AVG_BY_CIRCLE only; use one, or setClientRebalance(true)");
        };
        return share.boxed().toList();
    }

    /** Every POP consumer reads all queues, which the queue id -1 stands for. */
    Map<String, ?> popResponse(String brokerName) {
        return response(brokerName, "POP", List.of(-1));
    }

    Map<String, ?> pullResponse(String brokerName, List<Integer> queueIds) {
        return response(brokerName, "PULL", queueIds);
    }

    private Map<String, ?> response(String brokerName, String mode, List<Integer> queueIds) {
        List<?> assignments = queueIds.stream()
                .map(id -> Map.of("topic", topic, "brokerName", brokerName, "queueId", id))
                .map(queue -> Map.of("messageQueue", queue, "mode", mode))
                .toList();
        return Map.of("messageQueueAssignments", assignments);
    }
}
