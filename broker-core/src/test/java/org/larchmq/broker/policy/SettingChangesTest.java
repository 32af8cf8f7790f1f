package org.larchmq.broker.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** Settings that change while the broker runs: refused before anything is written, or there after any restart. */
class SettingChangesTest {
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private final SettingChanges changes = new SettingChanges(
            broker.shard.state().settings(),
            broker.journal(),
            new DestinationPolicy(
                    SimulatedBroker.SETTINGS.destinations(),
                    broker.shard.state().settings()));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "orders | ordering | none | queue://orders",
                "queue://orders | order | none | ordering",
                "queue://orders | ordering | random | must be key or none",
                "queue://orders | redelivery.maxDeliveries | 0 | from 1 to 65535",
                "queue://orders | redelivery.maxDeliveries | ten | whole number",
                "queue://orders | redelivery.deadLetterQueue | '' | name of a queue"
            })
    void aChangeThatMeansNothingIsRefusedAndNotWritten(String pattern, String name, String value, String why) {
        long before = broker.shard.log().endOffset();
        assertThatThrownBy(() -> changes.set(pattern, name, value))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
        assertThat(broker.shard.log().endOffset()).isEqualTo(before);
    }

    @Test
    void oneValueOrAllOfAPatternAreTakenBack() {
        changes.set("queue://a", "ordering", "none");
        changes.set("queue://a", "redelivery.maxDeliveries", "3");
        changes.set("queue://b", "ordering", "none");
        assertThatThrownBy(() -> changes.unset("queue://a", "expiry.queue"))
                .hasMessageContainingAll("ordering, redelivery.maxDeliveries", "expiry.queue was not");
        changes.unset("queue://a", "ordering");
        assertThat(changes.current().get("queue://a")).containsOnlyKeys("redelivery.maxDeliveries");
        changes.set("queue://a", "ordering", "none");
        changes.unset("queue://a", "");
        assertThat(changes.current()).containsOnlyKeys("queue://b");
        assertThatThrownBy(() -> changes.unset("queue://a", "")).hasMessageContaining("nothing was set");
    }

    @Test
    void thereIsALimitWithinWhichValuesMayStillChange() {
        for (int i = 0; i < SettingChanges.MOST; i++) changes.set("queue://q" + i, "ordering", "none");
        assertThatThrownBy(() -> changes.set("queue://more", "ordering", "none"))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining("a pattern");
        changes.set("queue://q5", "ordering", "key");
        changes.unset("queue://q6", "");
        changes.set("queue://more", "ordering", "none");
    }

    @Test
    void aChangeThatWasAnsweredSurvivesALossOfPower() {
        SimulatedClient operator = broker.connectAs(Authenticator.OPERATOR);
        Reply reply =
                broker.answer(then -> operator.admin("destination set queue://a\tredelivery.maxDeliveries\t2", then));
        assertThat(reply.code()).isEqualTo(ErrorCode.OK);
        SimulatedBroker restarted = SimulatedBroker.on(disk.afterPowerLoss(), clock);
        DestinationPolicy policy = new DestinationPolicy(
                SimulatedBroker.SETTINGS.destinations(), restarted.shard.state().settings());
        int id = restarted.connect().queue("a");
        assertThat(policy.of(restarted.shard.state().destination(id), DestinationSettings.MAX_DELIVERIES))
                .isEqualTo(2);
    }
}
