package org.larchmq.broker.topology;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.ShardQueries;
import org.larchmq.broker.ownership.ShardQuery;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Answer.Presence;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Wildcards;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether a queue or topic exists on any shard, without creating it. Confined to the shard's event loop. */
@NullMarked
public final class DestinationLookup {
    private static final Logger LOG = LoggerFactory.getLogger(DestinationLookup.class);
    private static final int MAX_WARNINGS = 1_000;

    /**
     * Starts a subject whose reply is a {@link Presence}, or nothing if it is absent. No name has a control character, so a
     * shard of release 0.3 replies with nothing.
     */
    private static final String WITH_PATTERNS = "\n";

    private final ShardState state;
    private final Destinations destinations;
    private final Ownership ownership;
    private final ShardQueries queries;
    private final Set<String> warned = new HashSet<>();
    private final Set<String> claimed = new HashSet<>();

    public DestinationLookup(ShardState state, Destinations destinations, Ownership ownership, ShardQueries queries) {
        this.state = state;
        this.destinations = destinations;
        this.ownership = ownership;
        this.queries = queries;
        queries.serve(ShardQuery.Kind.QUEUE, (query, reply) -> reply.accept(existence(false, query.subject())));
        queries.serve(ShardQuery.Kind.TOPIC, (query, reply) -> reply.accept(topicReport(query.subject())));
    }

    private ShardReport existence(boolean isTopic, String name) {
        return exists(isTopic, name) ? ShardReport.CLEAR.withItems(List.of(name)) : ShardReport.CLEAR;
    }

    private ShardReport topicReport(String subject) {
        if (!subject.startsWith(WITH_PATTERNS)) {
            // only the creation of a subscription heeds this obstacle; a lookup reads the items
            List<String> obstacles = destinations.obstaclesToNewObjects();
            return ShardReport.ofObstacles(obstacles)
                    .withItems(existence(true, subject).items());
        }
        Presence presence = ofPatterns(subject.substring(WITH_PATTERNS.length()));
        return presence == Presence.ABSENT ? ShardReport.CLEAR : ShardReport.CLEAR.withItems(List.of(presence.name()));
    }

    /** Answers a {@link Presence}, or SHARD_UNAVAILABLE if that depends on a shard that does not reply; now or later. */
    void find(DestinationKind kind, String name, Consumer<Answer> done) {
        search(kind, name, answer -> {
            if (answer == Presence.SUBSCRIBED && !Wildcards.isPattern(name)) warnOfNewTopic(name);
            done.accept(answer);
        });
    }

    private void warnOfNewTopic(String name) {
        if (claimed.size() >= MAX_WARNINGS || !claimed.add(name)) return;
        LOG.warn(
                "LMQ229 The new bare name '{}' means a topic for AMQP clients, because a wildcard subscription matches it."
                        + " A topic keeps no messages for later receivers. If you meant a queue, write queue://{} or create"
                        + " the queue with `larchmq destination create`{}",
                name,
                name,
                claimed.size() == MAX_WARNINGS ? ". Further names are not logged" : "");
    }

    /** Like {@link #find}, without its warning for AMQP clients. */
    public void search(DestinationKind kind, String name, Consumer<Answer> done) {
        boolean isTopic = kind.isTopic();
        List<String> shards =
                ownership.isSharded() ? ownership.routes().readers(kind, name) : List.of(ownership.self());
        if (shards.contains(ownership.self()) && exists(isTopic, name)) {
            done.accept(Presence.EXISTS);
        } else if (shards.equals(List.of(ownership.self()))) {
            done.accept(isTopic ? ofPatterns(name) : Presence.ABSENT);
        } else {
            queries.ask(
                    shards, new ShardQuery(isTopic ? ShardQuery.Kind.TOPIC : ShardQuery.Kind.QUEUE, name), report -> {
                        if (!report.items().isEmpty()) done.accept(Presence.EXISTS);
                        else if (isTopic && report.isComplete()) askForPatterns(shards, name, done);
                        else done.accept(absence(name, report));
                    });
        }
    }

    private void askForPatterns(List<String> shards, String name, Consumer<Answer> done) {
        queries.ask(shards, new ShardQuery(ShardQuery.Kind.TOPIC, WITH_PATTERNS + name), report -> {
            if (report.items().contains(Presence.PATTERN.name())) done.accept(Presence.PATTERN);
            else done.accept(report.items().isEmpty() ? absence(name, report) : Presence.SUBSCRIBED);
        });
    }

    private static Answer absence(String name, ShardReport report) {
        if (report.isComplete()) return Presence.ABSENT;
        return new Answer.Refused(
                ErrorCode.SHARD_UNAVAILABLE, "cannot look up '" + name + "': " + String.join("; ", report.obstacles()));
    }

    private boolean exists(boolean isTopic, String name) {
        if (isTopic) return destinations.hasTopic(name);
        if (state.find(false, name) == null) return false;
        if (destinations.hasTopic(name) && warned.size() < MAX_WARNINGS && warned.add(name))
            LOG.warn(
                    "LMQ225 '{}' is both a queue and a topic. AMQP clients that use this bare name get only the queue;"
                            + " for the topic, write topic://{} or drain and delete the queue",
                    name,
                    name);
        return true;
    }

    private Presence ofPatterns(String name) {
        if (state.patterns().find(name) != null) return Presence.PATTERN;
        return state.patterns().match(name).stream().anyMatch(DestinationLookup::claimsItsNames)
                ? Presence.SUBSCRIBED
                : Presence.ABSENT;
    }

    /** A subscriber of {@code #} or {@code *.errors} monitors topics, and says nothing about what a new name is for. */
    private static boolean claimsItsNames(Destination pattern) {
        return !pattern.subscriptions().isEmpty()
                && !Wildcards.isPattern(Wildcards.words(pattern.name()).get(0));
    }
}
