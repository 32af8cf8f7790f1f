package org.larchmq.protocol.rocketmq.remoting;

import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.PositionRequest.Fail;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.session.EdgeSession;
import org.larchmq.routing.GroupTopicNames;

/** Translates the two ways in which a consumer reports a failed message. Both name a position, so any connection will do. */
@NullMarked
final class RetryRequests {
    private static final String CAUSE = "the listener failed";
    private static final OnReturn REJECTED = new OnReturn(OnReturn.AS_SET, "rejected by the consumer", "");
    /** The refusals that a report can get because it names another topic than its message's. */
    private static final Set<ErrorCode> WRONG_TOPIC = Set.of(
            ErrorCode.ILLEGAL_STATE,
            ErrorCode.CONSUMER_UNKNOWN,
            ErrorCode.INVALID_DESTINATION,
            ErrorCode.AUTHORIZATION);

    private final EdgeSession session;

    RetryRequests(EdgeSession session) {
        this.session = session;
    }

    /**
     * Returns false, without a response, if the message was not delivered by position. A listener may have changed the message's topic.
     * A position is valid only in its own topic, so the group's other topics are tried next.
     *
     * @param subscribed the topics of the group on this connection
     */
    boolean sendBack(Json fields, Set<String> subscribed, Response response) {
        PackedPosition position = PackedPosition.unpack(fields.number("offset", -1));
        if (position == null) return false;
        String group = fields.text("group");
        String named = position.isRetry() ? Topics.RETRY + group : fields.text("originTopic");
        if (named.isEmpty())
            throw ProtocolException.malformed("the request does not name the message's topic; upgrade the client");
        Stream<String> others = subscribed.stream()
                .filter(topic -> !position.isRetry()
                        && !Topics.isQueue(topic)
                        && !GroupTopicNames.isRetry(topic)
                        && !topic.equals(named));
        Iterator<Fail> reports = Stream.concat(Stream.of(Topics.checkName(named)), others)
                .map(topic -> new Fail(
                        topic,
                        Topics.subscription(group, topic),
                        position.queue(),
                        position.offsetIn(topic),
                        fields.text("originMsgId"),
                        0,
                        maxDeliveries(fields.number("maxReconsumeTimes", -1)),
                        outcome(fields.number("delayLevel", 0))))
                .toList()
                .iterator();
        reportUntilFound(reports, response.unlessRefused(response::succeed));
        return true;
    }

    private void reportUntilFound(Iterator<Fail> reports, Consumer<Answer> done) {
        Fail report = reports.next();
        session.request((broker, id) -> broker.positions(id, report), answer -> {
            if (answer instanceof Answer.Refused why && WRONG_TOPIC.contains(why.code()) && reports.hasNext())
                reportUntilFound(reports, next -> done.accept(next instanceof Answer.Refused ? why : next));
            else done.accept(answer);
        });
    }

    private static OnReturn outcome(long delayLevel) {
        if (delayLevel < 0) return REJECTED;
        return new OnReturn(
                delayLevel == 0 ? OnReturn.AS_SET : SystemProperties.delayOfLevelMillis(delayLevel), "", CAUSE);
    }

    private static int maxDeliveries(long maxRetries) {
        return maxRetries < 0 ? 0 : (int) Math.min(maxRetries, Integer.MAX_VALUE - 1) + 1;
    }

    /**
     * A consumer sends a copy to its retry topic when sending back has failed, and an orderly one when it gives a message up. The
     * stored original is failed instead, which keeps its types and needs no permission to send.
     *
     * @return false, without a response, if the message was not delivered by position
     */
    boolean sendCopy(SendRequest copy, Response response) {
        String position = copy.properties().get(SystemProperties.POSITION);
        if (position == null) return false;
        String[] parts = position.split(" ", -1);
        if (parts.length != 3) throw ProtocolException.malformed("the property __POSITION must not be changed");
        var report = new Fail(
                Topics.checkName(parts[0]),
                Topics.subscription(GroupTopicNames.ownerOf(copy.topic()), parts[0]),
                (int) SystemProperties.number(SystemProperties.POSITION, parts[1]),
                SystemProperties.number(SystemProperties.POSITION, parts[2]),
                "",
                copy.failedDeliveries(),
                maxDeliveries(copy.maxReconsumeTimes()),
                OnReturn.causedBy(CAUSE));
        boolean isExhausted = report.isExhausted();
        session.request((broker, id) -> broker.positions(id, report), answer -> {
            // A message that is gone was settled, perhaps by this request's first attempt. An orderly consumer must
            // move on.
            if (answer instanceof Answer.Refused refused
                    && !(isExhausted && refused.code() == ErrorCode.CONSUMER_UNKNOWN)) response.refuse(refused);
            else response.succeed(Map.of("msgId", "0".repeat(32), "queueId", 0, "queueOffset", PositionRequest.NONE));
        });
        return true;
    }
}
