package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.BrokerStartException;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.sharding.ShardInfo;
import org.larchmq.cluster.member.ClusterSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.scram.ScramVerifier;

/** Users and permissions in a cluster of three brokers, with their own directories and sockets. */
@Tag("slow")
class ClusterRulesTest {
    private final List<Security> securities = new ArrayList<>();
    private final List<Broker> brokers = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        brokers.forEach(Broker::close);
        securities.forEach(Security::close);
    }

    /** Starts a broker whose users file knows one user. */
    private void start(String user) throws BrokerStartException {
        start(user, ShardInfo.MAIN, brokers.isEmpty());
    }

    private void start(String user, String shard, boolean bootstrap) throws BrokerStartException {
        Path data = directory.resolve(user);
        Path file = data.resolve("users.yaml");
        new UsersFile(file).change(rules -> with(rules, user)).join();
        Security security = new Security(
                new SecuritySettings(
                        false, Set.of(Mechanism.values()), null, file, data.resolve("audit.jsonl"), 1 << 20),
                LocalSecret.random(),
                true);
        securities.add(security);
        assertThat(security.rules()).as("before the log has spoken").isEqualTo(AccessRules.CLOSED);
        List<String> seeds =
                brokers.isEmpty() ? List.of() : List.of(brokers.get(0).clusterAddress());
        BrokerSettings settings = BrokerSettings.defaults(data)
                .with(BrokerSettings.Network.DEFAULT.withPort(0))
                .with(new BrokerSettings.Store(BrokerSettings.Flush.SYNC, 100, 1 << 20, 1 << 20, 1, 300, 1 << 20, 0))
                .with(security);
        brokers.add(Broker.startMember(
                settings, new ClusterSettings("test", bootstrap, seeds, 0, 3, 8).withShard(shard), port -> {}));
    }

    private static AccessRules with(AccessRules rules, String user) {
        return rules.withUser(user, made -> made.withVerifier(SecuredBroker.VERIFIER));
    }

    private JMSContext connect(String user) {
        return new LarchConnectionFactory(
                        "failover:(tcp://127.0.0.1:" + brokers.get(2).port() + ")?timeout=60s")
                .createContext(user, SecuredBroker.PASSWORD);
    }

    /** The salts of the other real users stay, so a salt that changed would show that its user is unknown. */
    @Test
    void anUnknownUsersSaltIsTheSameEverywhereWhateverUsersChange() throws Exception {
        start("first");
        start("second");
        start("third");
        connect("first").close();
        String decoy = securities.get(0).verifierOf("ghost").text();
        String another =
                ScramVerifier.of("another", ScramVerifier.MIN_ITERATIONS).text();
        AccessRules changed = AccessRules.FRESH.withUser("aaron", user -> user.withVerifier(another));

        securities.get(0).change(rules -> changed).join();

        for (Security each : securities) {
            SecuredBroker.await(() -> each.rules().equals(changed));
            assertThat(each.verifierOf("ghost").text()).isEqualTo(decoy);
        }
    }

    @Test
    void allBrokersGoByTheLogAndNotByTheirFiles() throws Exception {
        start("first");
        start("second");
        start("third");
        connect("first").close();
        assertThatThrownBy(() -> connect("third")).isInstanceOf(JMSSecurityRuntimeException.class);
        assertThatThrownBy(() ->
                        securities.get(1).change(rules -> with(rules, "x")).join())
                .hasMessageContaining("only the leader");
        securities
                .get(0)
                .change(rules -> with(rules, "late").withoutUser("first"))
                .join();
        connect("late").close();
        SecuredBroker.await(() ->
                securities.stream().allMatch(each -> each.rules().equals(with(AccessRules.FRESH, "late"))));
    }

    @Test
    void aUserOfMainLogsInToAnotherShardThatHasRestartedWithoutMain() throws Exception {
        start("first");
        start("second", "b", true);
        securities.get(0).change(rules -> with(rules, "late")).join();
        SecuredBroker.await(
                () -> securities.get(1).rules().equals(securities.get(0).rules()));
        assertThatThrownBy(() ->
                        securities.get(1).change(rules -> with(rules, "x")).join())
                .hasMessageContaining("changed on shard 'main'");

        brokers.forEach(Broker::close);
        securities.remove(1).close();
        start("second", "b", false);

        connect("late").close();
        assertThatThrownBy(() -> connect("second")).isInstanceOf(JMSSecurityRuntimeException.class);
    }
}
