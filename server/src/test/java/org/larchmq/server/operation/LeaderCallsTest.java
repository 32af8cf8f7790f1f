package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.RuleStore;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.config.Configuration;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.process.AdminClient;

/** Calls that a follower passes on to its leader. */
@Tag("slow")
class LeaderCallsTest {
    private AdministeredBroker leader;
    private AdministeredBroker follower;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        leader = AdministeredBroker.leader(directory.resolve("leader"));
        follower = leader.follower(directory.resolve("follower"));
    }

    @AfterEach
    void stop() {
        if (follower != null) follower.close();
        if (leader != null) leader.close();
    }

    @Test
    void aFollowerSaysThatItsStatusIsThatOfTheLeader() throws Exception {
        assertThat(leader.call("status")).doesNotContainKey("note");
        Map<String, Object> status = follower.call("status");
        assertThat(status.keySet()).first().isEqualTo("note");
        assertThat(status.get("note")).asString().contains("is a follower", "larchmq check");
        assertThat(status).containsEntry("listening", leader.call("status").get("listening"));
    }

    /** A leader that dies may have committed the change, and has not written its own line. */
    @Test
    void aFollowerAuditsAChangeWhoseLeaderHasNotAnswered() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        leader.administration.node().inspection().orElseThrow().serveMembers(call -> {
            arrived.countDown();
            return new CompletableFuture<>();
        });
        var call = new FutureTask<>(() -> follower.call("destination delete", "destination", "orders"));
        new Thread(call).start();
        assertThat(arrived.await(1, TimeUnit.MINUTES)).isTrue();
        leader.close();
        assertThatThrownBy(call::get).hasMessageContaining("may still take effect");
        assertThat(follower.items("audit", "search", "destination.delete"))
                .map(event -> event.get("target") + " " + event.get("result") + " " + event.get("detail"))
                .containsExactly("queue://orders failed no-answer");
    }

    /** A follower that comes back has a leader at once, and the new password only when it has caught up. */
    @Test
    void anOldPasswordOpensNothingThroughAFollowerThatIsBehind() throws Exception {
        addAdmin("boss", "leaked");
        Access access = awaitOnFollower("boss");
        AdminClient thief = follower.client("").logIn("boss", "leaked");
        thief.call("role add", Map.of("role", "before"));

        access.keepIn(new Behind(access.rules()));
        leader.setPassword("boss", "fresh");
        assertThatThrownBy(() -> thief.call("user set", Map.of("user", "eve", "roles", List.of("admin"))))
                .hasMessageContaining("log in again");
        assertThat(leader.items("user list")).extracting("user").containsExactly("boss");
    }

    @Test
    void aFollowerThatIsBehindServesOnlyUsersWhomItsLeaderKnowsAlike() throws Exception {
        List<String> users = List.of("removed", "demoted", "renewed", "unchanged");
        for (String user : users) addAdmin(user, "old");
        Access access = awaitOnFollower("unchanged");
        access.keepIn(new Behind(access.rules()));
        leader.call("user remove", "user", "removed");
        leader.call("user set", "user", "demoted", "roles", List.of("viewer"));
        leader.setPassword("renewed", "new");

        for (String user : users.subList(0, 3)) {
            AdminClient outdated = follower.client("").logIn(user, "old");
            for (String operation : List.of("audit", "settings", "reload", "console")) {
                assertThatThrownBy(() -> outdated.call(operation, Map.of()), "%s by %s", operation, user)
                        .hasMessageContaining("has not caught up");
            }
        }
        follower.client("").logIn("unchanged", "old").call("audit", Map.of());
        follower.call("audit");
    }

    /** The users of a cluster are read from the broker's own log before its start has ended. */
    @Test
    void aMemberThatIsStillStartingServesOnlyTheOwnerOfItsData() throws Exception {
        addAdmin("boss", "secret");
        awaitOnFollower("boss");
        Node starting = new Node(follower.administration.node().settings());
        Configuration configuration = Configuration.load(Optional.empty(), Map.of(), List.of());
        Gateway gateway = new Gateway(Services.of(starting, configuration, () -> configuration, ""));
        Operation users = Operations.named("user list");

        assertThatThrownBy(() -> gateway.call(users, new Caller("boss", "", "http", false), "", Map.of()))
                .hasMessageContaining("may be out of date");
        gateway.call(users, new Caller(Caller.OWNER, "", "http", false), "", Map.of());
    }

    private void addAdmin(String user, String password) throws IOException {
        leader.setPassword(user, password);
        leader.call("user set", "user", user, "roles", List.of("admin"));
    }

    private Access awaitOnFollower(String user) {
        Access access =
                follower.administration.node().settings().authenticator().access();
        await().atMost(Duration.ofMinutes(1)).until(() -> access.rules().consoleRole(user) == ConsoleRole.ADMIN);
        return access;
    }

    private record Behind(AccessRules rules) implements RuleStore {
        @Override
        public CompletableFuture<Void> change(UnaryOperator<AccessRules> change) {
            throw new AssertionError("a follower changes no rules");
        }
    }
}
