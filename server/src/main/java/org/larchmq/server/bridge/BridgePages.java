package org.larchmq.server.bridge;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.http.ProbeServer;
import org.larchmq.server.monitor.Exposition;

/** The health checks and metrics of a bridge. They need no login, so they leave the reasons of failures to the log. */
@NullMarked
public final class BridgePages {
    private BridgePages() {}

    /** Returns the pages by path. */
    public static Map<String, Callable<ProbeServer.Page>> of(Bridge bridge) {
        return Map.of(
                "/health/live", () -> new ProbeServer.Page(true, "live\n"),
                "/health/ready", () -> readiness(bridge.status()),
                "/metrics", () -> metrics(bridge.name(), bridge.status()));
    }

    private static ProbeServer.Page readiness(List<RouteStatus> routes) {
        return new ProbeServer.Page(
                routes.stream().allMatch(RouteStatus::isHealthy),
                routes.stream()
                        .map(status -> status.route() + ": " + status.state().label() + "\n")
                        .collect(Collectors.joining()));
    }

    private static ProbeServer.Page metrics(String name, List<RouteStatus> routes) throws IOException {
        Exposition out = new Exposition(Optional.empty());
        for (RouteStatus status : routes) {
            String route = status.route().toString();
            out.counter(
                    "larchmq_bridge_moved",
                    "Messages that the target has stored.",
                    (double) status.moved(),
                    "route",
                    route);
            out.counter(
                    "larchmq_bridge_bytes",
                    "Approximate size of the committed batches.",
                    (double) status.bytes(),
                    "route",
                    route);
            out.counter(
                    "larchmq_bridge_rejected",
                    "Messages moved to the rejected queue.",
                    (double) status.rejected(),
                    "route",
                    route);
            out.counter(
                    "larchmq_bridge_duplicates",
                    "Messages that LarchMQ had stored before.",
                    (double) status.duplicates(),
                    "route",
                    route);
            for (RouteStatus.State state : RouteStatus.State.values())
                out.gauge(
                        "larchmq_bridge_state",
                        "1 for the route's current state.",
                        state == status.state() ? 1 : 0,
                        "name",
                        name,
                        "route",
                        route,
                        "state",
                        state.label());
        }
        return new ProbeServer.Page(true, new String(out.text(), StandardCharsets.UTF_8));
    }
}
