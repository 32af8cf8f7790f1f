package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;

/** What a subscription must deliver, told by a plain list of its messages that somebody looks through each time. */
final class Expected {
    /** What the brokers of these tests let a consumer hold. */
    private static final int MOST_HELD = 12;

    static final BrokerSettings SETTINGS = SimulatedBroker.SETTINGS.with(
            new BrokerSettings.Limits(1 << 20, 1 << 20, 10_000, 1 << 20, 100, 1_000, MOST_HELD));

    /** Those that are neither settled nor dead, by number. */
    private final TreeMap<Long, Message> messages = new TreeMap<>();

    private final List<Message> dead = new ArrayList<>();
    /** Until when keys rest, since a message of theirs has failed. */
    private final Map<String, Long> restsUntilMillis = new HashMap<>();
    /** The same, also for keys whose message has expired meanwhile, and may be settled. */
    private final Map<String, Long> mayRestUntilMillis = new HashMap<>();

    private final long[] delaysMillis;
    private final LongSupplier clockMillis;
    private long lastTurn;

    /** Messages that fail come again at once. */
    Expected() {
        this(new long[1], () -> 0);
    }

    /** @param delaysMillis before the second attempt, the third and so on; the last one repeats */
    Expected(long[] delaysMillis, LongSupplier clockMillis) {
        this.delaysMillis = delaysMillis;
        this.clockMillis = clockMillis;
    }
    /** By priority: whether messages are in the log, if only for want of memory, and not committed. */
    private IntPredicate hasUncommitted = priority -> false;

    /** A message as one subscription has it. */
    static final class Message {
        final long number;
        final int priority;
        final String colour;
        private boolean isPersistent;
        private long expiresAtMillis;
        /** Its place among the others: a later one when it was brought back from the dead letters. */
        private long turn;

        private long readyAtMillis;
        private int attempts;
        private boolean maybeSeen;
        private boolean isPerhapsFlagged;
        private boolean isHeld;
        /** Null for a message without a key, which belongs to nobody in particular. */
        private String key;

        private Receiver holder;

        /** @param expiresAtMillis {@link Long#MAX_VALUE} for never */
        Message(long number, int priority, String colour, boolean isPersistent, long expiresAtMillis) {
            this.number = number;
            this.priority = priority;
            this.colour = colour;
            this.isPersistent = isPersistent;
            this.expiresAtMillis = expiresAtMillis;
        }

        /** Higher priorities go first, and of messages of one delivery mode the older one (3.4.10, 6.2.9). */
        private boolean goesBefore(Message other) {
            if (priority != other.priority) return priority > other.priority;
            return isPersistent == other.isPersistent && turn < other.turn;
        }

        private void assertCount(int count, String story) {
            int least = attempts == 0 && maybeSeen ? 2 : attempts + 1;
            int most = attempts == 0 && isPerhapsFlagged ? 2 : least;
            assertThat(count).as(story + "count of " + this).isBetween(least, most);
        }

        /** Gives it a key (JMSXGroupID): one consumer at a time has messages of it. */
        Message withKey(String group) {
            key = group;
            return this;
        }

        boolean isExpired(long nowMillis) {
            return expiresAtMillis <= nowMillis;
        }

        void mayHaveBeenSeen() {
            maybeSeen = true;
        }

        @Override
        public String toString() {
            return (isPersistent ? "message " : "non-persistent ") + number + " of priority " + priority + ", " + colour
                    + (key == null ? "" : ", of " + key);
        }
    }

    /** A consumer as its client sees it, with what it was delivered and has not settled. */
    static final class Receiver {
        final SimulatedClient client;
        final int id;
        final Wanted wanted;
        final Expected from;
        private final TreeMap<Long, Message> held = new TreeMap<>();
        private long credit;
        private long lastSequence;
        private long lastHanded;
        private boolean isClosed;

        Receiver(SimulatedClient client, int id, Wanted wanted, Expected from, int credit) {
            this.client = client;
            this.id = id;
            this.wanted = wanted;
            this.from = from;
            this.credit = credit;
        }

        void addCredit(int messages) {
            credit += messages;
        }

        /** Its credit was taken back. */
        void revokeCredit() {
            credit = 0;
        }

        /** Its application is handed a delivery. Returns the last one that it was handed so far. */
        long handed(long sequence) {
            lastHanded = Math.max(lastHanded, sequence);
            return lastHanded;
        }

        boolean isOpen() {
            return !isClosed;
        }

        /** False when it was closed before. */
        boolean close() {
            boolean wasOpen = !isClosed;
            isClosed = true;
            return wasOpen;
        }

        Collection<Message> held() {
            return held.values();
        }

