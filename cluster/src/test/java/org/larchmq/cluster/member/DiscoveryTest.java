package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.cluster.group.GroupSettings;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.store.io.Disk;
import org.larchmq.tls.Password;

class DiscoveryTest {
    @AutoClose
    private final TestMembers members = new TestMembers();

    private static Extras with(GroupSettings group, boolean bootstrap) {
        return new Extras(null, Reach.DEFAULT, group, FeatureLevel.LATEST, bootstrap);
    }

    @Test
    @Tag("slow")
    void aBrokerWithoutSeedsFindsItsClusterInADatabase() {
        var database = new GroupSettings(
                0,
                "jdbc:h2:mem:discovery;DB_CLOSE_DELAY=-1",
                "larchmq",
                Password.of(UUID.randomUUID().toString()));
        TestMember first = members.start(Options.first(), with(database, true));
        members.start(Options.first(), with(database, false));
        first.awaitStatus("replicas=2");
    }

    @Test
    @Tag("slow")
    void aClusterDoesWithoutJGroups() {
        var broken = new GroupSettings(0, "jdbc:nothing:here", "", Password.NONE);
        try (SaidInLog log = new SaidInLog()) {
            TestMember first = members.start(Options.first(), with(broken, true));
            members.start(Options.joining(first), with(broken, false));
            first.awaitStatus("replicas=2");
            log.await("JGroups discovery failed", "No suitable driver", "Remedy");
        }
    }

    /** Two databases keep the channels apart, as a blocked port does. */
    @Test
    @Tag("slow")
    void aConnectedBrokerThatJGroupsDoesNotReachIsNamed() {
        try (SaidInLog log = new SaidInLog()) {
            TestMember first = members.start(Options.first(), with(database("one"), true));
            TestMember second = members.start(Options.joining(first), with(database("other"), false));
            second.hurryUntil("it says so", () -> log.count("LMQ520") > 0);
            log.await(first.address() + " is connected, but JGroups does not reach it", "open cluster.groupPort");
        }
    }

    private static GroupSettings database(String name) {
        return new GroupSettings(0, "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1", "", Password.NONE);
    }

    @Test
    void bootstrapMakesNoSecondClusterWhenASeedHasOne() {
        TestMember first = members.start(Options.first(), Extras.NONE);
        members.start(Options.joining(first), with(GroupSettings.DEFAULT, true));
        first.awaitStatus("replicas=2");
    }

    @Test
    @Tag("slow")
    void bootstrapMakesNoSecondClusterWhileASeedReadsItsLog() {
        TestMember stopped = members.start(Options.first(), Extras.NONE);
        stopped.close();
        CompletableFuture<Void> freed = new CompletableFuture<>();
        Disk slow = WatchedDisk.of(stopped.options.disk(), path -> {
            if (path.equals("commitlog/flushed")) freed.join();
        });
        TestMember seed = members.begin(stopped.options.on(slow, 0), Extras.NONE);
        try (SaidInLog log = new SaidInLog()) {
            TestMember joining = members.begin(Options.joining(seed), with(GroupSettings.DEFAULT, true));
            log.await("LMQ508");
            freed.complete(null);
            joining.awaitJoined();
        } finally {
            freed.complete(null);
        }
        seed.awaitJoined();
    }

    @Test
    void aPasswordInTheUrlStaysOutOfTheWarning() {
        var broken = new GroupSettings(0, "jdbc:nothing://db/mq?password=confidential", "", Password.NONE);
        try (SaidInLog log = new SaidInLog()) {
            members.start(Options.first(), with(broken, true));
            log.await("LMQ518", "No suitable driver", "jdbc:nothing:");
            assertThat(log.count("confidential")).isZero();
        }
    }

    @Test
    void aDriverThatLacksAClassIsReported() throws SQLException {
        Driver incomplete = new org.h2.Driver() {
            @Override
            public Connection connect(String url, Properties info) {
                if (url.startsWith("jdbc:incomplete:")) throw new NoClassDefFoundError("MissingPart");
                return null;
            }
        };
        DriverManager.registerDriver(incomplete);
        try (SaidInLog log = new SaidInLog()) {
            members.start(Options.first(), with(new GroupSettings(0, "jdbc:incomplete:db", "", Password.NONE), true));
            log.await("LMQ518", "MissingPart");
        } finally {
            DriverManager.deregisterDriver(incomplete);
        }
    }

    @Test
    @Tag("slow")
    void shardsWithoutSeedsFindEachOthersLeadersThroughJGroups() {
        Extras discovered = with(database("shards"), true);
        TestMember main = members.start(Options.first(), discovered);
        TestMember first = members.beginShard("b", Options.first(), discovered);
        main.awaitLeaderOf("b", first);
        TestMember second = members.beginShard("b", Options.first(), discovered);
        TestMembers.settled(List.of(first, second));

        assertThat(first.decided("move " + second.id())).startsWith("done=");

        main.awaitLeaderOf("b", second);
    }
}
