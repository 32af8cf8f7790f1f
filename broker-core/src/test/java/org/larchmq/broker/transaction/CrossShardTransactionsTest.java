package org.larchmq.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.CrossShardRequest;
import org.larchmq.broker.session.CrossShardRequest.Abandon;
import org.larchmq.broker.session.CrossShardRequest.Begin;
import org.larchmq.broker.session.CrossShardRequest.Commit;
import org.larchmq.broker.session.CrossShardRequest.Decide;
import org.larchmq.broker.session.CrossShardRequest.Prepare;
import org.larchmq.broker.session.CrossShardRequest.Rollback;
import org.larchmq.broker.session.CrossShardRequest.Work;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.sharding.SimulatedShardNetwork;
import org.larchmq.broker.state.ShardState;
import org.larchmq.message.BranchId;
import org.larchmq.message.CrossShardId;
import org.larchmq.message.CrossShardId.Part;
import org.larchmq.message.CrossShardId.Participant;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** Shard "main" coordinates. Each shard has a queue of its own name. */
class CrossShardTransactionsTest {
    private static final List<Participant> SENDS_OF_B = List.of(new Participant("b", Part.SENDS));

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedShardNetwork network = new SimulatedShardNetwork(new Random(1));
    private final CrossShardId id = new CrossShardId(new UUID(1, 2), "main");
    private BrokerSettings settings = SimulatedBroker.SETTINGS;
    private final Node main = new Node("main");
    private final Node b = new Node("b");
    private int sent;

    private final class Node {
        final String name;
        SimulatedDisk disk = new SimulatedDisk(1);
        SimulatedBroker broker;
        SimulatedClient client;

        Node(String name) {
            this.name = name;
            start();
        }

        void start() {
            broker = network.start(name, disk, clock, settings);
            network.advance(500);
            client = connect("");
        }

        SimulatedClient connect(String user) {
            SimulatedClient connected = broker.connectAs(user).opensItself();
            connected.session.followRoutes();
            return connected;
        }

        void losePower() {
            network.detach(name);
            disk = disk.afterPowerLoss();
        }

        int queue() {
            long version = broker.shard.door().routes().route(name).version();
            return (int) broker.answer(then ->
                            client.session.openRouted(client.request(then), DestinationKind.QUEUE, name, version))
                    .value();
        }

        Reply step(CrossShardRequest request) {
            return broker.answer(then -> client.crossShard(request, then));
        }

        Work oneSend() {
            return client.work(1, List.of(queue()), List.of(new Draft().encode(++sent, 0)));
        }

        /** Receives the first of two messages of one group. */
        Work oneReceive() {
            for (int i = 0; i < 2; i++)
                client.send(queue(), new Draft().key("k").encode(++sent, 0), code -> {});
            broker.answer(then -> client.consume(1, DestinationKind.QUEUE, name, "", 1, then));
            return client.work(1, List.of(), List.of(), new long[] {1, 1, 1});
        }

        ShardState state() {
            return broker.shard.state();
        }

        long depth() {
            return state().find(false, name).unsettledMessages();
        }

        List<Long> received() {
            return client.deliveries.stream()
                    .map(SimulatedClient.Delivery::messageSequence)
                    .toList();
        }
    }

    @BeforeEach
    void placeQueueB() {
        main.broker.shard.administrator().submit(admin -> admin.placement().set("b", List.of("b"), null, false, false));
        network.advance(3_000);
    }

    private void prepare(Work ofB) {
        assertThat(main.step(new Begin(id)).text()).isEmpty();
        assertThat(b.step(new Prepare(id, ofB)).text()).isEmpty();
    }

    private Reply decide() {
        return main.step(new Decide(id, 7L, SENDS_OF_B, main.oneSend()));
    }

    private void assertResolved(long onMain, long onB) {
        network.heal();
        network.advance(5_000);
        assertThat(List.of(main.depth(), b.depth())).containsExactly(onMain, onB);
        for (Node node : List.of(main, b)) {
            assertThat(node.broker.failure).isNull();
            assertThat(node.state().branches().all()).isEmpty();
            assertThat(node.state().crossShard().unconfirmed()).isEmpty();
        }
    }

    @Test
    void theOutcomeIsKnownAfterTheDecisionIsForgotten() {
        prepare(b.oneSend());
        decide();
        assertThat(b.depth()).isZero();
        b.step(new Commit(id, Part.SENDS));
        assertThat(b.depth()).isOne();
        assertResolved(1, 1);
        assertThat(main.broker
                        .answer(then -> main.client.outcome(7, 1, 0, then))
                        .answer())
                .isEqualTo(Answer.Fact.COMMITTED);
    }

