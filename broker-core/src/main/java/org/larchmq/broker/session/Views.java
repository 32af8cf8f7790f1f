package org.larchmq.broker.session;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.larchmq.message.Trail;

/**
 * What administrators are shown of a broker: immutable copies, safe on any thread. The HTTP API publishes these records under
 * the names of their components. A destination is written {@code queue://NAME} or {@code topic://NAME}.
 */
public interface Views {
    /**
     * One page of a list.
     *
     * @param next  where the next page begins; empty after the last one
     * @param total items on all pages; empty when counting them would mean reading them
     */
    record Page<T>(List<T> items, String next, Optional<Long> total) {
        public Page {
            items = List.copyOf(items);
        }

        /** A list that has only one page. */
        public static <T> Page<T> of(List<T> all) {
            return new Page<>(all, "", Optional.of((long) all.size()));
        }

        public <U> Page<U> map(Function<T, U> convert) {
            return new Page<>(items.stream().map(convert).toList(), next, total);
        }
    }

    /**
     * Messages since this broker began to serve.
     *
     * @param refusedRollbacks requeued without an attempt, because the broker has refused a send of their transaction
     */
    record Counts(
            long in,
            long out,
            long acknowledged,
            long redelivered,
            long deadLettered,
            long expired,
            long dropped,
            long duplicates,
            long superseded,
            long consumerTimeouts,
            long refusedRollbacks) {
        /** Without consumer timeouts and refused rollbacks. */
        public Counts(
                long in,
                long out,
                long acknowledged,
                long redelivered,
                long deadLettered,
                long expired,
                long dropped,
                long duplicates,
                long superseded) {
            this(in, out, acknowledged, redelivered, deadLettered, expired, dropped, duplicates, superseded, 0, 0);
        }

        /** Without superseded messages. */
        public Counts(
                long in,
                long out,
                long acknowledged,
                long redelivered,
                long deadLettered,
                long expired,
                long dropped,
                long duplicates) {
            this(in, out, acknowledged, redelivered, deadLettered, expired, dropped, duplicates, 0);
        }

        /** Without duplicates. */
        public Counts(
                long in, long out, long acknowledged, long redelivered, long deadLettered, long expired, long dropped) {
            this(in, out, acknowledged, redelivered, deadLettered, expired, dropped, 0);
        }
    }

    /**
     * A topic shows the highest unsettled, ready and unacknowledged counts among its subscriptions.
     *
     * @param ready unsettled messages that no consumer or prepared transaction holds
     * @param oldestSeconds age of the first message that is not settled; 0 for none
     * @param inPerSecond average over the last sampling interval, like {@code outPerSecond}
     * @param disposable whether it is a topic of MQTT that holds at most deduplication IDs, and may be deleted at any time
     * @param postponed messages that have used up their attempts, and that the circuit breaker keeps from the dead-letter queue
     * @param circuit the start and last cause of an open circuit
     * @param acknowledgedPerSecond unlike {@code outPerSecond}, it counts neither prefetching nor redeliveries
     * @param literal present, and true, if the name has wildcards and a topic has exactly this name; a pattern may have it too
     */
    record DestinationView(
            String destination,
            long unsettled,
            long delayed,
            int consumers,
            int subscriptions,
            long oldestSeconds,
            boolean paused,
            boolean temporary,
            boolean forDeadLetters,
            Counts counts,
            long ready,
            long unacknowledged,
            double inPerSecond,
            double outPerSecond,
            boolean disposable,
            boolean createdByMqtt,
            long postponed,
            Optional<String> circuit,
            double acknowledgedPerSecond,
            Optional<Boolean> literal) {
        /** Without the rate of acknowledgements. */
        public DestinationView(
                String destination,
                long unsettled,
                long delayed,
                int consumers,
                int subscriptions,
                long oldestSeconds,
                boolean paused,
                boolean temporary,
                boolean forDeadLetters,
                Counts counts,
                long ready,
                long unacknowledged,
                double inPerSecond,
                double outPerSecond,
                boolean disposable,
                boolean createdByMqtt,
                long postponed,
                Optional<String> circuit) {
            this(
                    destination,
                    unsettled,
                    delayed,
                    consumers,
                    subscriptions,
                    oldestSeconds,
                    paused,
                    temporary,
                    forDeadLetters,
                    counts,
                    ready,
                    unacknowledged,
                    inPerSecond,
                    outPerSecond,
                    disposable,
                    createdByMqtt,
                    postponed,
                    circuit,
                    0,
                    Optional.empty());
        }

        /** Without a circuit breaker. */
        public DestinationView(
                String destination,
                long unsettled,
                long delayed,
                int consumers,
                int subscriptions,
                long oldestSeconds,
                boolean paused,
                boolean temporary,
                boolean forDeadLetters,
                Counts counts,
                long ready,
                long unacknowledged,
                double inPerSecond,
                double outPerSecond,
                boolean disposable,
                boolean createdByMqtt) {
            this(
                    destination,
                    unsettled,
                    delayed,
                    consumers,
                    subscriptions,
                    oldestSeconds,
                    paused,
                    temporary,
                    forDeadLetters,
                    counts,
                    ready,
                    unacknowledged,
                    inPerSecond,
                    outPerSecond,
                    disposable,
                    createdByMqtt,
                    0,
                    Optional.empty());
        }
    }

