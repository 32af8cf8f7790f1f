package org.larchmq.jms.extension;

import jakarta.jms.JMSException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.session.ExtensionAccess;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

/** Carries out one {@link Seek} on the shards of its destination. */
@NullMarked
final class ShardedSeek {
    static final String BEGINNING = "beginning";

    private final ExtensionAccess access;
    private final List<String> target;
    private final boolean disconnect;
    private final LarchDestination destination;
    private final List<String> warnings = new ArrayList<>();

    private record Step(String shard, String position, Seek.Result preview) {}

    /** @param target kind, name, subscription and client, as the command has them */
    ShardedSeek(ExtensionAccess access, List<String> target, boolean disconnect) {
        this.access = access;
        this.target = target;
        this.disconnect = disconnect;
        destination = LarchDestination.of(
                target.get(0).equals("topic") ? DestinationKind.TOPIC : DestinationKind.QUEUE, target.get(1));
    }

    Seek.Result run(String position, boolean dryRun) throws JMSException {
        List<String> shards = access.routes().readers(destination.kind(), destination.name());
        if (shards.size() == 1) return seek(shards.get(0), position, dryRun);
        long messages = 0;
        int connections = 0;
        List<String> done = new ArrayList<>();
        for (Step step : plan(shards, position)) {
            Seek.Result result = dryRun ? step.preview : apply(step, done);
            messages += result.messages();
            connections = Math.max(connections, result.connections()); // a consumer is attached to every partition
            result.warnings().forEach(warning -> warnings.add("shard '" + step.shard + "': " + warning));
            done.add(step.shard);
        }
        return new Seek.Result(messages, connections, List.copyOf(warnings));
    }

    private Seek.Result apply(Step step, List<String> done) throws JMSException {
        try {
            return seek(step.shard, step.position, false);
        } catch (JMSException e) {
            throw done.isEmpty()
                    ? e
                    : JmsErrors.prefixed(
                            "the seek has rewound " + done + " but failed on shard '" + step.shard + "'", e);
        }
    }

    /** Finds each partition's position with dry runs. At least one partition must have the position that was asked for. */
    private List<Step> plan(List<String> shards, String position) throws JMSException {
        List<Step> steps = new ArrayList<>();
        Map<String, JMSException> refusals = new LinkedHashMap<>();
        for (String shard : shards) {
            try {
                steps.add(preview(shard, position));
            } catch (JMSException e) {
                if (!JmsErrors.is(ErrorCode.ILLEGAL_STATE, e) && !isMissingPartition(e)) throw e;
                refusals.put(shard, e);
            }
        }
        if (steps.isEmpty())
            throw Collections.min(refusals.values(), Comparator.comparing(ShardedSeek::isMissingPartition));
        refusals.values().removeIf(ShardedSeek::isMissingPartition);
        if (!refusals.isEmpty()) {
            if (position.equals(BEGINNING)) throw refusals.values().iterator().next();
            long millis = position.startsWith("ID:") ? timeOf(position, steps.get(0).shard) : Long.parseLong(position);
            for (String shard : refusals.keySet()) steps.add(previewFrom(shard, millis));
        }
        steps.sort(Comparator.comparing(step -> step.preview.connections() == 0)); // one that is in use refuses first
        return steps;
    }

    /** A partition is created by its first use. */
    private static boolean isMissingPartition(JMSException refusal) {
        return JmsErrors.is(ErrorCode.INVALID_DESTINATION, refusal);
    }

    /** A partition's retained range may begin after the position, for example because its shard was added later. */
    private Step previewFrom(String shard, long millis) throws JMSException {
        boolean isPast = millis < access.timeMillis(shard);
        try {
            return preview(shard, Long.toString(millis));
        } catch (JMSException e) {
            if (!isPast || !JmsErrors.is(ErrorCode.ILLEGAL_STATE, e)) throw e;
            warnings.add("shard '" + shard + "' replays from its beginning, because its retained range starts after "
                    + Instant.ofEpochMilli(millis));
            return preview(shard, BEGINNING);
        }
    }

    private long timeOf(String messageId, String shard) throws JMSException {
        String next = "";
        do {
            FoundMessage.Page page = FoundMessage.Page.parse(access.find(shard, messageId, next));
            for (FoundMessage found : page.messages()) {
                boolean isHere = destination.kind().isTopic()
                        ? found.destination().startsWith("topic://")
                        : found.destination().equals(destination.toString());
                if (isHere && found.id().equals(messageId)) return found.time().toEpochMilli();
            }
            next = page.next();
        } while (!next.isEmpty());
        throw JmsErrors.illegalState("the time of " + messageId
                + " is needed for the other partitions, and looking it up needs the permission to browse " + destination
                + ", and the id that find() returns; seek to an instant instead");
    }

    private Step preview(String shard, String position) throws JMSException {
        return new Step(shard, position, seek(shard, position, true));
    }

    private Seek.Result seek(String shard, String position, boolean dryRun) throws JMSException {
        String command = Stream.concat(
                        target.stream(), Stream.of(position, Boolean.toString(dryRun), Boolean.toString(disconnect)))
                .map(operand -> URLEncoder.encode(operand, StandardCharsets.UTF_8))
                .collect(Collectors.joining("\t", "seek ", ""));
        List<String> lines = access.seek(shard, command).lines().toList();
        return new Seek.Result(
                Long.parseLong(lines.get(0)), Integer.parseInt(lines.get(1)), lines.subList(2, lines.size()));
    }
}
