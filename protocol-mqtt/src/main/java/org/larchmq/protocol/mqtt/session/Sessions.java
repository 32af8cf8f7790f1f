package org.larchmq.protocol.mqtt.session;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.OwnClientIds;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.session.MqttSubscriptions;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;

/** The client ids that have a connection, a session or a will. */
@NullMarked
public final class Sessions {
    private static final int SLOTS_PER_TASK = 500;

    private final Services services;
    private final int maxPersistent;
    private final long graceMillis;
    private final BackgroundWork work;
    private final NavigableMap<String, SessionSlot> slots = new TreeMap<>();
    private final Map<Identity, Integer> persistentByOwner = new HashMap<>();
    private int persistent;
    private int connected;

    public Sessions(Services services, int maxPersistent, long graceMillis) {
        this.services = services;
        this.maxPersistent = maxPersistent;
        this.graceMillis = graceMillis;
        this.work = new BackgroundWork(services);
    }

    /** Starts the expiry of the loaded sessions and wills. */
    void start() {
        visit("", SessionSlot::advance);
        services.leadership().schedule(() -> visit("", Sessions::recordAbsence), graceMillis);
    }

    /** Keeps the next restart from starting the expiry anew. Clients that are back by now cause no write. */
    private static void recordAbsence(SessionSlot slot) {
        Session session = slot.session();
        if (session != null && !session.isConnected()) session.trySave();
    }

    private void visit(String afterClientId, Consumer<SessionSlot> action) {
        String last = afterClientId;
        for (int i = 0; i < SLOTS_PER_TASK; i++) {
            Map.Entry<String, SessionSlot> next = slots.higherEntry(last);
            if (next == null) return;
            last = next.getKey();
            action.accept(next.getValue());
        }
        String reached = last;
        services.leadership().execute(() -> visit(reached, action));
    }

    /**
     * Queues a connection for a client id.
     *
     * @throws ProtocolException INVALID_CLIENT_ID if the id is malformed or another user's; LIMIT_REACHED if a clean start has no room
     */
    public SessionSlot claim(String clientId, Caller caller, Claimant claimant) {
        Access access = access();
        OwnClientIds.check(access, caller, Names.checkClientId(clientId));
        SessionSlot slot = slot(clientId);
        Identity owner = slot.owner();
        if (owner != null && !owner.isSameUser(caller.identity())) {
            access.audit().record(AuditEvent.refused(caller, "client-id", clientId, "of another user"));
            throw new ProtocolException(
                    ErrorCode.INVALID_CLIENT_ID,
                    "the client id '" + clientId + "' belongs to another user's session; choose another id,"
                            + " or have an administrator run `larchmq mqtt session delete CLIENT_ID`");
        }
        Session old = slot.session();
        if (old != null && owner != null && claimant.wantsCleanStart() && claimant.wantsPersistence()) {
            // a refusal after the claim would come too late for the old session
            int freed = old.isPersistent() ? 1 : 0;
            checkQuota(old.owner(), freed);
            checkRoom(freed);
        }
        slot.claim(claimant);
        return slot;
    }

    SessionSlot slot(String clientId) {
        return slots.computeIfAbsent(clientId, absent -> new SessionSlot(this, services, clientId));
    }

    /** By client id. The caller must not change the map. */
    public NavigableMap<String, SessionSlot> slots() {
        return slots;
    }

    /** Whether a session has a filter with this subscription. */
    public boolean uses(MqttSubscriptions.Id subscription) {
        if (subscription.clientId().isEmpty()) return services.shared().uses(subscription);
        SessionSlot slot = slots.get(subscription.clientId());
        Session session = slot == null ? null : slot.session();
        return session != null && session.uses(subscription);
    }

    void remove(String clientId, SessionSlot slot) {
        slots.remove(clientId, slot);
    }

    void checkRoom(int freed) {
        if (persistent - freed < maxPersistent) return;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "the broker keeps at most " + maxPersistent + " persistent sessions; raise mqtt.maxSessions,"
                        + " or delete some with `larchmq mqtt session delete CLIENT_ID`");
    }

    void checkQuota(Identity owner, int freed) {
        long quota = access().limitsOf(owner).getOrDefault(UserLimit.SESSIONS, 0L);
        if (quota == 0 || persistentByOwner.getOrDefault(owner, 0) - freed < quota) return;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "the persistent sessions of user '" + owner.user() + "' have reached the quota sessions=" + quota
                        + "; reuse a client id, delete some with `larchmq mqtt session delete CLIENT_ID`, or raise the quota");
    }

    private Access access() {
        return services.leadership().endpoint().logins().authenticator().access();
    }

    void replaced(@Nullable Session before, @Nullable Session after) {
        if (before != null && before.isPersistent()) countPersistent(before.owner(), -1);
        if (after != null && after.isPersistent()) countPersistent(after.owner(), 1);
    }

    private void countPersistent(Identity owner, int more) {
        persistent += more;
        if (persistentByOwner.merge(owner, more, Integer::sum) == 0) persistentByOwner.remove(owner);
    }

    void countConnected(int more) {
        connected += more;
    }

    public int persistentCount() {
        return persistent;
    }

    public int connectedCount() {
        return connected;
    }

    long graceMillis() {
        return graceMillis;
    }

    BackgroundWork work() {
        return work;
    }
}
