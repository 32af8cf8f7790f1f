package org.larchmq.cluster.group;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs failures of JGroups and its discovery: each kind at once, and again at intervals while it lasts. Thread-safe. */
@NullMarked
final class GroupFailures {
    private static final Logger LOG = LoggerFactory.getLogger(Group.class);
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final GroupSettings settings;
    private final Map<String, Long> loggedAtNanos = new HashMap<>();

    GroupFailures(GroupSettings settings) {
        this.settings = settings;
    }

    synchronized void report(Throwable failure) {
        String kind = failure.getClass().getName();
        String remedy = "check cluster.groupPort and cluster.discovery";
        if (failure instanceof SQLException sql) {
            kind += " " + sql.getSQLState() + " " + sql.getErrorCode(); // the message may contain a connection id
            remedy =
                    "check cluster.discovery, and that cluster.discoveryUser may create the table jgroups and has SELECT,"
                            + " INSERT and DELETE on it";
        } else {
            LOG.debug("JGroups has failed", failure); // not for SQL errors, which may quote a URL with a password
        }
        long now = System.nanoTime();
        loggedAtNanos.values().removeIf(at -> now - at > REPEAT_NANOS);
        if (loggedAtNanos.putIfAbsent(kind, now) != null) return;
        LOG.warn(
                "LMQ518 JGroups discovery failed and will be retried; brokers that already know each other are not affected: {}."
                        + " Remedy: {}",
                settings.withoutUrl(failure.toString()).replaceAll("\\s+", " "),
                remedy);
    }
}
