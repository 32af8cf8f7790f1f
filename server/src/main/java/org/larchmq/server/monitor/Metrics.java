package org.larchmq.server.monitor;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.larchmq.broker.Inspection;
import org.larchmq.broker.access.NamePattern;
import org.larchmq.broker.query.Listings;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.Views.Backlog;
import org.larchmq.broker.session.Views.Counts;
import org.larchmq.broker.session.Views.DestinationView;
import org.larchmq.broker.session.Views.Figures;
import org.larchmq.broker.session.Views.Latencies;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.StoreView;
import org.larchmq.broker.session.Views.SubscriptionView;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.cluster.status.ClusterStatus;
import org.larchmq.cluster.status.ReplicaState;
import org.larchmq.cluster.status.ReplicaStatus;
import org.larchmq.cluster.status.ReplicaStore;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.socket.Disconnects;
import org.larchmq.protocol.socket.SocketUsage;
import org.larchmq.server.json.Json;

/** Builds the metrics of one scrape; docs/reference/metrics.md lists them. Nothing is kept between scrapes. */
public final class Metrics {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private static final int MOST_SERIES = 15_000;
    static final int SERIES_PER_DESTINATION = 16;
    private static final int SERIES_PER_SUBSCRIPTION = 2;
    /** Shown from 0 on, since Prometheus sees no increase in the first sample of a series. */
    private static final Set<ErrorCode> USUAL_REFUSALS = Set.of(
            ErrorCode.AUTHORIZATION,
            ErrorCode.DISK_FULL,
            ErrorCode.MEMORY_FULL,
            ErrorCode.LIMIT_REACHED,
            ErrorCode.MESSAGE_TOO_LARGE,
            ErrorCode.INVALID_DESTINATION);

    private final Exposition out;

    private Metrics(Optional<ShardHealth> shard) {
        out = new Exposition(shard.map(ShardHealth::name));
    }

    /** The metrics of the whole broker, which name no destination. */
    public static byte[] ofBroker(Reading reading, List<Check> checks) throws IOException {
        return ofBroker(reading, checks, Optional.empty());
    }

    /** Like {@link #ofBroker(Reading, List)}, with the age of a continuous backup. */
    public static byte[] ofBroker(Reading reading, List<Check> checks, Optional<ArchiveStatus> archive)
            throws IOException {
        Metrics metrics = new Metrics(reading.shard());
        metrics.out.gauge(
                "larchmq_archive_age_seconds",
                "How far this broker's continuous backup is behind, or the slowest of several; 0 without a backup.",
                archive.map(status -> status.age(reading.at()).toMillis() / 1e3).orElse(0.0));
        metrics.state(reading, checks);
        reading.vitals().ifPresent(metrics::vitals);
        reading.vitals().ifPresent(vitals -> metrics.scrub(vitals, reading.replica()));
        reading.followerStore().ifPresent(store -> metrics.disk(store.freeBytes(), store.reservedBytes()));
        reading.figures().ifPresentOrElse(metrics::messages, metrics::noFailures);
        reading.figures().ifPresent(figures -> metrics.store(figures.store(), figures.latencies()));
        metrics.shards(reading.shard());
        SiteMetrics.addTo(metrics.out, reading.cluster());
        reading.mqtt().ifPresentOrElse(mqtt -> mqtt.addTo(metrics.out), () -> MqttHealth.addZeroCounters(metrics.out));
        metrics.jvm();
        return metrics.out.text();
    }

