package org.larchmq.protocol.rocketmq.emulation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.session.EdgeDelivery;
import org.larchmq.protocol.session.EdgeSession;

/**
 * Finds the delivery that a consumer reports as failed. The client quotes the message's commit log offset, so that field carries
 * a token. Each session counts its tokens from a random start.
 */
@NullMarked
public final class Retries {
    private static final OnReturn DEAD_LETTER = new OnReturn(OnReturn.AS_SET, "rejected by the consumer", "");
    private static final String CAUSE = "the listener failed";

    private record Report(long delayLevel, long maxRetries) {}

    /** @param foreignReport a failure that the client has reported on another connection */
    record Delivered(
            long token, String group, String uniqueKey, EdgeDelivery delivery, AtomicReference<Report> foreignReport) {
        Delivered(long token, String group, String uniqueKey, EdgeDelivery delivery) {
            this(token, group, uniqueKey, delivery, new AtomicReference<>());
        }
    }

    private final EdgeSession session;
    private final Map<Long, Delivered> uncommitted = new LinkedHashMap<>(2);
    private final Map<Long, Delivered> ofAllSessions;
    private final long firstToken = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);
    private long nextToken = firstToken;

    Retries(EdgeSession session, Map<Long, Delivered> ofAllSessions) {
        this.ofAllSessions = ofAllSessions;
        this.session = session;
    }

    long nextToken() {
        return nextToken++;
    }

    void remember(Delivered message) {
        uncommitted.put(message.token, message);
        ofAllSessions.put(message.token, message);
    }

    EdgeDelivery forget(Delivered message) {
        uncommitted.remove(message.token);
        ofAllSessions.remove(message.token);
        return message.delivery;
    }

    void committed(Delivered message) {
        EdgeDelivery delivery = forget(message);
        Report report = message.foreignReport.get();
        if (report == null) delivery.acknowledge();
        else fail(delivery, report);
    }

    /**
     * A client with several name servers can have a connection through each, and report a failure on another one than it commits
     * on. That commit then fails the message. A token of an ended session succeeds too, since its message was requeued.
     */
    public void sentBack(Json fields, Consumer<Answer> done) {
        long token = fields.number("offset", -1);
        var report = new Report(fields.number("delayLevel", 0), fields.number("maxReconsumeTimes", -1));
        Delivered own = uncommitted.get(token);
        Delivered foreign = ofAllSessions.get(token);
        if (own != null) fail(own.delivery, report);
        else if (token >= firstToken && token < nextToken) throw notHeld();
        else if (foreign != null && foreign.group.equals(fields.text("group"))) foreign.foreignReport.set(report);
        session.sync(done);
    }

    private static void fail(EdgeDelivery delivery, Report report) {
        long level = report.delayLevel;
        if (level < 0 || (report.maxRetries >= 0 && delivery.deliveryCount() > report.maxRetries)) {
            delivery.fail(DEAD_LETTER);
        } else {
            long delayMillis = level == 0 ? OnReturn.AS_SET : SystemProperties.delayOfLevelMillis(level);
            delivery.fail(new OnReturn(delayMillis, "", CAUSE));
        }
    }

    /**
     * A consumer sends a copy to its retry topic when sending back has failed, and an orderly one when it gives a message up. The
     * original is failed instead. If the copy is refused, the client retries locally; an orderly one would then never move on.
     *
     * @param token null if the listener has removed it, or an older broker has delivered the message
     */
    public void sentCopy(
            String group, String uniqueKey, @Nullable String token, boolean isExhausted, Consumer<Answer> done) {
        Optional<Delivered> original = find(group, uniqueKey, token);
        if (original.isPresent()) original.get().delivery.fail(isExhausted ? DEAD_LETTER : OnReturn.causedBy(CAUSE));
        else if (!isExhausted || isHeldElsewhere(group, uniqueKey)) throw notHeld();
        session.sync(done);
    }

    /** The client's next commit on that other connection would acknowledge the message. */
    private boolean isHeldElsewhere(String group, String uniqueKey) {
        return ofAllSessions.values().stream()
                .anyMatch(each -> !uncommitted.containsKey(each.token)
                        && each.uniqueKey.equals(uniqueKey)
                        && each.group.equals(group));
    }

    private Optional<Delivered> find(String group, String uniqueKey, @Nullable String token) {
        List<Delivered> matches = uncommitted.values().stream()
                .filter(each -> each.delivery.isHeld() && each.group.equals(group))
                .filter(each ->
                        token == null ? each.uniqueKey.equals(uniqueKey) : token.equals(Long.toString(each.token)))
                .toList();
        if (matches.size() > 1)
            throw ProtocolException.malformed("a failed message must keep its property " + SystemProperties.TOKEN);
        return matches.stream().findFirst();
    }

    private static ProtocolException notHeld() {
        return new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                "the consumer does not hold this message; send a message back before its offset is committed");
    }
}
