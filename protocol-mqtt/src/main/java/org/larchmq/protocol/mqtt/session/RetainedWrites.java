package org.larchmq.protocol.mqtt.session;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.protocol.mqtt.message.Publication;
import org.larchmq.protocol.mqtt.message.TopicFilter;
import org.larchmq.protocol.mqtt.message.Topics;
import org.larchmq.protocol.mqtt.packet.Packet;
import org.larchmq.protocol.mqtt.retained.RetainedMessages;
import org.larchmq.protocol.session.EdgeSession;

/**
 * The retained publications that are sent, but not yet accepted. A subscription that is created meanwhile may have missed such a
 * message, so it waits for them before it reads the retained values.
 */
@NullMarked
public final class RetainedWrites {
    private final RetainedMessages retained;
    private final BrokerDoor door;
    private final Map<String, ArrayDeque<Write>> byTopic = new HashMap<>();
    private long lastNumber;
    private long lastMillis;

    public RetainedWrites(RetainedMessages retained, BrokerDoor door) {
        this.door = door;
        this.retained = retained;
    }

    /**
     * Call it in the order of the publications, send in the write's {@linkplain Write#hasTurn turn}, and close it whatever happens.
     *
     * @throws ProtocolException if the message cannot be retained
     */
    public Write begin(Publication message, EdgeSession sender) {
        var write = new Write(
                sender,
                message.topic(),
                message.payload().hasRemaining()
                        ? reserve(withDefaultExpiry(message).sentBy(sender.stampedUser()))
                        : null);
        ArrayDeque<Write> writes = byTopic.computeIfAbsent(message.topic(), absent -> new ArrayDeque<>(1));
        Write previous = writes.peekLast();
        if (previous != null)
            write.turn = sender.hasOtherShards() && !sender.equals(previous.sender) ? previous.turn + 1 : previous.turn;
        writes.add(write);
        lastMillis = message.publishedMillis();
        return write;
    }

    private RetainedMessages.Reservation reserve(Publication message) {
        return retained.reserve(message.topic(), message.encode(), message.expirationMillis());
    }

    /** The broker gives the published message its topic's time to live, and the retained copy must expire with it. */
    private Publication withDefaultExpiry(Publication message) {
        long millis = message.expirationMillis() == 0 ? door.timeToLiveMillis(Topics.nameOf(message.topic())) : 0;
        return millis == 0 ? message : message.expiringAfter(Math.min(Packet.NEVER, 1 + (millis - 1) / 1000));
    }

    /** Another protocol has set a topic's value, which the publications in progress must not undo. */
    public void supersede(String topic) {
        ArrayDeque<Write> writes = byTopic.get(topic);
        if (writes != null) writes.forEach(write -> write.isSuperseded = true);
    }

    /** The number of the latest write. */
    public long lastNumber() {
        return lastNumber;
    }

    /** When the latest write was published. */
    public long lastMillis() {
        return lastMillis;
    }

    /** Returns an unfinished write that matches a filter, and has at most this number. */
    public @Nullable Write findUnfinished(TopicFilter filter, long upToNumber) {
        for (ArrayDeque<Write> writes : byTopic.values()) {
            Write oldest = writes.getFirst();
            if (oldest.number <= upToNumber && filter.matches(oldest.topic)) return oldest;
        }
        return null;
    }

    private static void startTurn(ArrayDeque<Write> writes) {
        for (Write write : writes) {
            if (!write.hasTurn()) return;
            if (write.send != null) write.send.run();
        }
    }

    /** One change of a topic's retained value. */
    public final class Write {
        private final long number = ++lastNumber;
        private final EdgeSession sender;
        private final String topic;
        /** Null to delete the value. */
        private final RetainedMessages.@Nullable Reservation reservation;

        private final List<Runnable> waiting = new ArrayList<>(0);
        private long turn;
        private @Nullable Runnable send;
        private boolean isSuperseded;

        private Write(EdgeSession sender, String topic, RetainedMessages.@Nullable Reservation reservation) {
            this.sender = sender;
            this.topic = topic;
            this.reservation = reservation;
        }

        /** Sessions can overtake each other on the way to another shard, so they take turns at a topic. */
        public boolean hasTurn() {
            return requireNonNull(byTopic.get(topic)).getFirst().turn == turn;
        }

        /** For a write that has to wait. The task runs within another write's {@link #close}, so it must defer its work. */
        public void awaitTurn(Runnable task) {
            send = task;
        }

        /** Sends are confirmed out of order, but the value that was sent last must win. */
        public void commit() {
            if (isSuperseded) return;
            if (reservation == null) retained.clear(topic);
            else reservation.commit();
            for (Write earlier : requireNonNull(byTopic.get(topic))) {
                if (earlier.number >= number) break;
                earlier.isSuperseded = true;
            }
        }

        public void whenClosed(Runnable task) {
            waiting.add(task);
        }

        public void close() {
            ArrayDeque<Write> writes = byTopic.get(topic);
            if (writes == null || !writes.remove(this)) return;
            if (writes.isEmpty()) byTopic.remove(topic);
            else if (writes.getFirst().turn > turn) startTurn(writes);
            if (reservation != null) reservation.cancel();
            waiting.forEach(Runnable::run);
        }
    }
}