    /**
     * The metrics of the destinations that match a pattern. A broker that serves no clients says only that: with the leader's
     * series every sum over a cluster would count them several times, and with an error a healthy follower would be down.
     */
    public static byte[] ofDestinations(Node node, NamePattern pattern) throws IOException {
        Metrics metrics = new Metrics(node.inspection()
                .filter(broker -> node.phase() != Node.Phase.STOPPING)
                .flatMap(ShardHealth::read));
        boolean isServing = node.phase() == Node.Phase.SERVING;
        metrics.out.gauge(
                "larchmq_destinations_shown", "1 on the broker that serves clients, otherwise 0.", isServing ? 1 : 0);
        if (!isServing) return metrics.out.text();
        Listings.Filter filter =
                (isTopic, name) -> pattern.matches(isTopic ? DestinationKind.TOPIC : DestinationKind.QUEUE, name, "");
        Page<DestinationView> destinations = node.ask(shard ->
                shard.listings().destinations(filter, Listings.Order.NAME, "", MOST_SERIES / SERIES_PER_DESTINATION));
        Page<SubscriptionView> subscriptions = destinations.items().stream().allMatch(each -> each.subscriptions() == 0)
                ? Page.of(List.of())
                : node.ask(
                        shard -> shard.listings().durableSubscriptions(filter, MOST_SERIES / SERIES_PER_SUBSCRIPTION));
        long series = SERIES_PER_DESTINATION * destinations.total().orElseThrow()
                + SERIES_PER_SUBSCRIPTION * subscriptions.total().orElseThrow();
        if (series > MOST_SERIES) {
            throw AdminError.BAD_REQUEST.because(
                    "the pattern '" + pattern + "' matches " + series + " series, and a scrape has at most "
                            + MOST_SERIES,
                    "use a narrower pattern");
        }
        // A send can create a topic that is named like a wildcard subscription's pattern, which holds the backlog.
        Map<String, DestinationView> byName = new LinkedHashMap<>();
        for (DestinationView view : destinations.items())
            byName.merge(
                    view.destination(),
                    view,
                    BinaryOperator.maxBy(Comparator.comparingInt(DestinationView::subscriptions)));
        byName.values().forEach(metrics::destination);
        subscriptions.items().forEach(metrics::subscription);
        return metrics.out.text();
    }

    private void state(Reading reading, List<Check> checks) {
        out.gauge("larchmq_version", "Always 1; the label has the version.", 1, "version", Node.version());
        out.gauge(
                "larchmq_ready",
                "1 when clients are served here or redirected to a leader.",
                reading.isReady()
                                && reading.shard()
                                        .filter(ShardHealth::refusesClients)
                                        .isEmpty()
                        ? 1
                        : 0);
        out.gauge(
                "larchmq_serving",
                "1 when this broker is standalone or the leader, and serves clients.",
                reading.phase() == Node.Phase.SERVING ? 1 : 0);
        out.gauge(
                "larchmq_recovery_ratio",
                "Fraction of the log that recovery has replayed; a cluster member reports only 0 or 1.",
                reading.recoveredPercent() / 100.0);
        for (Check check : checks)
            out.gauge(
                    "larchmq_check_status",
                    "0 ok, 1 warning, 2 critical.",
                    check.status().ordinal(),
                    "check",
                    Json.word(check.name()));
        reading.certificate().ifPresent(certificate -> {
            out.gauge(
                    "larchmq_certificate_expiry_timestamp_seconds",
                    "Earliest expiry time in the certificate chain.",
                    certificate.expires().getEpochSecond());
            out.gauge(
                    "larchmq_certificate_unusable",
                    "1 when the TLS files cannot be used.",
                    certificate.trouble().isEmpty() ? 0 : 1);
        });
        out.gauge(
                "larchmq_replicas_missing",
                "Unreachable voters and lagging replicas of the active site, or the shortfall from cluster.replicas if greater. Only the leader sees lag.",
                reading.cluster().map(Metrics::missingReplicas).orElse(0L));
    }

