package org.larchmq.server.job;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.larchmq.broker.bulk.MessageChanges;
import org.larchmq.broker.bulk.MessageChanges.Step;
import org.larchmq.server.job.JobView.State;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;

/** The jobs of this broker. A job that was interrupted is not resumed: a person decides whether it is still wanted. Any thread. */
public final class Jobs implements AutoCloseable {
    static final int MOST_RUNNING = 8;
    private static final int MOST_PER_USER = MOST_RUNNING / 2;
    private static final int KEPT_FOR_OPERATORS = 2;
    static final int MOST_KEPT = 100;
    private static final long NUMBERS_PER_EPOCH = 1_000_000;
    private static final long END_MILLIS = 2_000;
    private static final Set<AdminError> INTERRUPTIONS =
            Set.of(AdminError.NOT_READY, AdminError.NOT_LEADER, AdminError.NO_ANSWER);

    private final JobFiles files;
    private final TreeMap<Long, JobView> known = new TreeMap<>(); // guarded by this
    private final Map<Long, Run> running = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** Makes one step, and returns when it is durable. */
    public interface Steps {
        Step next(String from, int most);
    }

    /** @param from where the first step begins */
    public record Plan(String what, long atMost, int perSecond, String from, Steps steps) {}

    public Jobs(Path dataDirectory) {
        files = new JobFiles(dataDirectory.resolve("jobs"));
        for (JobView job : files.readAll()) known.put(job.id(), job.state() == State.RUNNING ? job.interrupted() : job);
    }

    /** Starts an operator's job outside a cluster; see {@link #start(Plan, int, String, boolean, Consumer)}. */
    public JobView start(Plan plan, String user, Consumer<JobView> whenEnded) {
        return start(plan, 0, user, true, whenEnded);
    }

    /**
     * Starts a job.
     *
     * @param epoch      in which this broker leads its cluster. The job's number begins with it, so no other
     *                   leader has that number
     * @param isOperator whether the job may take one of the places that are kept for operators
     * @param whenEnded  told on the job's thread how it has ended
     * @throws AdminException TOO_MANY
     */
    public synchronized JobView start(
            Plan plan, int epoch, String user, boolean isOperator, Consumer<JobView> whenEnded) {
        if (running.keySet().stream()
                        .filter(id -> known.get(id).user().equals(user))
                        .count()
                >= MOST_PER_USER) {
            throw AdminError.TOO_MANY.because(
                    "user '" + user + "' already has " + MOST_PER_USER + " jobs running",
                    "wait for one, or cancel it with 'larchmq job cancel'");
        }
        if (running.size() >= MOST_RUNNING) {
            throw AdminError.TOO_MANY.because(
                    MOST_RUNNING + " jobs are already running", "wait for one, or cancel it with 'larchmq job cancel'");
        }
        if (!isOperator && running.size() >= MOST_RUNNING - KEPT_FOR_OPERATORS) {
            throw AdminError.TOO_MANY.because(
                    running.size() + " jobs are already running, and the remaining slots are reserved for operators",
                    "wait for one, or cancel one of your own with 'larchmq job cancel'");
        }
        long id = Math.max(epoch * NUMBERS_PER_EPOCH, known.isEmpty() ? 0 : known.lastKey()) + 1;
        while (known.size() >= MOST_KEPT) forgetOne();
        JobView job = new JobView(
                id,
                plan.what,
                State.RUNNING,
                0,
                0,
                plan.atMost,
                0,
                0,
                0,
                user,
                Instant.ofEpochSecond(Instant.now().getEpochSecond()),
                "");
        known.put(id, job);
        files.write(job);
        Run run = new Run(plan, job, whenEnded);
        running.put(id, run);
        run.thread.start();
        return job;
    }

    /** Forgets the oldest ended job of the user who has most, so that nobody can push out the records of others. */
    private void forgetOne() {
        List<JobView> ended = known.values().stream()
                .filter(job -> !running.containsKey(job.id()))
                .toList();
        Map<String, Integer> ofUser = new HashMap<>();
        for (JobView job : ended) ofUser.merge(job.user(), 1, Integer::sum);
        JobView oldest = ended.get(0);
        for (JobView job : ended) if (ofUser.get(job.user()) > ofUser.get(oldest.user())) oldest = job;
        known.remove(oldest.id());
        files.delete(oldest.id());
    }

    /** The newest first. */
    public synchronized List<JobView> all() {
        return List.copyOf(known.descendingMap().values());
    }

    /** @throws AdminException NOT_FOUND */
    public synchronized JobView find(long id) {
        if (known.containsKey(id)) return known.get(id);
        throw AdminError.NOT_FOUND.because("there is no job " + id, "look it up with 'larchmq job list'");
    }

    /** Returns a job when it has ended, or when the time is over. */
    public JobView await(long id, long millis) {
        Run run = running.get(id);
        try {
            if (run != null && millis > 0) run.thread.join(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return find(id);
    }

    /** Ends a job after its current step. */
    public JobView cancel(long id) {
        Run run = running.get(id);
        if (run != null) run.cancelled.countDown();
        return await(id, END_MILLIS);
    }

    @Override
    public void close() {
        closed = true;
        running.keySet().forEach(this::cancel);
    }

    private synchronized void publish(JobView job) {
        known.put(job.id(), job);
        if (job.state() != State.RUNNING) running.remove(job.id());
    }

    private final class Run {
        private final CountDownLatch cancelled = new CountDownLatch(1);
        private final Thread thread;
        private JobView job;

        Run(Plan plan, JobView begun, Consumer<JobView> whenEnded) {
            job = begun;
            thread = new Thread(
                    () -> {
                        JobView ended = runToEnd(plan);
                        files.write(ended);
                        whenEnded.accept(ended);
                        publish(ended);
                    },
                    "larchmq-job-" + begun.id());
            thread.setDaemon(true);
        }

        private JobView runToEnd(Plan plan) {
            try {
                return steps(plan);
            } catch (InterruptedException e) {
                return job.interrupted();
            } catch (RuntimeException e) {
                AdminException failure = AdminException.of(e);
                if (INTERRUPTIONS.contains(failure.error())) return job.interrupted();
                return (failure.error() == AdminError.INTERNAL ? job : job.before(0))
                        .ended(State.FAILED, failure.getMessage());
            }
        }

        private JobView steps(Plan plan) throws InterruptedException {
            int most = Math.max(1, Math.min(MessageChanges.MOST_MESSAGES, plan.perSecond / 10));
            long began = System.nanoTime();
            for (String from = plan.from; ; ) {
                long stepBegan = System.nanoTime();
                job = job.before(most);
                files.write(job);
                Step step = plan.steps.next(from, most);
                job = job.after(step, System.nanoTime() - began);
                from = step.next();
                if (from.isEmpty()) return job.ended(State.DONE, "");
                files.write(job);
                publish(job);
                long dueNanos = stepBegan + TimeUnit.SECONDS.toNanos(step.changed()) / plan.perSecond;
                if (cancelled.await(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS))
                    return closed ? job.interrupted() : job.ended(State.CANCELLED, "");
            }
        }
    }
}
