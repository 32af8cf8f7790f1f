package org.larchmq.server.operation;

import java.util.Base64;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.state.DeduplicationWindows;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.Words;

/** The operations with which {@code larchmq export} and {@code import} copy deduplication windows. */
@NullMarked
public final class DeduplicationOperations {
    /** The IDs in one request, answer or line. */
    public static final int PART_IDS = 32 * DeduplicationWindows.BLOCK_IDS;

    private static final Parameter<Long> FROM = Parameter.number(
                    "from", "The number of the first ID.", 0, Long.MAX_VALUE)
            .or(0L);
    private static final Parameter<Long> TOTAL =
            Parameter.number("total", "The number of IDs in all parts.", 1, Integer.MAX_VALUE);
    private static final Parameter<String> HASHES = Parameter.text(
            "base64", "The hashes of the IDs, 16 bytes each.", 2 * PART_IDS * DeduplicationWindows.ID_BYTES);
    private static final Parameter<Boolean> NAMES =
            Parameter.flag("names", "The hashes are the names of dormant topics, instead of their IDs.");

    /** @param next the {@code from} of the following part; 0 after the last */
    public record DeduplicationIds(byte[] base64, long next) {}

    /** @param leftOut the IDs beyond store.deduplicationMaxIds */
    public record RememberedIds(long leftOut) {}

    private DeduplicationOperations() {}

    static List<Operation> all() {
        return List.of(
                Operation.revealing("destination ids", "Read the hashes in a deduplication window; used by export.")
                        .shards(ShardPlan.ANY_HOLDER)
                        .on(Parameter.DESTINATION, Permission.BROWSE)
                        .with(FROM)
                        .answers(DeduplicationIds.class, DeduplicationOperations::read),
                // by role only: a remembered ID drops another user's message
                Operation.changing(
                                "destination remember",
                                "Fill an empty deduplication window, newest part first; used by import.")
                        .shards(ShardPlan.EVERY_HOLDER)
                        .with(Parameter.DESTINATION, TOTAL, HASHES, FROM)
                        .does(DeduplicationOperations::remember),
                Operation.revealing(
                                "mqtt state ids",
                                "Read a shard's deduplication IDs of deleted MQTT topics; used by export.")
                        .shards(ShardPlan.ONE_SHARD)
                        .with(FROM, NAMES)
                        .answers(DeduplicationIds.class, DeduplicationOperations::readRetired),
                Operation.changing(
                                "mqtt state remember",
                                "Add deduplication IDs of deleted MQTT topics to a shard; used by import.")
                        .shards(ShardPlan.ONE_SHARD)
                        .with(HASHES, NAMES)
                        .answers(RememberedIds.class, DeduplicationOperations::rememberRetired));
    }

    /** @throws IllegalArgumentException unless the bytes are whole blocks of a window, or reach its end */
    public static void checkPart(long total, long from, int sizeBytes) {
        long end = from + sizeBytes / DeduplicationWindows.ID_BYTES;
        int block = DeduplicationWindows.BLOCK_IDS;
        if (sizeBytes % DeduplicationWindows.ID_BYTES != 0
                || sizeBytes > PART_IDS * DeduplicationWindows.ID_BYTES
                || from > total
                || end > total
                || from % block != 0
                || (end != total && end % block != 0)) {
            throw new IllegalArgumentException("a part of a deduplication window has up to " + PART_IDS + " hashes of "
                    + DeduplicationWindows.ID_BYTES + " bytes; it starts at a multiple of " + block
                    + ", and ends at one or at 'total'");
        }
    }

    /** Like {@link #checkPart}, for a complete list of IDs. */
    public static void checkWhole(int sizeBytes) {
        checkPart(sizeBytes / DeduplicationWindows.ID_BYTES, 0, sizeBytes);
    }

    private static DeduplicationIds read(Call call) {
        Address address = call.get(Parameter.DESTINATION);
        var slice =
                call.read(shard -> shard.deduplicationIds(address.isTopic(), address.name(), call.get(FROM), PART_IDS));
        return new DeduplicationIds(slice.fingerprints(), slice.next());
    }

    private static DeduplicationIds readRetired(Call call) {
        var slice = call.read(shard -> call.get(NAMES)
                ? shard.dormantTopics(call.get(FROM), PART_IDS)
                : shard.retiredIds(call.get(FROM), PART_IDS));
        return new DeduplicationIds(slice.fingerprints(), slice.next());
    }

    private static byte[] hashes(Call call, IntConsumer sizeCheck) {
        try {
            byte[] hashes = Base64.getDecoder().decode(call.get(HASHES));
            sizeCheck.accept(hashes.length);
            return hashes;
        } catch (IllegalArgumentException e) {
            throw AdminError.BAD_REQUEST.because(String.valueOf(e.getMessage()), "use 'larchmq import'");
        }
    }

    private static RememberedIds rememberRetired(Call call) {
        byte[] hashes = hashes(call, DeduplicationOperations::checkWhole);
        return new RememberedIds(call.change(
                changes -> call.get(NAMES) ? changes.importDormantTopics(hashes) : changes.importRetiredIds(hashes)));
    }

    private static Outcome remember(Call call) {
        Address address = call.get(Parameter.DESTINATION);
        byte[] hashes = hashes(call, size -> checkPart(call.get(TOTAL), call.get(FROM), size));
        int total = call.get(TOTAL).intValue();
        int from = call.get(FROM).intValue();
        long added = call.change(changes -> changes.importIds(address.isTopic(), address.name(), total, from, hashes));
        return Outcome.of("Added " + Words.count(added, "deduplication ID") + " to " + address, added);
    }
}