    private void shards(Optional<ShardHealth> shard) {
        Optional<ShardHealth.Pending> pending = shard.flatMap(ShardHealth::pending);
        out.gauge(
                "larchmq_shards_unreachable",
                "Shards for which this broker reaches no leader; 0 if there is only one shard.",
                shard.map(ShardHealth::unreachable).orElse(0L));
        out.gauge(
                "larchmq_metadata_lag_versions",
                "Metadata versions that this shard has yet to copy from main.",
                shard.map(ShardHealth::metadataLag).orElse(0L));
        out.gauge(
                "larchmq_partitions_held",
                "Queues and subscriptions that a placement change holds back on this shard, to keep their order.",
                pending.map(ShardHealth.Pending::heldPartitions).orElse(0));
        out.gauge(
                "larchmq_transactions_in_doubt",
                "Parts of cross-shard transactions that wait for their coordinator.",
                pending.map(ShardHealth.Pending::inDoubt).orElse(0));
    }

    private static long missingReplicas(ClusterStatus cluster) {
        List<ReplicaStatus> present = cluster.activeBrokers().stream()
                .filter(member -> member.isReachable() && member.state() != ReplicaState.LAGGING)
                .toList();
        long voters = present.stream().filter(ReplicaStatus::isVoter).count();
        return Math.max(cluster.activeBrokers().size() - present.size(), cluster.wantedVoters() - voters);
    }

    private void vitals(Inspection.Vitals vitals) {
        out.gauge("larchmq_connections", "Open connections of messaging clients.", vitals.connections());
        Map<String, Integer> byProtocol = new TreeMap<>(vitals.connectionsByProtocol());
        byProtocol.putIfAbsent(Client.NATIVE_PROTOCOL, 0);
        byProtocol.forEach((protocol, count) -> out.gauge(
                "larchmq_protocol_connections",
                "Open connections by protocol. A relayed one counts on both the follower and the leader.",
                count,
                "protocol",
                protocol));
        out.gauge(
                "larchmq_heap_live_bytes",
                "Heap in use after garbage collection, plus heap reserved for delivery. It can include garbage.",
                vitals.heap().liveBytes());
        out.gauge(
                "larchmq_heap_limit_bytes",
                "Live heap at which sends are refused or wait (limits.maxHeapPercent).",
                vitals.heap().thresholdBytes(HeapLimit.Level.FULL));
        buffers(vitals.sockets(), vitals.stalled());
        out.gauge("larchmq_connections_limit", "Maximum number of connections.", vitals.maxConnections());
        out.counter(
                "larchmq_logins",
                "Successful logins over HTTP and of messaging clients, including anonymous clients."
                        + " Repeated scrapes count once an hour.",
                vitals.logins());
        out.counter(
                "larchmq_logins_refused", "Failed logins, of messaging clients and over HTTP.", vitals.refusedLogins());
        for (ErrorCode code : ErrorCode.values()) {
            long refused = vitals.refusals().getOrDefault(code, 0L);
            if (refused > 0 || USUAL_REFUSALS.contains(code))
                out.counter(
                        "larchmq_requests_refused",
                        "Sends, commits and other requests of messaging clients that were refused.",
                        refused,
                        "reason",
                        Json.word(code));
        }
    }

    /** A usage that is unknown has no series, which an alert reports. */
    private void buffers(SocketUsage sockets, Disconnects.Count stalled) {
        if (sockets.problem().isEmpty()) {
            out.gauge(
                    "larchmq_socket_buffers_bytes",
                    "Kernel socket buffers that count towards the memory limit; 0 unless cgroup v2 sets a memory limit.",
                    sockets.usedBytes());
            out.gauge(
                    "larchmq_socket_buffers_limit_bytes",
                    "Socket buffers at which connections are reset; 0 unless cgroup v2 sets a memory limit.",
                    sockets.limitBytes());
        }
        String help = "Connections that the broker has closed to free their buffers.";
        out.counter("larchmq_connections_shed", help, sockets.resets().total(), "reason", "socket-buffers");
        out.counter("larchmq_connections_shed", help, stalled.total(), "reason", "stalled");
    }

