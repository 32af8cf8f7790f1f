package org.larchmq.broker.migration;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.SettingEntry.AccessChanged;
import org.larchmq.broker.session.Migration.CopyCursor;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Keeps the progress of a migration in the log, as text records. A value has two lists of numbers, separated by a semicolon. The
 * first holds the ids of the destinations or subscriptions that got the data: once one is deleted, the record no longer counts.
 *
 * <pre>
 * | key                                | second list                                   |
 * | migration/TOPIC/queue/SOURCE       | queue, next, appendedFrom, copied, lastMillis |
 * | migration/TOPIC/group/SUBSCRIPTION | the copied offset of each queue               |
 * | migration//BROKER                  | empty                                         |
 * </pre>
 */
@NullMarked
final class MigrationRecords {
    private static final String PREFIX = "migration/";

    /** Every segment head repeats the records. */
    private static final int MAX_RECORDS = 50_000;

    private final ShardState state;
    private final Journal journal;

    MigrationRecords(ShardState state, Journal journal) {
        this.state = state;
        this.journal = journal;
    }

    /** By source. */
    Map<String, CopyCursor> cursors(String topic) {
        Map<String, CopyCursor> cursors = new TreeMap<>();
        read(PREFIX + topic + "/queue/").forEach((source, values) -> {
            int queue = values.get(0).intValue();
            cursors.put(
                    source, new CopyCursor(source, queue, values.get(1), values.get(2), values.get(3), values.get(4)));
        });
        return cursors;
    }

    /** @param owner is added to those of the record */
    void save(String topic, CopyCursor cursor, @Nullable Destination owner) {
        write(
                PREFIX + topic + "/queue/" + cursor.source(),
                owner == null ? List.of() : List.of((long) owner.id()),
                List.of(cursor.queue(), cursor.next(), cursor.appendedFrom(), cursor.copied(), cursor.lastMillis()));
    }

    /** By the name of the subscription. */
    Map<String, List<Long>> groupOffsets(String topic) {
        return read(PREFIX + topic + "/group/");
    }

    void save(Subscription group, List<Long> offsets) {
        String key =
                PREFIX + group.destination().name() + "/group/" + group.terms().name();
        write(key, List.of((long) group.id()), offsets);
    }

    List<String> brokers() {
        return List.copyOf(read(PREFIX + "/").keySet());
    }

    void addBroker(String name) {
        write(PREFIX + "/" + name, List.of(), List.of());
    }

    private Map<String, List<Long>> read(String prefix) {
        Map<String, List<Long>> found = new TreeMap<>();
        state.settings().access().under(prefix).forEach((key, value) -> {
            if (isValid(value)) found.put(key.substring(prefix.length()), list(value, 1));
        });
        return found;
    }

    private void write(String key, List<Long> newOwners, List<?> values) {
        String before = all().get(key);
        if (before == null) makeRoom();
        Set<Long> owners = new TreeSet<>(newOwners);
        if (before != null && isValid(before)) owners.addAll(list(before, 0));
        String value = join(owners) + ";" + join(values);
        if (!value.equals(before)) journal.append(new AccessChanged(key, value));
    }

    private void makeRoom() {
        if (all().size() < MAX_RECORDS) return;
        Map.copyOf(all()).forEach((key, value) -> {
            if (!isValid(value)) journal.append(new AccessChanged(key, ""));
        });
        if (all().size() < MAX_RECORDS) return;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "a cluster takes " + MAX_RECORDS + " migrated queues and groups; leave out or delete unused topics");
    }

    private Map<String, String> all() {
        return state.settings().access().under(PREFIX);
    }

    private boolean isValid(String value) {
        return list(value, 0).stream()
                .map(Long::intValue)
                .allMatch(id -> state.destination(id) != null || state.durableSubscription(id) != null);
    }

    private static List<Long> list(String value, int index) {
        return Stream.of(value.split(";", 2)[index].split(",", -1))
                .filter(number -> !number.isEmpty())
                .map(Long::valueOf)
                .toList();
    }

    private static String join(Collection<?> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