    @Test
    void aParticipantThatWaitsTooLongAbortsTheOpenTransaction() {
        prepare(b.oneSend());
        network.advance(CrossShardParts.CLIENT_TIMEOUT_MILLIS + 1_000);
        assertThat(decide().code()).isEqualTo(ErrorCode.TRANSACTION_UNKNOWN);
        assertResolved(0, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDecisionOutlivesItsLogSegment(boolean losesCatalog) {
        prepare(b.oneSend());
        b.losePower();
        decide();
        long decidedAt = main.broker.shard.log().endOffset();
        main.client.onDelivery = each -> main.client.acknowledge(false, null, new long[] {1, each.sequence(), 1});
        main.client.consume(1, DestinationKind.QUEUE, "main", "", 1_000, reply -> {});
        for (int i = 0; i < 60; i++) {
            main.client.send(main.queue(), new Draft().bodyBytes(100_000).encode(++sent, 0), code -> {});
            network.advance(200);
        }
        assertThat(main.broker.shard.log().startOffset()).isGreaterThan(decidedAt);
        main.broker.stop();
        main.losePower();
        for (String path : List.copyOf(main.disk.paths())) {
            if (losesCatalog && path.startsWith(DataDirectory.CATALOG + "/")) main.disk.delete(path);
        }
        main.start();
        b.start();
        assertResolved(0, 1);
    }

    @Test
    void receivesStayUncommittedUntilAllSendsAreVisible() {
        prepare(b.oneSend());
        network.isolate("b");
        Reply decided = main.step(new Decide(id, null, SENDS_OF_B, main.oneReceive()));
        assertThat(decided.answer()).isEqualTo(new Answer.PreparedParts(Set.of(Part.RECEIVES)));
        main.client.disconnect();
        main.client = main.connect("");
        main.client.consume(1, DestinationKind.QUEUE, "main", "", 10, reply -> {});
        network.advance(2_000);
        assertThat(main.received()).isEmpty();
        assertResolved(1, 1);
        assertThat(main.received()).containsExactly(3L);
    }

    @Test
    void anAbandonedPartHoldsBackItsMessageGroup() {
        main.queue();
        prepare(b.oneReceive());
        network.isolate("b");
        b.step(new Abandon(id));
        b.client.credit(1, 10);
        network.advance(1_000);
        assertResolved(0, 2);
        assertThat(b.received()).containsExactly(1L, 1L, 2L);
    }

    @Test
    void aPartInDoubtIsListedForOperatorsAndHiddenFromTransactionManagers() {
        prepare(b.oneSend());
        assertThat(b.broker.shard.administrator().transactionsInDoubt()).isEmpty();
        network.isolate("b");
        decide();
        b.losePower();
        b.start();
        assertThat(b.broker.shard.administrator().transactionsInDoubt())
                .extracting(Views.TransactionView::state)
                .containsExactly("cross-shard");
        List<List<BranchId>> scans = new ArrayList<>();
        b.client.recoverBranches(scans::add);
        assertThat(b.broker
                        .answer(then -> b.client.rollbackBranch(id.branch(Part.SENDS), then))
                        .code())
                .isEqualTo(ErrorCode.XA_UNKNOWN);
        assertThat(scans).containsExactly(List.of());
        assertThat(b.broker
                        .answer(then -> b.client.admin("transactions commit " + id.branch(Part.SENDS), then))
                        .text())
                .isEmpty();
        assertThat(b.depth()).isOne();
        assertResolved(1, 1);
    }

    @Test
    void aParticipantWithAFullDiskCommitsWhenThereIsSpace() {
        prepare(b.oneSend());
        b.broker.fillTheLog(b.disk, Integer.MAX_VALUE);
        decide();
        network.advance(1_000);
        assertThat(b.depth()).isZero();
        b.disk.capacity(1L << 40);
        assertResolved(1, 1);
    }

    @Test
    void aVoteWaitsForTheFlushEvenWithAsynchronousFlushing() {
        settings = settings.with(new BrokerSettings.Store(
                BrokerSettings.Flush.ASYNC, 100, 1 << 20, 1 << 20, 1, 300_000, 1 << 20, 1 << 20));
        b.losePower();
        b.start();
        List<Long> flushedAtVote = new ArrayList<>();
        b.client.crossShard(
                new Prepare(id, b.oneSend()),
                vote -> flushedAtVote.add(b.broker.shard.log().flushedOffset()));
        long preparedAt = b.broker.shard.log().endOffset();
        network.advance(500);
        assertThat(flushedAtVote).singleElement().matches(offset -> offset >= preparedAt);
    }

    @Test
    void anotherUserCanNeitherDecideNorCompleteATransaction() {
        prepare(b.oneSend());
        SimulatedClient stranger = main.connect("eve");
        Decide foreign = new Decide(id, null, List.of(), stranger.work(1, List.of(), List.of()));
        assertThat(main.broker
                        .answer(then -> stranger.crossShard(foreign, then))
                        .code())
                .isEqualTo(ErrorCode.TRANSACTION_UNKNOWN);
        assertThatThrownBy(() -> b.connect("eve").crossShard(new Rollback(id), reply -> {}))
                .hasMessageContaining("another user");
        decide();
        assertResolved(1, 1);
    }

    @Test
    void unknownShardsAreRefused() {
        assertThat(b.step(new Begin(id)).text()).contains("not shard 'main'");
        assertThat(b.step(new Prepare(new CrossShardId(id.uuid(), "x"), b.oneSend()))
                        .text())
                .contains("no other shard 'x'");
        main.step(new Begin(id));
        assertThat(main.step(new Decide(id, null, List.of(new Participant("x", Part.SENDS)), main.oneSend()))
                        .text())
                .contains("no other shard 'x'");
        assertResolved(0, 0);
    }

    @Test
    void aCoordinatorIsNotRemovedBeforeItsDecisionsAreConfirmed() {
        Node c = new Node("c");
        CrossShardId ofC = new CrossShardId(id.uuid(), "c");
        c.step(new Begin(ofC));
        b.step(new Prepare(ofC, b.oneSend()));
        network.cut("b", "c");
        c.step(new Decide(ofC, null, SENDS_OF_B, c.client.work(1, List.of(), List.of())));
        assertThatThrownBy(this::removeC).hasMessageContaining("not confirmed");
        network.heal();
        network.advance(1_000);
        removeC();
        assertThat(b.depth()).isOne();
    }

    @Test
    void aParticipantThatMissedTheRemovalOfItsCoordinatorRollsBack() {
        prepareFor(new Node("c"));
        b.losePower();
        removeC();
        network.detach("c");
        b.start();

        assertResolved(0, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterAForcedRemovalOnlyTheCoordinatorCanRuleOutACommit(boolean hasDecided) {
        Node c = new Node("c");
        CrossShardId ofC = prepareFor(c);
        b.losePower();
        if (hasDecided) c.step(new Decide(ofC, null, SENDS_OF_B, c.client.work(1, List.of(), List.of())));
        c.losePower();
        main.broker.shard.sharding().registry().remove("c");
        b.start();
        network.advance(5_000);
        assertThat(b.broker.shard.administrator().transactionsInDoubt()).hasSize(1);

        c.start();
        network.advance(5_000);
        assertThat(b.broker.shard.administrator().transactionsInDoubt()).hasSize(hasDecided ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNameOfALostCoordinatorIsRefusedUntilItsPartsAreCompleted(boolean isParticipantDown) {
        Node c = new Node("c");
        CrossShardId ofC = prepareFor(c);
        b.losePower();
        c.step(new Decide(ofC, null, SENDS_OF_B, c.client.work(1, List.of(), List.of())));
        c.losePower();
        main.broker.shard.sharding().registry().remove("c");
        if (!isParticipantDown) b.start();

        startEmpty("c");
        if (isParticipantDown) b.start();
        network.advance(5_000);

        assertThat(b.broker.shard.administrator().transactionsInDoubt()).hasSize(1);
        assertThat(network.rejections.remove("c"))
                .contains("another --shard", isParticipantDown ? "start shard 'b'" : "larchmq transactions commit");

        String part = ofC.branch(Part.SENDS).toString();
        b.broker.shard.administrator().submit(admin -> admin.changes().decide(part, true));
        network.advance(100);
        b.broker.shard.administrator().submit(admin -> admin.changes().forget(part));
        network.detach("c");
        startEmpty("c");

        assertThat(main.broker.shard.sharding().directory().shard("c")).isPresent();
        assertResolved(0, 1);
    }

    private void startEmpty(String shard) {
        network.changeStoreId(shard);
        network.start(shard, new SimulatedDisk(2), clock, settings);
        network.advance(5_000);
    }

    @Test
    void aRemovedCoordinatorDecidesNothing() {
        Node c = new Node("c");
        CrossShardId ofC = prepareFor(c);
        removeC();

        Reply reply = c.step(new Decide(ofC, null, SENDS_OF_B, c.client.work(1, List.of(), List.of())));
        assertThat(reply.code()).isEqualTo(ErrorCode.TRANSACTION_UNKNOWN);
        b.client.disconnect();
        assertResolved(0, 0);
    }

    private CrossShardId prepareFor(Node coordinator) {
        main.queue();
        CrossShardId own = new CrossShardId(id.uuid(), coordinator.name);
        assertThat(coordinator.step(new Begin(own)).text()).isEmpty();
        assertThat(b.step(new Prepare(own, b.oneSend())).text()).isEmpty();
        return own;
    }

    private void removeC() {
        var removal = main.broker
                .shard
                .administrator()
                .submit(admin -> admin.placement().removeShard("c", false, false));
        network.advance(10_000);
        assertThat(removal).isDone();
        removal.join();
    }
}
