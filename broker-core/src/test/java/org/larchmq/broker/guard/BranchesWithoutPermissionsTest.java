package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.ErrorCode;

/** Alice has a permission; Eve and Mallory have none. */
class BranchesWithoutPermissionsTest extends GuardFixture {
    private int begun;

    @BeforeEach
    void addUsers() {
        Role readers = new Role("readers", List.of(Grant.of("browse", "orders")));
        access.change(rules -> AccessRules.of(rules.users(), List.of(readers))
                .withUser("eve", user -> user)
                .withUser("mallory", user -> user));
        permit("alice");
    }

    private void permit(String name) {
        access.change(rules -> rules.withUser(name, user -> user.withRoles(Set.of("readers"))));
    }

    private Reply start(SimulatedClient client) {
        BranchId id = new BranchId(2, ByteBuffer.allocate(4).putInt(++begun).array(), new byte[0]);
        return broker.answer(then -> client.startBranch(id, false, begun, 0, then));
    }

    private SimulatedClient startUntilRefused(String user) {
        SimulatedClient client = broker.connectAs(user);
        for (int i = 0; i < 1_000; i++) if (start(client).code() != ErrorCode.OK) break;
        return client;
    }

    @Test
    void usersWithoutPermissionsCannotLockOthersOut() {
        for (int i = 0; i < 5; i++) {
            startUntilRefused("eve");
            startUntilRefused("mallory");
        }
        assertThat(start(broker.connectAs("alice")).code()).isEqualTo(ErrorCode.OK);
    }

    /** An application server starts the branch first; the application then learns which permission it lacks. */
    @Test
    void aUserWithoutPermissionsCanStartABranchOnABusyBroker() {
        startUntilRefused("alice");
        assertThat(start(broker.connectAs("eve")).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void theSharedPlacesComeBackEvenIfTheirUserHasGotAPermission() {
        SimulatedClient eve = startUntilRefused("eve");
        SimulatedClient mallory = broker.connectAs("mallory");
        Reply refused = start(mallory);
        assertThat(refused.code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(refused.text()).contains("no permissions", "larchmq permission grant");
        permit("eve");
        eve.disconnect();
        assertThat(start(mallory).code()).isEqualTo(ErrorCode.OK);
    }
}