    private void messages(Figures figures) {
        Backlog backlog = figures.backlog();
        counts("larchmq_", figures.counts());
        out.gauge(
                "larchmq_messages_unsettled",
                "Backlog: pending and unacknowledged messages. A topic counts with its longest subscription backlog.",
                backlog.unsettled());
        out.gauge("larchmq_messages_delayed", "Scheduled messages that are not yet due.", figures.delayed());
        out.gauge("larchmq_dead_letters", "Messages in dead-letter and expiry queues.", backlog.deadLetters());
        out.gauge(
                "larchmq_lag_messages",
                "The longest backlog of a queue or subscription, excluding dead letters.",
                backlog.lag().value());
        out.gauge(
                "larchmq_oldest_message_age_seconds",
                "Age of the oldest message in any backlog, excluding dead-letter queues, expiry queues and the bounded backlogs of absent MQTT clients.",
                backlog.oldestSeconds().value());
        openCircuits(backlog.failures().openCircuits());
        out.gauge(
                "larchmq_messages_postponed",
                "Messages whose dead-lettering the circuit breaker postpones.",
                backlog.failures().postponed());
        out.gauge("larchmq_consumers", "Open consumers.", backlog.consumers());
        out.gauge("larchmq_queues", "Queues, temporary ones included.", backlog.queues());
        out.gauge("larchmq_topics", "Topics, including temporary ones and wildcard patterns.", backlog.topics());
        out.gauge(
                "larchmq_transactions_undecided",
                "Prepared transaction branches and half messages. A branch that an operator has decided counts until it is forgotten.",
                figures.undecided());
    }

    private void counts(String prefix, Counts counts, String... labels) {
        out.counter(
                prefix + "messages_in",
                "Arrivals, including moved and dead-lettered messages. A scheduled message counts when it is due.",
                counts.in(),
                labels);
        out.counter(
                prefix + "messages_out",
                "Deliveries to consumers, including prefetched messages.",
                counts.out(),
                labels);
        out.counter(
                prefix + "messages_acknowledged",
                "Deliveries that were acknowledged, or need no acknowledgement.",
                counts.acknowledged(),
                labels);
        out.counter(
                prefix + "messages_redelivered",
                "Deliveries that the broker marks as JMSRedelivered.",
                counts.redelivered(),
                labels);
        out.counter(
                prefix + "messages_dead_lettered",
                "Messages dead-lettered, or discarded instead by a temporary destination.",
                counts.deadLettered(),
                labels);
        out.counter(
                prefix + "messages_expired",
                "Expired messages that the broker discarded or moved to an expiry queue, counted per subscription.",
                counts.expired(),
                labels);
        out.counter(
                prefix + "messages_dropped",
                "Messages dropped by limit.whenFull=drop-oldest or mqtt.maxQueued, counted per subscription.",
                counts.dropped(),
                labels);
        out.counter(prefix + "messages_duplicate", "Messages dropped by deduplication.", counts.duplicates(), labels);
        out.counter(
                prefix + "messages_superseded",
                "Messages replaced in a last-value queue.",
                counts.superseded(),
                labels);
        consumerTimeouts(prefix, counts.consumerTimeouts(), labels);
        out.counter(
                prefix + "refused_rollbacks",
                "Messages requeued because a send of their transaction was refused.",
                counts.refusedRollbacks(),
                labels);
    }

    private void store(StoreView store, Latencies latencies) {
        out.gauge("larchmq_log_bytes", "Length of the commit log.", store.logBytes());
        disk(store.diskFreeBytes(), store.diskReservedBytes());
        out.gauge("larchmq_memory_bytes", "Memory used by messages that are kept only in memory.", store.memoryBytes());
        out.gauge("larchmq_memory_limit_bytes", "The setting limits.memoryBudget.", store.memoryLimitBytes());
        out.histogram("larchmq_flush_seconds", "Latency of a log flush (fsync).", latencies.flushNanos(), 1e9);
        out.histogram("larchmq_batch_bytes", "Bytes that one flush makes durable.", latencies.flushBytes(), 1);
        out.histogram(
                "larchmq_send_seconds",
                "Commit latency of non-transacted sends whose confirmation waits for the log, sampled 1 in 64.",
                latencies.sendNanos(),
                1e9);
    }

