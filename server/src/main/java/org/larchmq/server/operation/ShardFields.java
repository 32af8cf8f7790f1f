package org.larchmq.server.operation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Views.DestinationView;
import org.larchmq.routing.Routes;
import org.larchmq.server.job.JobView;
import org.larchmq.server.json.Json;

/** The JSON fields that answers gain in a cluster with several shards. */
@NullMarked
public final class ShardFields {
    public static final String SHARD = "shard";
    static final String MISSING = "missingShards";
    /** Separates a place from its shard, as in 4L120@b. */
    static final char PLACE_SEPARATOR = '@';

    /** Of a row or answer that comes from one shard, or from several. */
    public record Origin(String shard, List<String> shards) {}

    /** Of a whole answer. */
    public record Missing(List<String> missingShards) {}

    public record Partitions(List<DestinationView> partitions) {}

    public record StartedJobs(List<JobView> jobs) {}

    private ShardFields() {}

    /** The records whose components a result type gains as optional fields. */
    public static List<Class<?>> of(Class<?> type) {
        List<Operation> users = Operations.all().stream()
                .filter(each -> each.result() == type && each.scope().takesShard())
                .toList();
        List<Class<?>> added = new ArrayList<>();
        if (!users.isEmpty() || type == FindOperations.EventView.class || type == TextScan.ScanMatch.class)
            added.add(Origin.class);
        if (Operations.all().stream()
                        .anyMatch(each -> each.result() == type && each.scope().changesMetadata())
                || users.stream()
                        .anyMatch(each -> !each.isList()
                                && Set.of(Scope.ROWS, Scope.SUMMARY, Scope.SCAN).contains(each.scope())))
            added.add(Missing.class);
        if (type == Outcome.class) added.add(StartedJobs.class);
        if (type == DestinationOperations.DestinationDetails.class) added.add(Partitions.class);
        return added;
    }

    /** Describes the shards that an answer lacks, if any. */
    public static Optional<String> describeMissing(Map<String, Object> answer) {
        if (!(answer.get(MISSING) instanceof List<?> shards)) return Optional.empty();
        return Optional.of(
                "no answer from shard " + shards.stream().map(Object::toString).collect(Collectors.joining(", "))
                        + ". Remedy: see 'larchmq shard list'");
    }

    static Map<String, Object> withMissing(Map<String, Object> answer, Collection<String> shards) {
        if (!shards.isEmpty()) answer.put(MISSING, List.copyOf(shards));
        return answer;
    }

    /** Names the shard in an answer or in its rows, and in the places and the job that they contain. */
    static void label(Map<String, Object> answer, String shard) {
        if (answer.containsKey("items")) {
            Json.objects(answer.get("items")).forEach(item -> label(item, shard));
            return;
        }
        answer.put(SHARD, shard);
        if (answer.get("place") instanceof String place && !place.isEmpty() && !shard.equals(Routes.MAIN))
            answer.put("place", place + PLACE_SEPARATOR + shard);
        for (String name : List.of("message", "job", "figures", "connection")) {
            if (answer.get(name) instanceof Map<?, ?> nested) label(Json.object(nested), shard);
        }
        if (answer.containsKey("sample")) Json.objects(answer.get("sample")).forEach(message -> label(message, shard));
    }
}
