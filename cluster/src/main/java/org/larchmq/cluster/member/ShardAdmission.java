package org.larchmq.cluster.member;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.sharding.CallResult;
import org.larchmq.broker.sharding.MetadataRequest;
import org.larchmq.broker.sharding.ShardInfo;
import org.larchmq.broker.sharding.ShardNetwork;
import org.larchmq.broker.sharding.ShardService;
import org.larchmq.cluster.naming.NameService;
import org.larchmq.cluster.status.Advertised;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks main whether a new shard may be created, before anything is written to its log. Confined to the shard's event loop. */
@NullMarked
final class ShardAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLog.NAME);
    private static final long RETRY_MILLIS = 100;
    private static final int FIRST_WARNING_ATTEMPT = 50;
    private static final int ATTEMPTS_PER_WARNING = 300;

    private final ClusterSettings cluster;
    private final NameService names;
    private final AddressAliases aliases;
    private final ShardNetwork network;
    private final ShardLoop loop;
    private int attempts;

    ShardAdmission(
            ClusterSettings cluster, NameService names, AddressAliases aliases, ShardNetwork network, ShardLoop loop) {
        this.cluster = cluster;
        this.names = names;
        this.aliases = aliases;
        this.network = network;
        this.loop = loop;
    }

    /** Asks until main answers whether the name is taken. A refusal goes to {@link ShardNetwork#rejected}. */
    void ask(Consumer<Boolean> isNameTaken) {
        if (cluster.seeds().isEmpty() && !cluster.group().findsOthers()) {
            network.rejected(
                    "it has to find shard 'main'. Remedy: add --seed HOST:PORT of any running broker of the cluster");
            return;
        }
        String address = names.self().address();
        if (cluster.seeds().stream().allMatch(address::equals)
                && !cluster.group().findsOthers()) {
            network.rejected(
                    "its only seed is the address that it advertises itself, " + address
                            + ". Remedy: set cluster.advertise to this broker's own address, and --seed to that of another one");
            return;
        }
        names.refreshSoon();
        byte[] request = new MetadataRequest.Check(network.sharedSettings()).encode();
        network.call(ShardInfo.MAIN, ShardNetwork.ANY_STORE, ShardService.METADATA, request, result -> {
            List<String> taken = names.addressesOfOtherShards();
            Optional<Advertised.Conflict> conflict = aliases.conflict(address, taken);
            if (conflict.isPresent()) network.rejected(conflict.get().refusal());
            else if (!aliases.lookUp(address, taken)) retry(isNameTaken);
            else if (result instanceof CallResult.Answered answer) isNameTaken.accept(MetadataRequest.isYes(answer));
            else if (result instanceof CallResult.Refused refused) network.rejected(refused.reason());
            else names.seedRefusal().ifPresentOrElse(network::rejected, () -> retry(isNameTaken));
        });
    }

    private void retry(Consumer<Boolean> isNameTaken) {
        if (attempts++ % ATTEMPTS_PER_WARNING == FIRST_WARNING_ATTEMPT) {
            LOG.warn(
                    "LMQ535 The new shard '{}' waits for a leader of shard 'main'. Remedy: start its brokers, and check --seed",
                    cluster.shard());
        }
        loop.executeLater(() -> ask(isNameTaken), RETRY_MILLIS);
    }
}
