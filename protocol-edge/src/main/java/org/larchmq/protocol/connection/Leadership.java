package org.larchmq.protocol.connection;

import io.netty.util.concurrent.Future;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.edge.Endpoint;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.net.LoopTasks;
import org.larchmq.protocol.routing.ProxySettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One period in which this broker serves a protocol for the whole cluster. No task or callback runs after its end, and one that
 * throws {@linkplain #restart restarts} it. Confined to the shard's loop.
 */
@NullMarked
public final class Leadership {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private final String protocol;
    private final Endpoint endpoint;
    private final BrokerDoor door;
    private final @Nullable RelayTransport relay;
    private final Runnable abandoned;
    private final LoopTasks tasks;
    private final Set<InternalSession> sessions = new LinkedHashSet<>();
    private final Set<Future<?>> timers = new HashSet<>();
    private boolean isActive = true;

    Leadership(
            String protocol, Endpoint endpoint, BrokerDoor door, @Nullable RelayTransport relay, Runnable abandoned) {
        this.protocol = protocol;
        this.endpoint = endpoint;
        this.door = door;
        this.relay = relay;
        this.abandoned = abandoned;
        this.tasks = endpoint.shardTasks(this::failed);
    }

    /** Turns false before the protocol's connections are closed for a change of leader, a restart or a shutdown. */
    public boolean isActive() {
        return isActive;
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    public BrokerDoor door() {
        return door;
    }

    /** The broker's clock, which decides about delivery times and expiration. */
    public long timeMillis() {
        return door.timeMillis();
    }

    /** Applies the current rules to a name whose wildcard characters are literal. A refusal is not audited. */
    public boolean allows(Caller caller, Permission permission, Address address) {
        return endpoint.logins()
                .authenticator()
                .access()
                .rules()
                .allowsLiteral(caller, permission, address.kind(), address.name());
    }

    void run(Runnable task) {
        if (isActive) tasks.run(task);
    }

    /** Runs a task after those that wait on the loop. Any thread. */
    public void execute(Runnable task) {
        tasks.execute(() -> run(task));
    }

    public Future<?> schedule(Runnable task, long delayMillis) {
        Future<?> timer = tasks.executeLater(() -> run(task), isActive ? delayMillis : 0);
        timers.add(timer);
        timer.addListener(done -> timers.remove(timer));
        return timer;
    }

    /**
     * Opens a session as {@link Caller#BROKER}.
     *
     * @param purpose names the session in listings and in the log
     * @param lost called if the session ends by itself, for example with the leader of another shard that it was using
     * @throws ProtocolException STOPPING if the leadership has ended
     */
    public InternalSession openSession(String purpose, Consumer<Answer.Refused> lost) {
        return open(Caller.BROKER, purpose, lost);
    }

    /**
     * Opens a short-lived session for an absent user, with the permissions that the user has now. Never calls back within the call.
     *
     * @param lost also called instead of {@code opened}. AUTHENTICATION is final; after any other code a later attempt may succeed
     */
    public void openSessionAs(
            Caller recorded, String purpose, Consumer<InternalSession> opened, Consumer<Answer.Refused> lost) {
        RecordedUsers.current(endpoint.logins(), recorded)
                .thenAccept(current -> execute(() -> {
                    InternalSession session;
                    try {
                        session = open(current.orElseThrow(() -> notAdmitted(recorded)), purpose, lost);
                    } catch (ProtocolException e) {
                        lost.accept(new Answer.Refused(e.code(), String.valueOf(e.getMessage())));
                        return;
                    }
                    opened.accept(session);
                }));
    }

    public HeapLimit heap() {
        return endpoint.heap();
    }

    private static ProtocolException notAdmitted(Caller recorded) {
        return new ProtocolException(ErrorCode.AUTHENTICATION, recorded.who() + " can no longer log in");
    }

    private InternalSession open(Caller caller, String purpose, Consumer<Answer.Refused> lost) {
        if (!isActive) throw new ProtocolException(ErrorCode.STOPPING, "this broker no longer serves " + protocol);
        ProxySettings proxy = relay == null
                ? null
                : new ProxySettings(
                        relay,
                        endpoint.resendSlots(),
                        () -> ClientRoute.internal(protocol, RecordedUsers.addressOf(caller))
                                .encode());
        var session = new InternalSession(this, caller, purpose, proxy, lost);
        sessions.add(session);
        return session;
    }

    String protocol() {
        return protocol;
    }

    void forget(InternalSession session) {
        sessions.remove(session);
    }

    /** Ends this leadership because the protocol's memory is in doubt. A new one starts shortly. */
    public void restart(String why) {
        restart(why, null);
    }

    private void restart(String why, @Nullable Throwable cause) {
        if (!isActive && cause == null) return;
        LOG.error("LMQ920 {} disconnects its clients and restarts: {}", protocol, why, cause);
        if (!isActive) return;
        deactivate();
        abandoned.run();
    }

    void failed(Throwable cause) {
        if (cause instanceof OutOfMemoryError) endpoint.shardFailed(cause);
        restart("a task has failed", cause);
    }

    void deactivate() {
        isActive = false;
    }

    /** Releases the sessions and the timers, which could keep the shard's state in memory for days. */
    void end(Runnable ended) {
        List.copyOf(sessions).forEach(InternalSession::close);
        List.copyOf(timers).forEach(timer -> timer.cancel(false));
        tasks.run(ended);
    }
}
