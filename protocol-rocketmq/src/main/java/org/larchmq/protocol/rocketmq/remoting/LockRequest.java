package org.larchmq.protocol.rocketmq.remoting;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.GroupAnswer;
import org.larchmq.broker.session.GroupRequest;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.session.EdgeSession;

/** An orderly consumer's request to lock or unlock queues, which takes one call of the registry for each topic. */
@NullMarked
final class LockRequest {
    private final String group;
    private final String clientId;
    private final Map<String, List<Json>> queuesByTopic = new HashMap<>();
    private final List<Map<String, ?>> granted = new ArrayList<>();
    private int unanswered = 1;

    LockRequest(Json body) {
        this.group = Topics.checkName(body.text("consumerGroup"));
        this.clientId = Names.checkClientId(body.text("clientId"));
        for (Json queue : body.objects("mqSet")) {
            queuesByTopic
                    .computeIfAbsent(Topics.checkName(queue.text("topic")), topic -> new ArrayList<>())
                    .add(queue);
        }
    }

    String group() {
        return group;
    }

    String clientId() {
        return clientId;
    }

    Set<String> topics() {
        return queuesByTopic.keySet();
    }

    /** @param isPrivate whether the connection has a topic's queues to itself, so that they need no lock */
    void lock(EdgeSession session, Predicate<String> isPrivate, Response response) {
        queuesByTopic.forEach((topic, queues) -> {
            if (isPrivate.test(topic)) queues.forEach(this::grant);
            else ask(session, new GroupRequest.Lock(group, clientId, topic, ids(queues)), queues, response);
        });
        countDown(response);
    }

    void unlock(EdgeSession session, Predicate<String> isPrivate, Response response) {
        queuesByTopic.forEach((topic, queues) -> {
            if (!isPrivate.test(topic))
                ask(session, new GroupRequest.Unlock(group, clientId, topic, ids(queues)), queues, response);
        });
        countDown(response);
    }

    /** After an error the client keeps its locks until they expire, so one forbidden topic must not fail the others' renewal. */
    private void ask(EdgeSession session, GroupRequest request, List<Json> queues, Response response) {
        unanswered++;
        session.request((broker, id) -> broker.groups(id, request), answer -> {
            if (answer instanceof GroupAnswer.Locked locked) {
                Set<Integer> held = Set.copyOf(locked.queues());
                queues.stream().filter(queue -> held.contains(idOf(queue))).forEach(this::grant);
            } else if (answer instanceof Answer.Refused refused
                    && (refused.code() != ErrorCode.AUTHORIZATION || queuesByTopic.size() == 1)) {
                response.refuse(refused);
            }
            countDown(response);
        });
    }

    private static int idOf(Json queue) {
        return (int) queue.number("queueId", 0);
    }

    private static List<Integer> ids(List<Json> queues) {
        return queues.stream().map(LockRequest::idOf).toList();
    }

    private void grant(Json queue) {
        granted.add(
                Map.of("topic", queue.text("topic"), "brokerName", queue.text("brokerName"), "queueId", idOf(queue)));
    }

    private void countDown(Response response) {
        if (--unanswered == 0) response.succeedWithJson(Map.of("lockOKMQSet", granted));
    }
}
