package org.larchmq.protocol.mqtt.session;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.protocol.connection.InternalSession;
import org.larchmq.protocol.mqtt.message.InboundMessage;
import org.larchmq.protocol.mqtt.message.Publication;
import org.larchmq.protocol.mqtt.message.Topics;
import org.larchmq.protocol.session.EdgeSession;

/** Publishes wills and deletes sessions, each through an internal session of its own. Callbacks never run within the call. */
@NullMarked
final class BackgroundWork {
    /** A network failure can end thousands of connections at once. */
    private static final int MAX_RUNNING = 256;

    private static final long FIRST_BACK_OFF_MILLIS = 50;
    private static final long MAX_BACK_OFF_MILLIS = 30_000;

    private final Services services;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int running;

    BackgroundWork(Services services) {
        this.services = services;
    }

    static long backOffMillis(int failures) {
        return Math.min(MAX_BACK_OFF_MILLIS, FIRST_BACK_OFF_MILLIS << Math.min(failures - 1, 16));
    }

    /** Publishes with the current permissions of the will's user. */
    void publish(String clientId, Will will, Consumer<Answer> done) {
        var job = new Job(done);
        submit(
                job,
                () -> services.leadership()
                        .openSessionAs(
                                will.caller().withClientId(clientId),
                                "the will of '" + clientId + "'",
                                opened -> {
                                    job.internal = opened;
                                    job.step(() -> send(
                                            will.message()
                                                    .publishedBy(
                                                            clientId,
                                                            services.leadership()
                                                                    .timeMillis()),
                                            opened.session(),
                                            job));
                                },
                                job::finish));
    }

    private void send(Publication message, EdgeSession edge, Job job) {
        if (message.retain()) job.write = services.retainedWrites().begin(message, edge);
        if (job.write == null || job.write.hasTurn()) sendNow(message, edge, job);
        else
            job.write.awaitTurn(() -> services.leadership().execute(() -> job.step(() -> sendNow(message, edge, job))));
    }

    private static void sendNow(Publication message, EdgeSession edge, Job job) {
        edge.send(
                Topics.target(message.topic()),
                InboundMessage.builder(message),
                message.payload(),
                null,
                answer -> job.finish(
                        answer instanceof Answer.Refused || job.write == null
                                ? answer
                                : Steps.attempt(job.write::commit)));
    }

    /** Deletes the durable subscriptions of a session. Nothing changes while another protocol's client has its client id. */
    void unsubscribeAll(Session session, String occasion, Consumer<Answer> done) {
        var job = new Job(done);
        submit(job, () -> {
            job.internal =
                    services.leadership().openSession(occasion + " of '" + session.clientId() + "'", job::finish);
            EdgeSession edge = job.internal.session();
            edge.claimClientId(
                    session.clientId(),
                    () -> job.step(() -> {
                        session.markEnding();
                        services.whenDurable(() -> job.step(() -> Steps.each(
                                session.filters(),
                                (filter, next) -> session.unsubscribe(filter, edge, next),
                                job::finish)));
                    }));
        });
    }

    private void submit(Job job, Runnable start) {
        waiting.add(() -> job.step(start));
        startWaiting();
    }

    private void startWaiting() {
        while (running < MAX_RUNNING && !waiting.isEmpty()) {
            running++;
            waiting.remove().run();
        }
    }

    /** Releases what it holds at its first outcome. */
    private final class Job {
        private final Consumer<Answer> done;
        private @Nullable InternalSession internal;
        private RetainedWrites.@Nullable Write write;
        private boolean isFinished;

        Job(Consumer<Answer> done) {
            this.done = done;
        }

        void step(Runnable task) {
            if (!isFinished && Steps.attempt(task) instanceof Answer.Refused why) finish(why);
        }

        void finish(Answer answer) {
            if (isFinished) return;
            isFinished = true;
            if (write != null) write.close();
            if (internal != null) internal.close();
            services.leadership().execute(() -> {
                running--;
                done.accept(answer);
                startWaiting();
            });
        }
    }
}
