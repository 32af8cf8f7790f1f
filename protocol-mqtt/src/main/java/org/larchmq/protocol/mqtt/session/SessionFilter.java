package org.larchmq.protocol.mqtt.session;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.protocol.mqtt.message.TopicFilter;

/** A filter of a session. The session's record lists it before its subscription is created, and until that is deleted. */
@NullMarked
public final class SessionFilter {
    /** Records hold these names. */
    public enum State {
        /** The subscription may not exist yet. */
        CREATING,
        ACTIVE,
        /** The user has lost the permission. The subscription keeps its messages in case that is undone. */
        SUSPENDED,
        /** The subscription may still exist. */
        DELETING
    }

    /** @param subscriptionId 0 for none */
    public record Options(int qos, boolean noLocal, boolean retainAsPublished, int subscriptionId) {}

    public static final Comparator<SessionFilter> OLDEST_FIRST = Comparator.comparingLong(filter -> filter.rank);

    private final TopicFilter topics;
    private final Set<Flight.Key> unanswered = new LinkedHashSet<>(0);
    private Options options;
    private State state = State.CREATING;
    private int generation = 1;
    private long rank;
    private @Nullable String retainedAfter;
    private long subscribedMillis;

    public SessionFilter(TopicFilter topics, Options options) {
        this.topics = topics;
        this.options = options;
    }

    public String text() {
        return topics.text();
    }

    /** The text from which the subscription's name is made. No filter has a digit after a {@code #}. */
    public String label() {
        return generation == 1 ? text() : text() + "#" + generation;
    }

    void nextGeneration() {
        generation++;
    }

    void rank(long position) {
        rank = position;
    }

    /** Whether its subscription was created first. The session's record lists the filters in this order. */
    public boolean isOlderThan(SessionFilter other) {
        return rank < other.rank;
    }

    public TopicFilter topics() {
        return topics;
    }

    public Options options() {
        return options;
    }

    public void options(Options changed) {
        options = changed;
    }

    public State state() {
        return state;
    }

    public void state(State next) {
        state = next;
    }

    /** The deliveries that had begun at UNSUBSCRIBE, and must still be completed (MQTT-3.10.4-3). The caller may change the set. */
    public Set<Flight.Key> unanswered() {
        return unanswered;
    }

    /** Whether the subscription is kept only for its {@link #unanswered} deliveries. */
    public boolean isCompleting() {
        return state == State.DELETING && !unanswered.isEmpty();
    }

    /** The topic after which the client is still owed retained messages: empty for all of them, null for none. */
    public @Nullable String retainedAfter() {
        return retainedAfter;
    }

    public void retainedAfter(@Nullable String topic) {
        retainedAfter = topic;
    }

    /** Notes that a SUBSCRIBE has asked for all retained messages. */
    public void requestRetained(long nowMillis) {
        retainedAfter = "";
        subscribedMillis = nowMillis;
    }

    /** The time of that SUBSCRIBE. While any message is owed, so are the values published since, whatever their topics. */
    public long subscribedMillis() {
        return subscribedMillis;
    }

    void encode(ByteWriter out) {
        out.putString(text()).putString(state.name()).putByte(options.qos);
        out.putByte(options.noLocal ? 1 : 0)
                .putByte(options.retainAsPublished ? 1 : 0)
                .putInt(options.subscriptionId);
        out.putInt(generation).putByte(retainedAfter == null ? 0 : 1);
        if (retainedAfter != null) out.putString(retainedAfter).putLong(subscribedMillis);
    }

    static SessionFilter decode(ByteReader in) {
        TopicFilter topics = TopicFilter.parse(in.getString());
        State state = State.valueOf(in.getString());
        var filter =
                new SessionFilter(topics, new Options(in.getByte(), in.getByte() != 0, in.getByte() != 0, in.getInt()));
        filter.state = state;
        filter.generation = in.getInt();
        if (in.getByte() != 0) {
            filter.retainedAfter = in.getString();
            filter.subscribedMillis = in.getLong();
        }
        return filter;
    }
}
