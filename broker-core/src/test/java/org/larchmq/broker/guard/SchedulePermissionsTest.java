package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;

/** One delayed message waits in the queue "orders". */
class SchedulePermissionsTest extends GuardFixture {
    private final SimulatedClient alice = broker.connectAs("alice");

    SchedulePermissionsTest() {
        long due = clock.currentTimeMillis() + 60_000;
        byte[] delayed = SimulatedClient.message(7, 1, new byte[1], true, 4, 0, null, due);
        broker.receipt(then -> alice.send(alice.queue("orders"), delayed, then));
        access.recorded.clear();
    }

    private Reply schedule(String command) {
        return broker.answer(then -> alice.admin("schedule " + command, then));
    }

    private int waiting() {
        return broker.shard.state().schedule().size();
    }

    @ParameterizedTest
    @CsvSource({"all,orders", "all,*", "all,queue://#", "send,#"})
    void theWholeScheduleNeedsManageOnEverything(String permissions, String pattern) {
        allowOnly(permissions, pattern);
        for (String verb : List.of("list", "count", "cancelall")) {
            Reply refused = schedule(verb + " \t\t\t\t");
            assertThat(refused.code()).isEqualTo(ErrorCode.AUTHORIZATION);
            assertThat(refused.text()).contains("alice", "grant ROLE manage '#'");
        }
        assertThat(access.recorded).hasSize(3);
        assertThat(waiting()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"'#','','',0", "orders,queue,orders,0", "own,queue,orders,1", "own,'',own,1", "own,queue,own,1"})
    void aManagerCancelsOnlyWithinThePattern(String pattern, String kind, String name, int left) {
        allowOnly("manage", pattern);
        schedule("cancelall \t" + kind + "\t" + name + "\t\t");
        assertThat(waiting()).isEqualTo(left);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cancel ID:7-9 ID:7-1", "move ID:7-1 1"})
    void guessingAnIdDoesNotReplaceThePermission(String command) {
        allowOnly("all", "own");
        assertThat(schedule(command).code()).isEqualTo(ErrorCode.AUTHORIZATION);
        assertThat(waiting()).isEqualTo(1);
    }
}
