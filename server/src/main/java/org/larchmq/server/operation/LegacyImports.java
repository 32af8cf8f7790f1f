package org.larchmq.server.operation;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.records.RecordBatch;
import org.larchmq.message.Names;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;

/**
 * Sets {@code trustClientIds} for the import command of release 0.4, which compares the users of MQTT sessions but lacks the parameter.
 * The file's users reach the broker only after the messages, so the command is recognized by the requests of its token:
 * <pre>
 * | request                                           | trusted afterwards |
 * | message import with dryRun and no other argument  | dry runs           |
 * | then mqtt state read from the first session       | all batches        |
 * </pre>
 * The command sends no batch if the users differ. This grants nothing, since any importer may set the parameter. Any thread.
 */
@NullMarked
final class LegacyImports {
    private static final String IMPORT = "message import";
    private static final String TRUST = TransferOperations.TRUST_CLIENT_IDS.name();
    private static final long MAX_IDLE_NANOS = Duration.ofMinutes(5).toNanos();

    private record Progress(boolean hasReadSessions, long lastNanos) {}

    /** Guarded by this. */
    private final Map<String, Progress> byToken = new HashMap<>();

    /** @param run makes a call, which shows whether the leader knows the parameter */
    Call complete(Call call, Consumer<Call> run) {
        if (!isTrusted(call) || !call.get(TransferOperations.LINES).contains(Names.MQTT_SUBSCRIPTION_PREFIX))
            return call;
        try {
            run.accept(with(call, Map.of(TRUST, true, Parameter.DRY_RUN.name(), true)));
        } catch (AdminException e) {
            if (e.error() != AdminError.BAD_REQUEST) throw e;
            return call; // a leader of release 0.4, which has no check
        }
        Map<String, Object> arguments = new HashMap<>(call.arguments());
        arguments.put(TRUST, true);
        return with(call, arguments);
    }

    private static Call with(Call call, Map<String, Object> arguments) {
        return new Call(call.operation(), call.caller(), call.token(), arguments, call.services());
    }

    private synchronized boolean isTrusted(Call call) {
        if (!call.operation().name().equals(IMPORT) || call.arguments().containsKey(TRUST)) return false;
        forgetIdle();
        Progress progress = byToken.get(call.token());
        return progress != null && (progress.hasReadSessions || call.isDryRun());
    }

    /** Notes a call that has succeeded. */
    synchronized void succeeded(Call call) {
        if (call.token().isEmpty()) return;
        forgetIdle();
        String name = call.operation().name();
        long now = System.nanoTime();
        if (name.equals(IMPORT) && isOpening(call)) byToken.putIfAbsent(call.token(), new Progress(false, now));
        boolean readsSessions = name.equals("mqtt state read")
                && RecordBatch.SESSION.equals(call.arguments().get("after"));
        // the command may create destinations and subscriptions for a long time before its first batch
        if (readsSessions || name.equals(IMPORT) || name.endsWith(" create"))
            byToken.computeIfPresent(
                    call.token(), (token, before) -> new Progress(before.hasReadSessions || readsSessions, now));
    }

    private static boolean isOpening(Call call) {
        return call.isDryRun()
                && call.arguments().size() == (call.get(Parameter.SHARD).isEmpty() ? 1 : 2);
    }

    private void forgetIdle() {
        long now = System.nanoTime();
        byToken.values().removeIf(progress -> now - progress.lastNanos > MAX_IDLE_NANOS);
    }
}