    private void disk(long freeBytes, long reservedBytes) {
        out.gauge(
                "larchmq_disk_free_bytes",
                "Free space on the commit log's disk; lowered while another disk of the data directory is nearly full.",
                freeBytes);
        out.gauge(
                "larchmq_disk_reserved_bytes",
                "Free space below which sends to the log are refused or wait (store.reserved).",
                reservedBytes);
    }

    /** A leader has two scrubs, which may find the same damage: one at its election, and the periodic one of every replica. */
    private void scrub(Inspection.Vitals vitals, Optional<ReplicaStore> replica) {
        long readBytes = vitals.scrubbedBytes()
                + replica.map(ReplicaStore::scrubbedBytes).orElse(0L);
        long damaged = Math.max(
                vitals.damagedPlaces(), replica.map(ReplicaStore::damagedPlaces).orElse(0L));
        out.counter("larchmq_scrub_read_bytes", "Bytes read by the scrub.", readBytes);
        out.gauge(
                "larchmq_scrub_damaged_places", "Corrupt ranges found by the scrub, including repaired ones.", damaged);
    }

    /** A follower has the series that alerts use, so that its first timeout as the leader is an increase. */
    private void noFailures() {
        openCircuits(0);
        consumerTimeouts("larchmq_", 0);
    }

    private void openCircuits(long count) {
        out.gauge("larchmq_circuits_open", "Open circuits in destinations that have a backlog.", count);
    }

    private void consumerTimeouts(String prefix, long count, String... labels) {
        out.counter(
                prefix + "consumer_timeouts", "Times that a consumer has exceeded consumers.timeout.", count, labels);
    }

    private void destination(DestinationView view) {
        String[] labels = {"destination", view.destination()};
        counts("larchmq_destination_", view.counts(), labels);
        out.gauge(
                "larchmq_destination_messages_unsettled",
                "Backlog: pending and unacknowledged messages. A topic counts with its longest subscription backlog.",
                view.unsettled(),
                labels);
        out.gauge(
                "larchmq_destination_messages_delayed",
                "Scheduled messages that are not yet due.",
                view.delayed(),
                labels);
        out.gauge(
                "larchmq_destination_oldest_message_age_seconds",
                "Age of the oldest message in the backlog.",
                view.oldestSeconds(),
                labels);
        out.gauge("larchmq_destination_consumers", "Open consumers.", view.consumers(), labels);
        out.gauge(
                "larchmq_destination_circuit_open",
                "1 while the circuit of the queue, or of a subscription, is open.",
                view.circuit().isPresent() ? 1 : 0,
                labels);
    }

    private void subscription(SubscriptionView view) {
        String[] labels = {"destination", view.destination(), "subscription", view.name(), "client", view.client()};
        out.gauge(
                "larchmq_subscription_lag_messages",
                "Consumer lag: the backlog of a durable subscription.",
                view.lag(),
                labels);
        out.gauge(
                "larchmq_subscription_lag_seconds",
                "Age of the oldest message in a durable subscription's backlog.",
                view.lagSeconds(),
                labels);
    }

    private void jvm() {
        var heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        out.gauge("jvm_memory_used_bytes", "Heap in use.", heap.getUsed(), "area", "heap");
        out.gauge("jvm_memory_max_bytes", "Maximum heap size.", heap.getMax(), "area", "heap");
        out.gauge(
                "jvm_threads_current",
                "Live threads.",
                ManagementFactory.getThreadMXBean().getThreadCount());
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            out.counter(
                    "jvm_gc_seconds",
                    "Time spent collecting garbage.",
                    collector.getCollectionTime() / 1e3,
                    "gc",
                    collector.getName());
        }
        out.gauge(
                "process_start_time_seconds",
                "When the process started.",
                ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        out.counter(
                "process_cpu_seconds",
                "CPU time of the process.",
                ProcessHandle.current()
                                .info()
                                .totalCpuDuration()
                                .orElse(Duration.ZERO)
                                .toMillis()
                        / 1e3);
    }
}
