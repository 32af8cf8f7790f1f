package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.link.Card;
import org.larchmq.cluster.link.News;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.store.io.MemoryDisk;

/** A new broker meets others before they, or it, are ready. */
class EarlySeedTest {
    @AutoClose
    private final TestMembers members = new TestMembers();

    /** Returns a broker whose disk opens no file of a directory until a gate is open. */
    private TestMember beginHeld(Options options, String directory, CompletableFuture<Void> gate) {
        var disk = WatchedDisk.of(new MemoryDisk(1L << 30), path -> {
            if (path.startsWith(directory)) gate.join();
        });
        return members.begin(options.on(disk, 0), Extras.NONE);
    }

    /** Its log names no voters yet, so it has nobody to ask. */
    @Test
    void aNewBrokerRemembersTheLeaderWhenAnotherOneKnowsNone() {
        CompletableFuture<Void> opens = new CompletableFuture<>();
        try {
            TestMember first = members.start(Options.first(), Extras.NONE);
            TestMember.await("it leads", first::leads);
            TestMember second = beginHeld(Options.joining(first), "commitlog", opens);
            second.awaitStatus("joined=true");
            second.tell(first.card(), new News(first.epoch(), null, List.of()));
            opens.complete(null);

            first.awaitInStep(2, 2);
        } finally {
            opens.complete(null);
        }
    }

    /** Its seeds may lead to two clusters of one name, and it talks to both until it has joined one. */
    @Test
    void aNewBrokerDoesNotBringTheEpochOfAnotherClusterAlong() {
        CompletableFuture<Void> opens = new CompletableFuture<>();
        try {
            TestMember first = members.start(Options.first(), Extras.NONE);
            TestMember.await("it leads", first::leads);
            Card stranger = first.card().of(first.card().clusterId() + 1, new ReplicaId(99));
            int epochOfStranger = first.epoch() + 100;
            TestMember second = beginHeld(Options.joining(first), "commitlog", opens);
            second.awaitStatus("joined=true");
            second.tell(stranger, new News(epochOfStranger, stranger.replica(), List.of()));
            opens.complete(null);

            second.awaitJoined();
            assertThat(second.epoch()).isLessThan(epochOfStranger);
            first.awaitInStep(2, 2);
        } finally {
            opens.complete(null);
        }
    }

    /** The seed cannot tell the settings of the cluster while its store is closed. */
    @Test
    @Tag("slow")
    void aBrokerWithOtherSettingsIsRefusedAllTheSame() throws Exception {
        CompletableFuture<Void> founds = new CompletableFuture<>();
        CompletableFuture<Void> seedOpens = new CompletableFuture<>();
        try {
            TestMember first = beginHeld(Options.first(), "cluster", founds);
            TestMember seed = beginHeld(Options.joining(first), "commitlog", seedOpens);
            TestMember unlike = members.begin(Options.joining(seed).of(5, 1 << 20, 0), Extras.NONE);
            seed.awaitStatus("broker=" + unlike.address());
            founds.complete(null);
            seed.awaitStatus("joined=true");
            seed.awaitLooks();
            assertThat(unlike.hasJoinedOrFailed()).isFalse();
            seedOpens.complete(null);

            assertThat(unlike.refusal()).endsWith("Remedy: start it with --set cluster.replicas=3");
            assertThat(Directory.isMember(unlike.options.disk())).isFalse();
        } finally {
            founds.complete(null);
            seedOpens.complete(null);
        }
    }
}
