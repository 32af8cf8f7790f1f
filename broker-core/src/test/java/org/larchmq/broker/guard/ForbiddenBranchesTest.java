package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

/** Alice loses the permission for everything except "own" while she receives in a distributed transaction. */
class ForbiddenBranchesTest extends GuardFixture {
    private static final BranchId BRANCH = new BranchId(1, new byte[] {7}, new byte[0]);
    private static final long[] FIRST_DELIVERY = {1, 1, 1};

    private final SimulatedClient alice = broker.connectAs("alice");

    private void receive(DestinationKind kind, String name, boolean isPersistent) {
        consume(alice, 1, kind, name);
        byte[] message = SimulatedClient.message(7, 1, new byte[1], isPersistent, 4, 0);
        int destination = alice.handle(kind, name);
        broker.receipt(then -> alice.send(destination, message, then));
        assertThat(alice.deliveries).hasSize(1);
        broker.answer(then -> alice.startBranch(BRANCH, false, 1, 0, then));
    }

    private Reply end(SimulatedClient client, long[]... ranges) {
        return broker.answer(then -> client.endBranch(BRANCH, false, List.of(), List.of(), then, ranges));
    }

    private ErrorCode prepare(SimulatedClient client) {
        return broker.answer(then -> client.prepareBranch(BRANCH, then)).code();
    }

    private void revoke() {
        allowOnly("all", "own");
        broker.advance(100);
    }

    private int leftForOthers() {
        allowOnly("all", "#");
        SimulatedClient other = broker.connect();
        consume(other, 1, DestinationKind.QUEUE, "secret");
        broker.advance(60_000); // past any redelivery delay
        return other.deliveries.size();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOpenBranchGivesItsMessagesBack(boolean isPersistent) {
        receive(DestinationKind.QUEUE, "secret", isPersistent);
        end(alice, FIRST_DELIVERY);
        revoke();
        assertThat(leftForOthers()).isEqualTo(1);
        assertThat(prepare(alice)).isEqualTo(ErrorCode.XA_ROLLED_BACK);
        assertThat(alice.isGone()).isFalse();
    }

    @Test
    void messagesCannotBeParkedInABranchAfterwards() {
        receive(DestinationKind.QUEUE, "secret", true);
        revoke();
        Reply ended = end(alice, FIRST_DELIVERY);
        assertThat(ended.code()).isEqualTo(ErrorCode.XA_ROLLED_BACK);
        assertThat(ended.text()).contains("'consume' on queue 'secret'");
        assertThat(leftForOthers()).isEqualTo(1);
    }

    @Test
    void leavingTheBranchToAnotherConnectionKeepsNothing() {
        receive(DestinationKind.QUEUE, "secret", true);
        end(alice, FIRST_DELIVERY);
        SimulatedClient second = broker.connectAs("alice");
        broker.answer(then -> second.startBranch(BRANCH, true, 1, 0, then));
        end(second);
        broker.answer(alice::leave);
        revoke();
        assertThat(leftForOthers()).isEqualTo(1);
    }

    @Test
    void aBranchThatWasPreparedBeforeStillCommits() {
        receive(DestinationKind.QUEUE, "secret", true);
        end(alice, FIRST_DELIVERY);
        prepare(alice);
        revoke();
        Reply committed = broker.answer(then -> alice.commitBranch(BRANCH, false, then));
        assertThat(committed.code()).isEqualTo(ErrorCode.OK);
        assertThat(leftForOthers()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBranchOfAPermittedOrTemporaryQueueGoesOn(boolean isTemporary) {
        DestinationKind kind = isTemporary ? DestinationKind.TEMPORARY_QUEUE : DestinationKind.QUEUE;
        receive(kind, isTemporary ? open(alice, kind, "").name() : "own", true);
        end(alice, FIRST_DELIVERY);
        revoke();
        assertThat(prepare(alice)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aBranchThatHasTakenNothingFromTheConsumerGoesOn() {
        receive(DestinationKind.QUEUE, "secret", true);
        revoke();
        assertThat(end(alice, new long[] {1, 2, 1}).code()).isEqualTo(ErrorCode.OK);
    }
}
