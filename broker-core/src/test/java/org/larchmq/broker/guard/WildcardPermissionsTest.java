package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

class WildcardPermissionsTest extends GuardFixture {
    private final SimulatedClient alice = broker.connectAs("alice");

    private ErrorCode subscribe(String pattern) {
        return broker.answer(then -> alice.subscribe(1, pattern, "", 0, "", 10, then))
                .code();
    }

    @ParameterizedTest
    @CsvSource({
        "true, a.#, a.>", "true, a.>, a.*.c", "true, a.*, a.*", "true, #, >", "true, *.#, #",
                "true, ${user}.#, alice.>",
        "false, a.*, a.>", "false, a.*, a.#", "false, a.>, a.#", "false, *, #", "false, a.b, a.*", "false, a.#, *.b",
        "false, a, a.#", "false, queue://#, a.*", "false, ${user}.#, *.b"
    })
    void oneGrantMustCoverThePattern(boolean isAllowed, String granted, String pattern) {
        allowOnly("consume,browse", granted);
        assertThat(subscribe(pattern)).isEqualTo(isAllowed ? ErrorCode.OK : ErrorCode.AUTHORIZATION);
        assertThat(broker.shard.state().patterns().all()).hasSize(isAllowed ? 1 : 0);
        assertThat(access.rules()
                        .allows(alice.session.client().caller(), Permission.BROWSE, DestinationKind.TOPIC, pattern))
                .isEqualTo(isAllowed);
    }

    @Test
    void narrowedGrantEndsTheSubscriber() {
        allowOnly("all", "a.#");
        subscribe("a.>");
        int topic = alice.handle(DestinationKind.TOPIC, "a.b");
        send(alice, topic);
        allowOnly("all", "a.*");
        broker.advance(200);
        send(alice, topic);
        assertThat(alice.deliveries).hasSize(1);
    }

    @Test
    void literalNameNeedsNoCoveringGrant() {
        allowOnly("all", "a.*");
        alice.knowsWildcards = false;
        assertThat(subscribe("a.>")).isEqualTo(ErrorCode.OK);
    }
}
