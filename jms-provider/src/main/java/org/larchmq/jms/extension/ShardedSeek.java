package org.larchmq.jms.extension;

import jakarta.jms.JMSException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.session.ExtensionAccess;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.PartitionedSeek;
import org.larchmq.routing.SeekPosition;

/** Makes the calls of a {@link PartitionedSeek} over a session's connection, and adds up their results. */
@NullMarked
final class ShardedSeek implements PartitionedSeek.Partitions<Seek.Result, JMSException> {
    private final ExtensionAccess access;
    private final List<String> target;
    private final boolean disconnect;
    private final LarchDestination destination;

    /** @param target kind, name, subscription and client, as the command has them */
    ShardedSeek(ExtensionAccess access, List<String> target, boolean disconnect) {
        this.access = access;
        this.target = target;
        this.disconnect = disconnect;
        destination = LarchDestination.of(
                target.get(0).equals("topic") ? DestinationKind.TOPIC : DestinationKind.QUEUE, target.get(1));
    }

    Seek.Result run(SeekPosition position, boolean dryRun) throws JMSException {
        List<String> shards = access.routes().readers(destination.kind(), destination.name());
        long messages = 0;
        int connections = 0;
        List<String> warnings = new ArrayList<>();
        for (var part : new PartitionedSeek<>(JMSException.class, this).run(shards, position, dryRun)) {
            Seek.Result result = part.result();
            messages += result.messages();
            connections = Math.max(connections, result.connections()); // a consumer is attached to every partition
            warnings.addAll(part.warnings());
            String prefix = shards.size() == 1 ? "" : "shard '" + part.shard() + "': ";
            result.warnings().forEach(warning -> warnings.add(prefix + warning));
        }
        return new Seek.Result(messages, connections, List.copyOf(warnings));
    }

    @Override
    public boolean hasConsumers(Seek.Result dryRun) {
        return dryRun.connections() > 0;
    }

    @Override
    public boolean isMissing(JMSException failure) {
        return JmsErrors.is(ErrorCode.INVALID_DESTINATION, failure);
    }

    @Override
    public boolean isOutOfRange(JMSException failure) {
        return JmsErrors.is(ErrorCode.ILLEGAL_STATE, failure);
    }

    @Override
    public JMSException prefixed(String explanation, JMSException failure) {
        return JmsErrors.prefixed(explanation, failure);
    }

    @Override
    public long nowMillis(String shard) throws JMSException {
        return access.timeMillis(shard);
    }

    @Override
    public long messageMillis(String shard, String messageId) throws JMSException {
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

    @Override
    public Seek.Result seek(String shard, SeekPosition position, boolean dryRun) throws JMSException {
        String command = Stream.concat(
                        target.stream(),
                        Stream.of(operand(position), Boolean.toString(dryRun), Boolean.toString(disconnect)))
                .map(operand -> URLEncoder.encode(operand, StandardCharsets.UTF_8))
                .collect(Collectors.joining("\t", "seek ", ""));
        List<String> lines = access.seek(shard, command).lines().toList();
        return new Seek.Result(
                Long.parseLong(lines.get(0)), Integer.parseInt(lines.get(1)), lines.subList(2, lines.size()));
    }

    private static String operand(SeekPosition position) {
        if (position instanceof SeekPosition.AtTime time) return Long.toString(time.millis());
        return position instanceof SeekPosition.AtMessage message ? message.id() : "beginning";
    }
}
