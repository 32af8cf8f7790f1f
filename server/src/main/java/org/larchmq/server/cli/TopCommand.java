package org.larchmq.server.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.larchmq.server.json.Json;
import org.larchmq.server.process.AdminClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code larchmq top}. */
@Command(
        name = "top",
        description = "Watch the busiest or fullest destinations, until Ctrl-C.",
        mixinStandardHelpOptions = true)
final class TopCommand implements Callable<Integer> {
    private static final String CLEAR_SCREEN = "\033[H\033[2J";
    private static final int ROWS = 20;
    private static final int PAUSE_SECONDS = 2;

    @Spec
    private CommandSpec spec;

    @Mixin
    private BrokerTarget target;

    @Option(
            names = "--sort",
            paramLabel = "COLUMN",
            description = "Sort order, as for 'destination list'. Default: unsettled.")
    private String sort = "unsettled";

    @Option(names = "--count", paramLabel = "N", description = "Exit after this many refreshes.")
    private String count;

    private Map<Object, Map<String, Object>> countsBefore = Map.of();
    private long beforeNanos;

    @Override
    public Integer call() throws IOException, InterruptedException {
        int screens = count == null ? Integer.MAX_VALUE : Numbers.atLeastOne("--count", count);
        AdminClient client = target.client();
        for (int shown = 0; shown < screens; shown++) {
            if (shown > 0) TimeUnit.SECONDS.sleep(PAUSE_SECONDS);
            String summary = Tables.printable(
                    client.call("overview", Map.of()).get("summary").toString());
            String table = table(Json.objects(client.call("destination list", Map.of("sort", sort, "limit", ROWS))
                    .get("items")));
            spec.commandLine()
                    .getOut()
                    .println((System.console() == null ? "" : CLEAR_SCREEN) + summary + "\n\n" + table);
        }
        return ExitCodes.OK;
    }

    private String table(List<Map<String, Object>> destinations) {
        double seconds = (System.nanoTime() - beforeNanos) / 1e9;
        beforeNanos = System.nanoTime();
        Map<Object, Map<String, Object>> counts = new HashMap<>();
        List<Map<String, Object>> rows = new ArrayList<>();
        for (Map<String, Object> each : destinations) {
            Map<String, Object> now = Json.object(each.get("counts"));
            Map<String, Object> before = countsBefore.get(each.get("destination"));
            counts.put(each.get("destination"), now);
            each.keySet().retainAll(Set.of("destination", "unsettled", "consumers", "oldestSeconds", "paused"));
            for (String name : List.of("in", "out")) {
                if (before != null)
                    each.put(
                            name + "/s",
                            Math.max(0, Math.round(((Long) now.get(name) - (Long) before.get(name)) / seconds)));
            }
            rows.add(each);
        }
        countsBefore = counts;
        return Tables.of(Json.of("items", rows));
    }
}
