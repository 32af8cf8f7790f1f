package org.larchmq.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.sharding.BrokerEndpoints;
import org.larchmq.broker.sharding.ShardInfo;
import org.larchmq.broker.sharding.ShardLeader;
import org.larchmq.broker.sharding.ShardStatus;
import org.larchmq.cluster.status.StatusCodec;

/** The checks that a configuration file raises when it is copied to several hosts. */
class AddressChecksTest {
    /** Brokers are written CLUSTER_ADDRESS/CLIENT_ADDRESS. */
    @ParameterizedTest
    @CsvSource({
        "wanted=2, a/a b/b, OK, 2 of 2, ''",
        "wanted=2, a/a a/a, WARNING, advertise a, 'own cluster.advertise,'",
        "wanted=2, a/lb b/lb, WARNING, clients to lb, cluster.advertiseToClients",
        "wanted=3, a/lb b/lb, WARNING, 2 of 3, Start or add brokers",
        "otherClusters=b, a/a, WARNING, runs at b, without --bootstrap"
    })
    void theReplicasCheckNamesTheCause(
            String field, String brokers, Check.Status status, String detail, String remedy) {
        Check check = Checks.replicas(StatusCodec.decode("cluster=shop\t" + field
                + brokers.replaceAll(
                        "(\\w+)/(\\w+) ?", "\nbroker=$1\tclients=$2\trole=replica\tstate=in step\tversion=1")));

        assertThat(check.status()).isEqualTo(status);
        assertThat(check.detail()).contains(detail);
        assertThat(check.remedy()).contains(remedy);
    }

    @Test
    void theShardsCheckWarnsOfLeadersWithOneClientAddress() {
        assertThat(shardsCheck("a:1", "b:1").status()).isEqualTo(Check.Status.OK);
        assertThat(shardsCheck("lb:1", "lb:1").remedy()).contains("cluster.advertiseToClients");
    }

    @Test
    void aRunningShardIsNotMistakenForItsRestoredCopy() {
        ShardStatus live = shard("b", "b:1");
        assertThat(ShardHealth.problem(new ShardStatus(live.shard(), live.leader(), 1, List.of(), true)))
                .contains("stop the copy")
                .doesNotContain("shard replace");
    }

    private static Check shardsCheck(String first, String second) {
        var idle = new ShardHealth.Pending(List.of(), 0, 0, 0, List.of());
        return new ShardHealth("main", List.of(shard("main", first), shard("b", second)), Optional.of(idle))
                .checks()
                .get(0);
    }

    private static ShardStatus shard(String name, String clientAddress) {
        var leader = new ShardLeader(1, new BrokerEndpoints(name + ":2", clientAddress, ""));
        return new ShardStatus(new ShardInfo(name, 1, List.of()), Optional.of(leader), 1, List.of(), false);
    }
}
