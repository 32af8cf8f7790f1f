package org.larchmq.protocol.rocketmq.remoting;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.session.EdgeSession;

/** Answers the questions about a queue that name no group: its ends, its oldest time, and the offset for a time. */
@NullMarked
final class OffsetQueries {
    private static final Map<String, ?> NO_TIME = Map.of("timestamp", -1);

    private final EdgeSession session;

    OffsetQueries(EdgeSession session) {
        this.session = session;
    }

    void answer(Command request, String topic, int queueId, Response response) {
        session.request(
                (broker, id) -> broker.positions(id, new PositionRequest.Describe(topic, "", queueId)),
                answer -> response.attempt(
                        () -> answer(request, topic, queueId, rangeOf(topic, answer, queueId), response)));
    }

    private void answer(Command request, String topic, int queueId, PositionAnswer.Range range, Response response) {
        boolean isEmpty = range.min() == range.max();
        switch (request.code()) {
            case RequestCode.GET_MIN_OFFSET -> response.succeedWithOffset(range.min());
            case RequestCode.GET_MAX_OFFSET -> response.succeedWithOffset(range.max());
            case RequestCode.GET_EARLIEST_STORE_TIME -> {
                if (isEmpty) response.succeed(NO_TIME);
                else firstTime(topic, queueId, range.min(), response);
            }
            default -> {
                if (isEmpty) response.succeedWithOffset(range.max());
                else search(request.fields(), topic, queueId, range.min(), response);
            }
        }
    }

    /**
     * Returns one queue of a description. A topic has a route before its first use, and its queues are empty until then.
     *
     * @throws ProtocolException for any other refusal, or an unknown queue
     */
    static PositionAnswer.Range rangeOf(String topic, Answer description, int queueId) {
        if (description instanceof Answer.Refused refused) {
            if (refused.code() == ErrorCode.INVALID_DESTINATION) return PositionAnswer.Range.UNUSED;
            throw new ProtocolException(refused.code(), refused.why());
        }
        List<PositionAnswer.Range> ranges = ((PositionAnswer.Queues) description).ranges();
        if (queueId >= 0 && queueId < ranges.size()) return ranges.get(queueId);
        throw ProtocolException.malformed(topic + " has the queues 0 to " + (ranges.size() - 1) + ", not " + queueId);
    }

    private void firstTime(String topic, int queueId, long offset, Response response) {
        ask(new PositionRequest.Read(topic, "", queueId, offset, "", false, 1, 1, 0), response, answer -> {
            var batch = (PositionAnswer.Batch) answer;
            if (!batch.messages().isEmpty())
                response.succeed(Map.of("timestamp", batch.messages().get(0).timeMillis()));
            else if (batch.next() > offset) firstTime(topic, queueId, batch.next(), response);
            else response.succeed(NO_TIME);
        });
    }

    /** The upper boundary is the last message that is not later than the time. */
    private void search(Json fields, String topic, int queueId, long minOffset, Response response) {
        int shift = fields.text("boundaryType").equalsIgnoreCase("upper") ? 1 : 0;
        long timeMillis = Math.min(fields.number("timestamp", 0), Long.MAX_VALUE - 1) + shift;
        ask(
                new PositionRequest.FindTime(topic, "", queueId, timeMillis),
                response,
                found -> response.succeedWithOffset(Math.max(minOffset, ((PositionAnswer.At) found).offset() - shift)));
    }

    private void ask(PositionRequest request, Response response, Consumer<Answer> then) {
        session.request(
                (broker, id) -> broker.positions(id, request),
                answer -> response.unlessRefused(() -> then.accept(answer)).accept(answer));
    }
}
