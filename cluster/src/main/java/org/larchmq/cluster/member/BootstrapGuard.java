package org.larchmq.cluster.member;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.cluster.link.Addresses;
import org.larchmq.cluster.link.Question;
import org.larchmq.tls.TlsFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a broker that has lost its disk, and is still started with --bootstrap, from creating a twin of its shard. Blocks. */
@NullMarked
final class BootstrapGuard {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLog.NAME);
    private static final int MAX_ATTEMPTS = 3;
    private static final long PROMPT_ANSWER_MILLIS = 2_000;

    private final ClusterSettings cluster;
    private final String ownAddress;
    private final @Nullable TlsFiles tls;
    private final List<String> members;
    private final boolean isEmptyMain;

    /** @param isEmptyMain whether to ask the brokers of main that seeds of other shards know, too */
    BootstrapGuard(ClusterSettings cluster, String ownAddress, @Nullable TlsFiles tls, boolean isEmptyMain) {
        this.cluster = cluster;
        this.ownAddress = ownAddress;
        this.tls = tls;
        this.members = cluster.reach().members();
        this.isEmptyMain = isEmptyMain;
    }

    /** Whether this broker has to join its shard instead of creating it. Logs the reason. */
    boolean mustJoin() {
        for (String seed : cluster.seeds()) {
            Optional<String> shard = cluster.isMainShard() ? shardAt(seed) : shardIfPrompt(seed);
            if (shard.isEmpty()) continue;
            if (shard.get().equals(cluster.shard())) {
                LOG.warn(
                        "LMQ508 --bootstrap is ignored: the seed {} already belongs to a cluster. Remedy: remove"
                                + " the flag",
                        seed);
                return true;
            }
            if (isEmptyMain && mainMayBeRunning(seed)) return true;
        }
        return false;
    }

    private boolean mainMayBeRunning(String seed) {
        List<String> brokers;
        try {
            brokers = Question.brokersOfMain(seed, tls, members);
        } catch (IOException e) {
            LOG.warn(
                    "LMQ508 --bootstrap is ignored: the seed {} belongs to another shard, and does not report the"
                            + " brokers of 'main'. Remedy: remove the flag; if all disks of 'main' are lost, start this"
                            + " broker once with --bootstrap and without seeds, restart it with them, and run 'larchmq"
                            + " shard replace main'. See docs/operate/backup.md",
                    seed);
            LOG.debug("The seed {} did not report the brokers of main", seed, e);
            return true;
        }
        for (String broker : brokers) {
            if (shardAt(broker).filter(cluster.shard()::equals).isEmpty()) continue;
            LOG.warn(
                    "LMQ508 --bootstrap is ignored: shard 'main' still has a broker at {}. Remedy: remove the flag; to"
                            + " replace the whole shard, stop its brokers first. See docs/operate/backup.md",
                    broker);
            return true;
        }
        return false;
    }

    /** The shard that another broker has joined. A broker that accepts the connection may be starting, and is asked again. */
    private Optional<String> shardAt(String address) {
        if (resolved(address).equals(resolved(ownAddress))) return Optional.empty();
        String why = "";
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            try {
                return askShard(address);
            } catch (Question.Unanswered e) {
                why = e.getMessage();
            } catch (IOException e) {
                LOG.debug("No broker is at {}", address, e);
                return Optional.empty();
            }
        }
        LOG.warn(
                "LMQ575 Bootstrapping although the seed {} accepts connections and does not report its"
                        + " status ({}). Remedy: none if it is another shard that is being restored at the same time."
                        + " Otherwise, if it belongs to a cluster, stop this broker before clients use"
                        + " it, move its data directory aside and start it without --bootstrap",
                address,
                why);
        return Optional.empty();
    }

    /**
     * A broker answers only after this guard, so two that are each other's seeds must not both wait. A twin of a shard other than
     * main is harmless, because it takes no clients until main has accepted it.
     */
    private Optional<String> shardIfPrompt(String address) {
        if (resolved(address).equals(resolved(ownAddress))) return Optional.empty();
        CompletableFuture<Optional<String>> shard = new CompletableFuture<>();
        Thread asking = new Thread(
                () -> {
                    try {
                        shard.complete(askShard(address));
                    } catch (IOException e) {
                        LOG.debug("No broker answers at {}", address, e);
                        shard.complete(Optional.empty());
                    }
                },
                "larchmq-cluster-query");
        asking.setDaemon(true);
        asking.start();
        return shard.completeOnTimeout(Optional.empty(), PROMPT_ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    private Optional<String> askShard(String address) throws IOException {
        return Question.status(address, tls, members).joined() ? Optional.of(shardOfMember(address)) : Optional.empty();
    }

    private String shardOfMember(String address) throws IOException {
        try {
            return Question.shard(address, tls, members);
        } catch (IOException e) {
            if (!isEmptyMain) throw e;
            return cluster.shard(); // the cluster exists, so joining is the safe choice
        }
    }

    private static InetSocketAddress resolved(String address) {
        InetSocketAddress named = Addresses.parse(address);
        return new InetSocketAddress(named.getHostString(), named.getPort());
    }
}