        /** Checks that a delivery is of a message whose turn it is. */
        void delivered(Delivery delivery, long nowMillis, String story) {
            Message message = from.messages.get(delivery.messageSequence());
            assertThat(message).as(story + "it is settled").isNotNull();
            assertThat(from.waiting(wanted, nowMillis)).as(story + "waiting").contains(message);
            assertThat(from.waiting(wanted, nowMillis)
                            .filter(other -> message.key == null && other.key == null && other.goesBefore(message))
                            .filter(other ->
                                    other.priority == message.priority || !from.hasUncommitted.test(other.priority)))
                    .as(story + "has its turn before " + message)
                    .isEmpty();
            message.assertCount(delivery.count(), story);
            assertThat(canTake()).as(story + "can take " + message).isTrue();
            from.assertOrderOfKey(message, this, nowMillis, story);
            assertThat(from.restsUntilMillis.getOrDefault(message.key, 0L) > nowMillis)
                    .as(story + "its key rests")
                    .isFalse();
            credit--;
            message.isHeld = true;
            message.holder = this;
            held.put(delivery.sequence(), message);
            lastSequence = delivery.sequence();
        }

        /** Whether it has credit, reads, and does not hold too much, nor leaves too much behind one that it holds. */
        private boolean canTake() {
            long span = held.isEmpty() ? 0 : lastSequence + 1 - held.firstKey();
            return !isClosed && credit > 0 && client.isWritable && held.size() < MOST_HELD && span < 8 * MOST_HELD;
        }

        /** Checks that it has all that it can have. */
        void assertServed(long nowMillis, String story) {
            if (canTake())
                assertThat(from.waiting(wanted, nowMillis)
                                .filter(message -> from.hasFreeKey(message) && !from.mayRest(message, nowMillis)))
                        .as(story + "is forgotten")
                        .isEmpty();
        }

        /** The last deliveries that it was given, at most so many: a range as in {@link #someDeliveries}. */
        long[] lastDeliveries(int most) {
            long end = held.isEmpty() ? 1 : held.lastKey() + 1;
            long from = Math.max(1, end - most);
            return new long[] {id, from, end - from};
        }

        /** A range of deliveries of which it may hold some: its id, the first one, and how many. */
        long[] someDeliveries(Random random) {
            if (held.isEmpty()) return new long[] {id, 1, 1};
            long first = held.firstKey();
            long from = first + random.nextInt((int) (held.lastKey() - first) + 1);
            return new long[] {id, from, 1 + random.nextInt(random.nextInt(4) == 0 ? 1_000 : 4)};
        }

        /** It lets go of what it holds of a range. */
        List<Message> take(long[] range) {
            Map<Long, Message> part = held.subMap(range[1], range[1] + range[2]);
            List<Message> taken = List.copyOf(part.values());
            part.clear();
            return taken;
        }
    }

    /** @param byPriority whether messages of a priority may not be there yet, since they are not committed */
    void hasUncommitted(IntPredicate byPriority) {
        hasUncommitted = byPriority;
    }

    void add(Message message) {
        message.turn = ++lastTurn;
        messages.put(message.number, message);
    }

    /** Those that are not expired and are wanted, whoever holds them. */
    private Stream<Message> there(Wanted wanted, long nowMillis) {
        return messages.values().stream()
                .filter(message -> message.expiresAtMillis > nowMillis && wanted.includes(message));
    }

    /** Those of them that nobody holds, and that need not wait for their next attempt. */
    private Stream<Message> waiting(Wanted wanted, long nowMillis) {
        return there(wanted, nowMillis).filter(message -> !message.isHeld && message.readyAtMillis <= nowMillis);
    }

    /** Whether a message of the same key has failed, perhaps, and its delay is not over. */
    private boolean mayRest(Message message, long nowMillis) {
        return restsUntilMillis.getOrDefault(message.key, 0L) > nowMillis
                || mayRestUntilMillis.getOrDefault(message.key, 0L) > nowMillis;
    }

    /** Whether nobody holds a message of its key. */
    private boolean hasFreeKey(Message message) {
        return message.key == null || ofKey(message).noneMatch(other -> other.isHeld);
    }

    private Stream<Message> ofKey(Message message) {
        return messages.values().stream().filter(other -> message.key.equals(other.key));
    }

    /** Messages that waited for their key may come behind others that were sent after them. */
    private void assertOrderOfKey(Message message, Receiver to, long nowMillis, String story) {
        if (message.key == null) return;
        assertThat(ofKey(message).filter(other -> other.isHeld && other.holder != to))
                .as(story + "of the same key as " + message + ", and another one has it")
                .isEmpty();
        assertThat(waiting(to.wanted, nowMillis)
                        .filter(other -> message.key.equals(other.key)
                                && message.priority == other.priority // a key is in order within each priority
                                && other.goesBefore(message)))
                .as(story + "of the same key, and before " + message)
                .isEmpty();
    }

