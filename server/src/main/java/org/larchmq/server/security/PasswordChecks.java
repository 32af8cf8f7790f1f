package org.larchmq.server.security;

import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.larchmq.scram.ScramVerifier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks passwords that clients send. Called by event loops: passwords are hashed on a few threads of its own, with a
 * bounded queue; what was right lately is answered at once, and connections that log in at the same time with the same
 * credentials share one hash. A user that does not exist costs as much as a wrong password.
 */
final class PasswordChecks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PasswordChecks.class);
    private static final int MAX_WAITING = 1_000;
    private static final int MAX_REMEMBERED = 1_000;

    private final Function<String, ScramVerifier> verifiers;
    private final RecentSuccesses recent;
    private final Map<String, Check> underWay = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor hashing;

    /** @param verifiers finds the current verifier of a user, or a decoy */
    PasswordChecks(Function<String, ScramVerifier> verifiers) {
        this.verifiers = verifiers;
        recent = new RecentSuccesses(MAX_REMEMBERED, new SecureRandom());
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        hashing = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                daemons("larchmq-passwords"));
        hashing.allowCoreThreadTimeOut(true);
    }

    CompletionStage<Boolean> check(String user, String password) {
        String digest = recent.digest(user, password);
        if (recent.contains(digest, verifiers.apply(user).text())) return CompletableFuture.completedFuture(true);
        return hash(digest, user, password);
    }

    /** How many credentials are remembered. */
    int remembered() {
        return recent.size();
    }

    /** Waits for nothing: checks under way are answered with a failure or not at all. */
    @Override
    public void close() {

        hashing.shutdownNow();
    }

    /** One hash, for all connections that wait for the same one. */
    private final class Check implements Runnable {
        private final String digest;
        private final String user;
        private final String password;
        private final CompletableFuture<Boolean> answer = new CompletableFuture<>();
        private int waiting; // guarded by the map

        Check(String digest, String user, String password) {
            this.digest = digest;
            this.user = user;
            this.password = password;
        }

        private Check joined() {
            waiting++;
            return this;
        }

        private Check left() {
            return --waiting == 0 ? null : this;
        }

        @Override
        public void run() {
            try {
                ScramVerifier verifier = verifiers.apply(user);
                boolean right = verifier.matches(password)
                        && verifier.text().equals(verifiers.apply(user).text());
                if (right) recent.add(digest, verifier.text());
                underWay.remove(
                        digest, this); // after it is remembered: a login in between hashes once more or finds it
                answer.complete(right);
            } catch (RuntimeException e) {
                underWay.remove(digest, this);
                answer.completeExceptionally(e);
                LOG.error("LMQ405 Could not check a password", e);
            }
        }
    }

    private CompletionStage<Boolean> hash(String digest, String user, String password) {
        Check mine = new Check(digest, user, password);
        Check check = underWay.compute(digest, (same, known) -> (known == null ? mine : known).joined());
        if (check == mine) begin(mine);
        CompletableFuture<Boolean> answer = check.answer.copy();
        answer.whenComplete((right, failure) -> {
            if (answer.isCancelled()) giveUp(check);
        });
        return answer;
    }

    private void begin(Check check) {
        try {
            hashing.execute(check);
        } catch (RejectedExecutionException e) {
            underWay.remove(check.digest, check);
            check.answer.completeExceptionally(new RejectedExecutionException(
                    MAX_WAITING + " logins are already queued for authentication; try again later", e));
        }
    }

    /** A connection waits no more. Once nobody does, the hash is not made: it would keep others waiting for nothing. */
    private void giveUp(Check check) {
        Check left = underWay.computeIfPresent(check.digest, (same, known) -> known == check ? known.left() : known);
        if (left == null) hashing.remove(check);
    }

    static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