    /**
     * The failures of applications that the broker is waiting out. Each text describes one example, and is empty if there is none.
     *
     * @param refusedSource a queue or subscription whose consumers' transactions fail because their sends are refused
     * @param parkedMessage a message that blocks its group until an operator acts
     */
    record Failures(
            long openCircuits,
            long postponed,
            String circuit,
            String postponedMessage,
            String refusedSource,
            String parkedMessage) {}

    /**
     * @param consumerGroup whether it is the consumer group of RocketMQ clients
     * @param wildcard whether its destination is a pattern
     * @param consumedPerSecond messages that it has settled or skipped, averaged over the last sampling interval
     * @param dropped messages that it has lost to a limit since this broker began to serve
     * @param paused whether it or its topic is paused, by an operator or for a time by a consumer
     */
    record SubscriptionView(
            String destination,
            String name,
            String client,
            boolean durable,
            boolean shared,
            long lag,
            long lagSeconds,
            int consumers,
            String selector,
            long unacknowledged,
            boolean noLocal,
            boolean consumerGroup,
            boolean wildcard,
            double consumedPerSecond,
            long dropped,
            List<String> earlierSelectors,
            boolean paused) {}

    /** Identifies a durable subscription. @param client empty for none */
    record SubscriptionId(String name, String client) {}

    /** @param heldSeconds how long its application has had its oldest message or, if that is unknown, has settled none */
    record ConsumerView(
            String destination,
            long connection,
            String user,
            String client,
            int held,
            int prefetched,
            String selector,
            boolean standby,
            long heldSeconds,
            String application) {
        /** Without an application name. */
        public ConsumerView(
                String destination,
                long connection,
                String user,
                String client,
                int held,
                int prefetched,
                String selector,
                boolean standby,
                long heldSeconds) {
            this(destination, connection, user, client, held, prefetched, selector, standby, heldSeconds, "");
        }

        /** Without the time for which it has held a message. */
        public ConsumerView(
                String destination,
                long connection,
                String user,
                String client,
                int held,
                int prefetched,
                String selector,
                boolean standby) {
            this(destination, connection, user, client, held, prefetched, selector, standby, 0);
        }

        /** For a consumer that does not stand by for the active one of an exclusive queue. */
        public ConsumerView(
                String destination,
                long connection,
                String user,
                String client,
                int held,
                int prefetched,
                String selector) {
            this(destination, connection, user, client, held, prefetched, selector, false);
        }
    }

    /**
     * @param staged messages in its open transactions
     * @param source ldap or oidc; empty for a local user
     * @param application the name that the client gives itself; empty for none
     * @param producerGroups the number of producer groups whose check-backs it answers
     */
    record ConnectionView(
            long id,
            String user,
            String client,
            String address,
            String version,
            long sent,
            int consumers,
            int browsers,
            int transactions,
            long staged,
            int temporaries,
            String protocol,
            Optional<String> source,
            String application,
            int producerGroups) {
        /** Without an application name and producer groups. */
        public ConnectionView(
                long id,
                String user,
                String client,
                String address,
                String version,
                long sent,
                int consumers,
                int browsers,
                int transactions,
                long staged,
                int temporaries,
                String protocol,
                Optional<String> source) {
            this(
                    id,
                    user,
                    client,
                    address,
                    version,
                    sent,
                    consumers,
                    browsers,
                    transactions,
                    staged,
                    temporaries,
                    protocol,
                    source,
                    "",
                    0);
        }
    }

