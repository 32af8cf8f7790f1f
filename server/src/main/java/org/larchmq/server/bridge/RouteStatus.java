package org.larchmq.server.bridge;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * What a route is doing, and what it has done since the bridge started.
 *
 * @param reason why the route is not running; otherwise empty
 * @param moved messages that both brokers have committed
 * @param inDoubt messages that the target has committed without a confirmation from the source, which may deliver them again
 */
@NullMarked
public record RouteStatus(
        BridgeConfig.Route route, State state, String reason, long moved, long bytes, long rejected, long inDoubt) {
    /** See docs/migrate/bridge.md. */
    public enum State {
        CONNECTING,
        STANDBY,
        RUNNING,
        WAITING,
        STOPPED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    RouteStatus with(State newState, String newReason) {
        return new RouteStatus(route, newState, newReason, moved, bytes, rejected, inDoubt);
    }

    RouteStatus plusCommitted(Batch batch) {
        long stored = batch.stored();
        return new RouteStatus(
                route,
                state,
                reason,
                moved + stored,
                bytes + batch.bytes(),
                rejected + batch.entries().size() - stored,
                inDoubt);
    }

    RouteStatus plusAbandoned(Batch batch) {
        return new RouteStatus(route, state, reason, moved, bytes, rejected, inDoubt + batch.stored());
    }

    public boolean isHealthy() {
        return state == State.RUNNING || state == State.STANDBY;
    }

    @Override
    public String toString() {
        return route + ": " + moved + " moved, " + rejected + " rejected"
                + (inDoubt == 0 ? "" : ", " + inDoubt + " in doubt")
                + (state == State.RUNNING ? "" : "; " + state.label()) + (reason.isEmpty() ? "" : ": " + reason);
    }
}
