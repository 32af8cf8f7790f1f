package org.larchmq.protocol.mqtt.session;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.message.ErrorCode;

/** The will of one client id, if any, with its record and the time at which it is published. */
@NullMarked
final class PendingWill {
    /** With the back-off, these take about an hour. */
    private static final int MAX_ATTEMPTS = 130;

    /** Subscribers with such a will may connect to a broker whose heap is full, because they are the remedy. */
    private static final int SMALL_WILL_BYTES = 1024;

    private final Services services;
    private final String clientId;
    private @Nullable Will will;
    private long dueMillis = Long.MAX_VALUE;
    private int failures;

    PendingWill(Services services, String clientId) {
        this.services = services;
        this.clientId = clientId;
    }

    @Nullable
    Will get() {
        return will;
    }

    long dueMillis() {
        return dueMillis;
    }

    /** Replaces or discards the will, while the client is connected. */
    void set(@Nullable Will next) {
        if (next != null) store(next.encode());
        else if (will != null) services.store().delete(Records.WILL + clientId);
        reset(next);
    }

    private void store(byte[] encoded) {
        if (encoded.length > SMALL_WILL_BYTES) services.leadership().heap().checkBelow(HeapLimit.Level.NEARLY_FULL);
        services.store().put(Records.WILL + clientId, encoded);
    }

    private void reset(@Nullable Will next) {
        will = next;
        dueMillis = Long.MAX_VALUE;
        failures = 0;
    }

    void renew(Caller latest) {
        if (will != null && will.caller().identity().isSameUser(latest.identity()))
            will = new Will(latest, will.message(), will.delaySeconds(), will.dueMillis());
    }

    void load(Will stored) {
        will = stored;
    }

    /** The broker has ended the connection for its own reasons, so the client gets time to return. */
    void interrupted(long graceMillis, long sessionEndMillis) {
        if (will == null) return;
        long now = services.leadership().timeMillis();
        long delayedMillis = will.dueMillis() != 0 ? will.dueMillis() : now + will.delayMillis();
        dueMillis = Math.max(now + graceMillis, Math.min(sessionEndMillis, delayedMillis));
    }

    /** The client has gone. Its will waits for its delay, but not beyond the given time. */
    void trigger(long latestMillis) {
        if (will == null) return;
        long now = services.leadership().timeMillis();
        dueMillis = Math.min(latestMillis, now + will.delayMillis());
        Will triggered = will.dueAt(dueMillis);
        will = triggered;
        if (dueMillis > now) update(() -> services.store().put(Records.WILL + clientId, triggered.encode()));
    }

    /** Whether the will must be published before the client's next connection, which otherwise discards it. */
    boolean precedesConnection(boolean endsSession) {
        return will != null
                && will.dueMillis() != 0
                && (endsSession
                        || failures > 0
                        || dueMillis <= services.leadership().timeMillis());
    }

    /** @param mayRetry false if the client is back, and a late will would declare it dead */
    void attempted(Answer answer, boolean mayRetry) {
        if (answer instanceof Answer.Refused why) {
            boolean isRetried = mayRetry && !isFinal(why.code()) && ++failures < MAX_ATTEMPTS;
            services.incidents().willFailed(clientId, isRetried, why.why());
            if (isRetried) {
                dueMillis = services.leadership().timeMillis() + BackgroundWork.backOffMillis(failures);
                return;
            }
        } else {
            services.incidents().willPublished();
        }
        discard();
    }

    void discard() {
        update(() -> set(null));
        reset(null);
    }

    private void update(Runnable write) {
        if (Steps.attempt(write) instanceof Answer.Refused why)
            services.incidents().updateFailed(clientId, why.why());
    }

    private static boolean isFinal(ErrorCode code) {
        return switch (code) {
            case AUTHENTICATION, AUTHORIZATION, INVALID_DESTINATION, MESSAGE_TOO_LARGE, PROTOCOL -> true;
            default -> false;
        };
    }
}