    /**
     * A prepared XA branch, or a half message.
     *
     * @param waitsFor the earlier half that keeps a committed one from being published; otherwise empty
     */
    record TransactionView(
            String id,
            String state,
            long ageSeconds,
            String user,
            int sends,
            long consumes,
            int checks,
            String waitsFor) {
        public TransactionView(
                String id, String state, long ageSeconds, String user, int sends, long consumes, int checks) {
            this(id, state, ageSeconds, user, sends, consumes, checks, "");
        }
    }

    /**
     * The components from {@code timer} on are empty if the message lacks them, or the caller may not read messages.
     *
     * @param timer its key
     * @param keys its JMS_LARCH_KEYS
     * @param group its JMSXGroupID
     * @param preview the beginning of its body
     */
    record ScheduledView(
            String id,
            Instant due,
            String destination,
            int sizeBytes,
            String timer,
            String keys,
            String group,
            String preview) {
        public ScheduledView(String id, Instant due, String destination, int sizeBytes, String timer) {
            this(id, due, destination, sizeBytes, timer, "", "", "");
        }

        public ScheduledView(String id, Instant due, String destination, int sizeBytes) {
            this(id, due, destination, sizeBytes, "");
        }

        public ScheduledView withContents(String keys, String group, String preview) {
            return new ScheduledView(id, due, destination, sizeBytes, timer, keys, group, preview);
        }

        public ScheduledView withoutTimer() {
            return new ScheduledView(id, due, destination, sizeBytes);
        }
    }

    /**
     * A JMSXGroupID that is held or blocked.
     *
     * @param waitingLimitReached whether so many messages wait for all keys of the list together that consumers wait too
     * @param waitingIsMinimum whether the backlog is too long to be counted whole, so that more messages may wait
     */
    record KeyView(
            String name,
            String state,
            int held,
            int waiting,
            int attempts,
            String holder,
            boolean waitingLimitReached,
            boolean waitingIsMinimum) {
        public KeyView(
                String name,
                String state,
                int held,
                int waiting,
                int attempts,
                String holder,
                boolean waitingLimitReached) {
            this(name, state, held, waiting, attempts, holder, waitingLimitReached, false);
        }
    }

    /**
     * What a destination retains.
     *
     * @param since the instant from which a replay is complete
     * @param truncated whether expiry, a broker-wide bound or a filling disk has cut it shorter than its settings
     * @param wildcard whether it is a pattern, which the name does not tell: a topic can have the same one
     */
    record RetentionView(
            String destination, long messages, long sizeBytes, Instant since, boolean truncated, boolean wildcard) {
        /** For a queue or topic. */
        public RetentionView(String destination, long messages, long sizeBytes, Instant since, boolean truncated) {
            this(destination, messages, sizeBytes, since, truncated, false);
        }
    }

    record SettingView(String name, String value, String origin) {}

    /**
     * A message that waits in a queue.
     *
     * @param place   names this message in its queue
     * @param encoded the message up to its body, and the first bytes of the body
     * @param timeMillis when it was first stored, or its delivery time if that is later; 0 if unknown
     * @param consumed whether only retention keeps it
     * @param loggedBefore for a message in memory, the queue offset of the first logged message that follows it; otherwise 0
     * @param deadLetteredBy the durable subscription of a topic that dead-lettered it, if that still exists
     */
    record StoredView(
            String place,
            int deliveries,
            boolean held,
            ByteBuffer encoded,
            int bodyBytes,
            Optional<Trail> trail,
            long timeMillis,
            boolean consumed,
            boolean retained,
            long loggedBefore,
            Optional<SubscriptionId> deadLetteredBy) {
        /** A pending message whose time is not known. */
        public StoredView(
                String place, int deliveries, boolean held, ByteBuffer encoded, int bodyBytes, Optional<Trail> trail) {
            this(place, deliveries, held, encoded, bodyBytes, trail, 0, false, false);
        }

        /** Without what only an export needs. */
        public StoredView(
                String place,
                int deliveries,
                boolean held,
                ByteBuffer encoded,
                int bodyBytes,
                Optional<Trail> trail,
                long timeMillis,
                boolean consumed,
                boolean retained) {
            this(
                    place,
                    deliveries,
                    held,
                    encoded,
                    bodyBytes,
                    trail,
                    timeMillis,
                    consumed,
                    retained,
                    0,
                    Optional.empty());
        }
    }

    /** The destination that has most of something; empty with 0 when none has any. */
    record Peak(String destination, long value) {
        public static final Peak NONE = new Peak("", 0);
    }

