package org.larchmq.server.operation;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.Migration.CopyStep;
import org.larchmq.broker.session.Migration.MigrationView;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.server.jsonl.LineFields;
import org.larchmq.server.jsonl.LineParser;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.Words;

/** The operations behind {@code larchmq import --from-rocketmq}. Like an import, they change data by role only. */
@NullMarked
final class MigrationOperations {
    private static final Parameter<Address> TOPIC = Parameter.text("topic", "The topic's name in RocketMQ.")
            .map(name -> Address.parse("topic://" + name.replaceFirst("^topic://", "")));
    private static final Parameter<String> GROUP = Parameter.text("group", "The consumer group.");
    private static final Parameter<List<String>> OFFSETS =
            Parameter.texts("offsets", "Its offset in each queue; -1 for none.").or(List.of());
    private static final Parameter<String> STEPS = Parameter.text(
                    "steps",
                    "Up to " + TransferOperations.MAX_IMPORT_LINES
                            + " JSON Lines with 'source', 'queue', the offsets 'from' and 'next', and the 'message' before 'next'.",
                    1 << 20)
            .or("");

    private MigrationOperations() {}

    static List<Operation> all() {
        return List.of(
                Operation.reading("migration show", "Show how far a topic has been copied from RocketMQ.")
                        .shards(ShardPlan.BY_ID)
                        .on(TOPIC, Permission.BROWSE)
                        .answers(MigrationView.class, MigrationOperations::show),
                Operation.changing("migration store", "Store messages at their RocketMQ offsets; used by import.")
                        .shards(ShardPlan.MAIN)
                        .with(TOPIC, STEPS, TransferOperations.UPLOAD)
                        .does(MigrationOperations::store),
                Operation.changing("migration commit", "Give a group its RocketMQ offsets; used by import.")
                        .shards(ShardPlan.MAIN)
                        .with(TOPIC, GROUP, OFFSETS)
                        .does(MigrationOperations::commit),
                Operation.changing(
                                "migration renumber",
                                "Start an unused topic at RocketMQ offsets that no other broker has used; used by import.")
                        .shards(ShardPlan.EVERY_HOLDER)
                        .with(TOPIC)
                        .does(MigrationOperations::renumber));
    }

    private static MigrationView show(Call call) {
        String topic = call.get(TOPIC).name();
        return call.read(shard -> shard.changes().migration(topic));
    }

    private static Outcome store(Call call) {
        String topic = call.get(TOPIC).name();
        String upload = call.get(TransferOperations.UPLOAD);
        List<CopyStep> steps = TransferOperations.parseLines(call.get(STEPS), line -> step(line, !upload.isEmpty()));
        call.change(changes -> changes.copyQueues(topic, steps, upload));
        long messages = steps.stream().filter(step -> step.message() != null).count();
        return Outcome.of("Copied " + Words.count(messages, "message") + " of " + topic, messages);
    }

    private static CopyStep step(Map<String, Object> line, boolean isBodyUploaded) {
        LineFields fields = new LineFields(line, List.of("source", "queue", "from", "next", "message"));
        if (!(line.get("from") instanceof Long from) || !(line.get("next") instanceof Long next))
            throw new IllegalArgumentException("'from' and 'next' must be integers");
        ImportedMessage message = fields.object("message")
                .map(json -> LineParser.parse(json, isBodyUploaded))
                .orElse(null);
        return new CopyStep(
                fields.requiredText("source"), fields.number("queue", Integer.MAX_VALUE, 0), from, next, message);
    }

    private static Outcome commit(Call call) {
        String topic = call.get(TOPIC).name();
        String subscription = Topics.subscription(call.get(GROUP), topic);
        List<Long> offsets = call.get(OFFSETS).stream().map(Long::valueOf).toList();
        call.change(changes -> changes.copyOffsets(topic, subscription, offsets));
        return Outcome.of("Copied the offsets of " + subscription);
    }

    private static Outcome renumber(Call call) {
        Address topic = call.get(TOPIC);
        boolean isChanged = call.change(changes -> changes.renumber(topic.name()));
        return Outcome.of(topic + (isChanged ? " starts at new offsets" : " keeps its offsets"));
    }
}
