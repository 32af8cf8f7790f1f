package org.larchmq.server.bridge;

import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.spi.BackOff;
import org.larchmq.server.bridge.RouteStatus.State;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one route: receives a batch, commits it at the target, and then commits it at the source.
 *
 * <p>A failure of the target never ends the source's transaction, because each rollback brings the batch closer to the dead-letter
 * queue. A failure of the source closes both connections. In this class, a JMSException always comes from the source.
 */
@NullMarked
final class RouteRunner implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RouteRunner.class);

    private static final long POLL_MILLIS = 200;
    private static final long NEXT_MESSAGE_MILLIS = 5;
    private static final long MAX_FILL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CONFIRM_IDLE_MILLIS = 1000;
    private static final long SILENCE_SECONDS = 30;

    /** Below the default delivery limits of Artemis, Classic and LarchMQ. */
    private static final int MAX_ATTEMPTS = 5;
    /** No broker is known to refuse a smaller message for its size. */
    private static final int SUSPECT_BYTES = 32 << 10;

    private final BridgeConfig.Route route;
    private final Brokers.Connector sourceBroker;
    private final String clientId;
    private final long idleNanos;
    private final Repeats repeats;
    private final CountDownLatch stop;
    private final Target target;
    private final BatchLimit limit;
    private final ForwardingCheck forwarding;
    private final BackOff backOff = new BackOff(100, 5000, 2);

    private volatile RouteStatus status;
    private volatile long lastActiveNanos = System.nanoTime();
    private volatile boolean hasStarted;
    private volatile boolean isIdle;

    /** How many of the next batches have one message only. */
    private int singleBatches;

    /** Each may have cost the first messages a delivery attempt, even if the receive itself has failed. */
    private int attemptsWithoutProgress;

    /** Gives the batch back to the source, and closes both connections. */
    private static final class AbandonException extends Exception {
        private static final long serialVersionUID = 1;
    }

    RouteRunner(
            BridgeConfig.Route route,
            Brokers brokers,
            Bridge.Options options,
            Repeats repeats,
            RemoteNames names,
            CountDownLatch stop) {
        this.route = route;
        this.repeats = repeats;
        this.stop = stop;
        clientId = options.clientId(route);
        Duration untilIdle = options.untilIdle();
        idleNanos = untilIdle == null ? Long.MAX_VALUE : untilIdle.toNanos();
        sourceBroker = route.isInbound() ? brokers.remote() : brokers.local();
        target = new Target(route, brokers, options, repeats, names);
        forwarding = new ForwardingCheck(route, !options.forwards());
        limit = new BatchLimit(route, options.batchSize());
        status = new RouteStatus(route, State.CONNECTING, "", 0, 0, 0, 0);
    }

    /** Also notices a call that blocks, as those of a client do that reconnects or waits for credit. */
    RouteStatus status() {
        RouteStatus now = status;
        boolean isSilent = System.nanoTime() - lastActiveNanos > TimeUnit.SECONDS.toNanos(SILENCE_SECONDS);
        if (!isSilent || now.state() == State.WAITING || now.state() == State.STOPPED) return now;
        return now.with(
                State.WAITING, "a broker has not answered for " + SILENCE_SECONDS + " s; it may be down or full");
    }

    boolean hasStarted() {
        return hasStarted;
    }

    boolean isIdle() {
        return isIdle && status().state() == State.RUNNING;
    }

    @Override
    public void run() {
        try {
            while (continues()) {
                connectAndMove();
                pause();
            }
        } catch (Error e) {
            if (!stopIfOutOfMemory(e)) enter(State.STOPPED, "unexpected " + e + ". Remedy: check remote.classpath");
        }
    }

    private boolean continues() {
        return stop.getCount() > 0 && status.state() != State.STOPPED;
    }

    /** The client ID is taken at the source first, so whoever holds a batch also holds the route. */
    private void connectAndMove() {
        try (Endpoint endpoint = new Endpoint(sourceBroker, clientId);
                target) {
            target.connect();
            Source source = new Source(route, endpoint, forwarding);
            hasStarted = true;
            attemptsWithoutProgress++;
            move(source);
        } catch (AbandonException e) {
            LOG.debug("Route '{}' has rolled back its batch", route);
        } catch (Target.UnavailableException e) {
            failed(e, Failures.describe(e));
        } catch (JMSException | RuntimeException e) {
            failed(e, "the source is unavailable: " + Failures.describe(e));
        }
    }

    private void failed(Exception failure, String reason) {
        if (stopIfOutOfMemory(failure)) return;
        boolean isMisconfigured =
                Vendors.isForbidden(failure) || Failures.hasCause(failure, InvalidDestinationException.class);
        boolean isRemote = route.isInbound() != (failure instanceof Target.UnavailableException);
        if (Failures.hasCause(failure, InvalidClientIDException.class))
            enter(State.STANDBY, "another bridge seems to run it: " + Failures.describe(failure));
        else if (!hasStarted && Failures.hasCause(failure, UnsuitableQueueException.class))
            enter(State.STOPPED, reason);
        else if (isMisconfigured && !hasStarted)
            enter(State.STOPPED, reason + ". Remedy: check the login, its permissions and the destination");
        else if (!hasStarted && Vendors.isMalformedUrl(failure))
            enter(State.STOPPED, reason + ". Remedy: correct the URL in the file that remote.jndi names");
        else if (attemptsWithoutProgress >= MAX_ATTEMPTS)
            enter(
                    State.STOPPED,
                    "a batch has failed " + attemptsWithoutProgress + " times, and would soon be dead-lettered; "
                            + reason + ". Remedy: check the source, and that the rejected queue accepts messages");
        else if ((isRemote && !hasStarted) || Failures.hasCause(failure, CertificateException.class))
            enter(State.WAITING, reason + ". Remedy: " + Failures.CONNECTION_REMEDY);
        else enter(State.WAITING, reason);
    }

    private boolean stopIfOutOfMemory(Throwable failure) {
        if (!Failures.hasCause(failure, OutOfMemoryError.class)) return false;
        enter(State.STOPPED, "the next messages do not fit into the heap. Remedy: raise -Xmx in LARCHMQ_JAVA_OPTS");
        return true;
    }

    private void move(Source source) throws JMSException, AbandonException {
        long emptySinceNanos = System.nanoTime();
        long emptyReceives = 0;
        while (continues()) {
            awaitTarget(source);
            source.checkForwarding();
            enter(State.RUNNING, "");
            boolean seemsIdle = !isIdle && System.nanoTime() - emptySinceNanos >= idleNanos;
            if (seemsIdle) source.renewConsumer();
            Message first = source.receive(seemsIdle ? CONFIRM_IDLE_MILLIS : POLL_MILLIS);
            if (first != null && source.startsOver(first) && seemsIdle) {
                enter(
                        State.STOPPED,
                        "the source has kept message " + MessageIds.ofProducer(first)
                                + " after it was moved, as a non-destructive queue does. Remedy: "
                                + Source.NON_DESTRUCTIVE_REMEDY);
            } else if (first != null) {
                isIdle = false;
                transfer(source, first);
                emptySinceNanos = System.nanoTime();
            } else if (seemsIdle) {
                isIdle = true;
            }
            // Artemis ends the first receive with null when it closes a consumer at a message that it cannot convert.
            if (first != null || ++emptyReceives > 1) attemptsWithoutProgress = 0;
            backOff.reset();
        }
    }

    private void awaitTarget(Source source) throws JMSException, AbandonException {
        while (true) {
            try {
                target.connect();
                return;
            } catch (Target.UnavailableException e) {
                hold(source, Failures.describe(e));
            }
        }
    }

    private void transfer(Source source, Message first) throws JMSException, AbandonException {
        Batch batch = new Batch();
        try {
            store(source, batch, first);
            logDuplicates(batch);
            source.commit(batch);
        } catch (JMSException | AbandonException | RuntimeException e) {
            if (route.isInbound() && !(e instanceof AbandonException))
                limit.failed(batch.entries().size());
            if (!route.isInbound() && batch.stored() > 0)
                LOG.warn(
                        "LMQ806 Route '{}' was interrupted between its commits, so {} messages may arrive twice",
                        route,
                        batch.stored());
            throw e;
        }
        if (route.isInbound()) limit.committed(batch.entries().size());
        repeats.committedAtSource(batch.checksums());
        status = status.plusCommitted(batch);

        if (singleBatches > 0) singleBatches--;
    }

    /** Sends each message as it arrives, so that the target stores the batch while the source is still delivering it. */
    private void store(Source source, Batch batch, Message first) throws JMSException, AbandonException {
        long startNanos = System.nanoTime();
        try {
            Message next = first;
            while (next != null) {
                send(source, batch.add(next));
                boolean takesMore = singleBatches == 0
                        && batch.hasRoom(limit.messages())
                        && System.nanoTime() - startNanos < MAX_FILL_NANOS;
                next = takesMore ? source.receive(NEXT_MESSAGE_MILLIS) : null;
            }
            commitAtTarget(batch, batch.entries());
            if (!route.isInbound()) limit.committed(batch.entries().size());
        } catch (Target.UnavailableException e) {
            hold(source, Failures.describe(e));
            long failuresBefore = target.failures();
            // One at a time, because a target that is nearly full may never have room for the whole batch.
            for (Batch.Entry entry : batch.entries()) storeAlone(source, batch, entry);
            // A target that takes each message at once was neither full nor down.
            if (!route.isInbound() && target.failures() == failuresBefore)
                limit.failed(batch.entries().size());
        }
    }

    private void commitAtTarget(Batch batch, List<Batch.Entry> entries) throws Target.UnavailableException {
        OptionalInt duplicates = target.commit();
        long storedBefore = batch.stored();
        batch.committedAtTarget(entries, duplicates);
        status = status.plusStored(batch.stored() - storedBefore - duplicates.orElse(0), duplicates.orElse(0));
    }

    /** Runs before the source commits, so that no crash can remove a duplicate without a trace. */
    private void logDuplicates(Batch batch) throws JMSException {
        OptionalInt duplicates = batch.duplicates();
        if (duplicates.equals(OptionalInt.of(0))) return;
        List<Batch.Entry> entries = batch.entries();
        LOG.warn(
                "LMQ805 Route '{}' {} of the {} messages from {} to {}, because LarchMQ had stored them before."
                        + " That is expected after an interruption. Remedy: if one was replayed on purpose, send it as a new message",
                route,
                duplicates.isPresent() ? "has dropped " + duplicates.getAsInt() : "may have dropped some",
                entries.size(),
                MessageIds.ofProducer(entries.get(0).message),
                MessageIds.ofProducer(entries.getLast().message));
    }

    /** Artemis can close the connection when a message's headers are too large, and does not say so. */
    private void storeAlone(Source source, Batch batch, Batch.Entry entry) throws JMSException, AbandonException {
        int lostConnections = 0;
        while (entry.rejection() == null) {
            try {
                send(source, entry);
                commitAtTarget(batch, List.of(entry));
                backOff.reset();
                return;
            } catch (Target.UnavailableException e) {
                lostConnections = e.hasLostConnection ? lostConnections + 1 : 0;
                boolean isSuspect = !route.isInbound() && entry.bytes() >= SUSPECT_BYTES;
                // Only here is the message known: a client that sends asynchronously reports the size in a later call.
                if (Vendors.isFrameTooLarge(e) && route.rejected() != null) entry.reject(Failures.describe(e));
                else if (isSuspect && lostConnections >= MAX_ATTEMPTS && route.rejected() != null)
                    entry.reject("it ends each connection, perhaps because its headers are too large: "
                            + Failures.describe(e));
                else
                    hold(
                            source,
                            Failures.describe(e) + "; " + batch.stored()
                                    + " of the batch are stored, and the next message is "
                                    + MessageIds.ofProducer(entry.message)
                                    + ". Remedy: repair the target, or if it can never accept that message, stop the bridge and move it to another queue");
            }
        }
    }

    /**
     * Two cases roll the batch back and repeat it message by message. Identical messages may be two copies, or a redelivery by a
     * client that has reconnected unnoticed; only a commit between them tells which. And before a message stops the route, those
     * ahead of it must leave the source.
     */
    private void send(Source source, Batch.Entry entry)
            throws JMSException, Target.UnavailableException, AbandonException {
        boolean isDistinct = target.send(entry);
        if (isDistinct && (entry.rejection() == null || route.rejected() != null)) return;
        source.checkConnected(); // a large body is unreadable without its connection
        if (singleBatches > 0)
            enter(
                    State.STOPPED,
                    "message " + MessageIds.ofProducer(entry.message) + " cannot cross: " + entry.rejection()
                            + ". Remedy: resolve that, or give the route a rejected queue");
        singleBatches = Batch.MAX_MESSAGES;
        throw new AbandonException();
    }

    private void hold(Source source, String reason) throws JMSException, AbandonException {
        enter(State.WAITING, reason);
        pause();
        if (!continues()) throw new AbandonException();
        source.checkConnected();
    }

    private void pause() {
        try {
            if (stop.await(backOff.nextNanos(), TimeUnit.NANOSECONDS)) LOG.debug("Route '{}' is ending", route);
        } catch (InterruptedException e) {
            // The bridge never interrupts a route, but a foreign client may leave the flag set after a failure.
            LOG.debug("Route '{}' was interrupted", route);
        }
    }

    private void enter(State state, String reason) {
        lastActiveNanos = System.nanoTime();
        if (state != State.RUNNING) isIdle = false;
        if (state != status.state()) {
            switch (state) {
                case WAITING -> LOG.warn("LMQ801 Route '{}' is waiting: {}", route, reason);
                case STOPPED -> LOG.error("LMQ803 Route '{}' has stopped: {}", route, reason);
                case STANDBY -> LOG.info("Route '{}' is on standby: {}", route, reason);
                default -> LOG.info("Route '{}' is {}", route, state.label());
            }
        }
        status = status.with(state, reason);
    }
}