    /**
     * What only a walk over all destinations finds. Queues for dead letters do not count for the peaks.
     *
     * @param keyWarning names a destination in which no more messages can wait for their JMSXGroupID; empty for none
     * @param staleGroup names a consumer group whose backlog is older than its topic's retention; empty for none
     * @param mqttDrop names a topic whose MQTT subscription has recently dropped messages; empty for none
     * @param hungConsumer describes the consumer that has held a message longest, from 15 minutes on; empty for none
     */
    record Backlog(
            int queues,
            int topics,
            long consumers,
            long unsettled,
            long deadLetters,
            Peak lag,
            Peak oldestSeconds,
            long heldOrBlockedKeys,
            String keyWarning,
            String staleGroup,
            String mqttDrop,
            String hungConsumer,
            Failures failures,
            Unconsumed unconsumed) {
        /** Without messages that no consumer gets. */
        public Backlog(
                int queues,
                int topics,
                long consumers,
                long unsettled,
                long deadLetters,
                Peak lag,
                Peak oldestSeconds,
                long heldOrBlockedKeys,
                String keyWarning,
                String staleGroup,
                String mqttDrop,
                String hungConsumer,
                Failures failures) {
            this(
                    queues,
                    topics,
                    consumers,
                    unsettled,
                    deadLetters,
                    lag,
                    oldestSeconds,
                    heldOrBlockedKeys,
                    keyWarning,
                    staleGroup,
                    mqttDrop,
                    hungConsumer,
                    failures,
                    new Unconsumed("", "", "", ""));
        }

        /** Without a hung consumer and failures. */
        public Backlog(
                int queues,
                int topics,
                long consumers,
                long unsettled,
                long deadLetters,
                Peak lag,
                Peak oldestSeconds,
                long heldOrBlockedKeys,
                String keyWarning,
                String staleGroup,
                String mqttDrop) {
            this(
                    queues,
                    topics,
                    consumers,
                    unsettled,
                    deadLetters,
                    lag,
                    oldestSeconds,
                    heldOrBlockedKeys,
                    keyWarning,
                    staleGroup,
                    mqttDrop,
                    "",
                    new Failures(0, 0, "", "", "", ""));
        }
    }

    /**
     * Messages that the connected consumers will never get. Each text is empty if there is no such finding.
     *
     * @param unselected describes a durable subscription that keeps a message which none of its consumers selects, or else less than one asks for
     * @param remedy for that subscription, with the command
     * @param discardingTopic the name of a topic without subscriptions that gets messages, while a queue of that name has consumers
     * @param costlyScan describes a queue or subscription whose consumers' selectors read far more messages than they match
     */
    record Unconsumed(String unselected, String remedy, String discardingTopic, String costlyScan) {}

    record StoreView(
            long logBytes,
            long diskFreeBytes,
            long diskReservedBytes,
            boolean acceptsMessages,
            boolean slowsSenders,
            long memoryBytes,
            long memoryLimitBytes) {}

    /** A histogram: each upper bound is twice the one before, and the last bucket has none. */
    record Buckets(long firstBound, List<Long> counts, long sum) {}

    record Latencies(Buckets flushNanos, Buckets flushBytes, Buckets sendNanos) {}

    /**
     * The figures of a whole shard.
     *
     * @param undecided prepared branches and half messages
     * @param missingSettings describes the settings that stay in force although they are not configured; empty for none
     * @param deferredCommits describes the committed halves that have waited for long; empty for none
     * @param groupWithDifferingFilters names a consumer group whose members filter a topic differently; empty for none
     */
    record Figures(
            Backlog backlog,
            Counts counts,
            StoreView store,
            long delayed,
            long undecided,
            Latencies latencies,
            String missingSettings,
            String deferredCommits,
            String groupWithDifferingFilters) {
        /** Without deferred commits and differing filters. */
        public Figures(
                Backlog backlog,
                Counts counts,
                StoreView store,
                long delayed,
                long undecided,
                Latencies latencies,
                String missingSettings) {
            this(backlog, counts, store, delayed, undecided, latencies, missingSettings, "", "");
        }

        /** Without missing settings. */
        public Figures(
                Backlog backlog, Counts counts, StoreView store, long delayed, long undecided, Latencies latencies) {
            this(backlog, counts, store, delayed, undecided, latencies, "");
        }
    }

    /** Writes a destination as administrators name it. */
    static String address(boolean isTopic, String name) {
        return (isTopic ? "topic://" : "queue://") + name;
    }
}