    /** Checks that a browser has shown all that is there in the order of delivery (8.9). */
    void assertShown(List<Delivery> shown, Wanted wanted, long nowMillis, String story) {
        Set<Message> left = there(wanted, nowMillis).collect(Collectors.toSet());
        for (Delivery delivery : shown) {
            Message message = messages.get(delivery.messageSequence());
            assertThat(left.remove(message)).as(story + "there is " + message).isTrue();
            assertThat(left).as(story + "goes before " + message).noneMatch(other -> other.goesBefore(message));
            message.assertCount(delivery.count(), story);
        }
        assertThat(left).as(story + "not shown").isEmpty();
    }

    /** Has a client settle all that its consumer can get; returns the numbers of the messages. */
    static List<Long> takeAll(SimulatedBroker broker, SimulatedClient client, int consumerId) {
        for (int before = -1; before < client.deliveries.size(); ) {
            before = client.deliveries.size();
            broker.run();
            client.acknowledge(false, reply -> {}, new long[] {consumerId, 1, 100_000});
        }
        broker.run();
        return client.deliveries.stream().map(Delivery::messageSequence).toList();
    }

    // ---- what becomes of messages

    /** What was about to be delivered to a consumer with a selector may be flagged after a restart, though it was not. */
    void restarted() {
        messages.values().forEach(message -> message.isPerhapsFlagged = true);
        restsUntilMillis.clear();
        mayRestUntilMillis.clear();
        messages.values().forEach(this::rest);
    }

    /** A key must rest for a message until that is ready or expires, and may until the broker notices the expiry. */
    private void rest(Message message) {
        if (message.key == null) return;
        restsUntilMillis.merge(message.key, Math.min(message.readyAtMillis, message.expiresAtMillis), Math::max);
        mayRestUntilMillis.merge(message.key, message.readyAtMillis, Math::max);
    }

    /** An unclean stop loses them. */
    void forgetNonPersistent() {
        messages.values().removeIf(message -> !message.isPersistent);
    }

    List<Message> thoseLeft(List<Message> of) {
        return of.stream().filter(messages::containsValue).toList();
    }

    void settle(Collection<Message> settled) {
        messages.values().removeAll(new HashSet<>(settled));
    }

    static void comeBack(Collection<Message> back) {
        back.forEach(message -> message.isHeld = false);
    }

    void attemptFailed(Message message) {
        long delay = delaysMillis[Math.min(message.attempts, delaysMillis.length - 1)];
        attemptFailed(message, delay == 0 ? 0 : clockMillis.getAsLong() + delay);
    }

    /** @param readyAtMillis when it may be delivered again; {@link Long#MAX_VALUE} for never */
    void attemptFailed(Message message, long readyAtMillis) {
        message.isHeld = false;
        if (++message.attempts < SimulatedBroker.MAX_DELIVERIES && readyAtMillis < Long.MAX_VALUE) {
            message.readyAtMillis = readyAtMillis;
            rest(message);
        } else {
            messages.remove(message.number);
            dead.add(message);
        }
    }

    // ---- what an administrator does

    /** Takes out what nobody holds and is wanted. */
    List<Message> takeOut(Wanted wanted, long nowMillis) {
        List<Message> taken =
                there(wanted, nowMillis).filter(message -> !message.isHeld).toList();
        settle(taken);
        return taken;
    }

    /** The dead letters with these numbers come back as new messages that do not expire, in this order. */
    void bringBack(List<Long> numbers) {
        for (long number : numbers) {
            Message message = dead.stream()
                    .filter(each -> each.number == number)
                    .findFirst()
                    .orElseThrow();
            dead.remove(message);
            message.attempts = 0;
            message.maybeSeen = false;
            message.isPerhapsFlagged = false;
            message.isPersistent = true;
            message.expiresAtMillis = Long.MAX_VALUE;
            message.readyAtMillis = 0;
            add(message);
        }
    }

    /** Numbers of those that wait, or are held. */
    List<Long> unsettled(long nowMillis) {
        return numbers(messages.values().stream().filter(message -> message.expiresAtMillis > nowMillis));
    }

    /** Dead letters do not expire. */
    List<Long> dead() {
        return numbers(dead.stream());
    }

    private static List<Long> numbers(Stream<Message> of) {
        return of.map(message -> message.number).toList();
    }
}
