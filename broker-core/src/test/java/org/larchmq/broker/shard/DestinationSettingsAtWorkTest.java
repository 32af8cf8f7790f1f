package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.policy.SettingChanges;
import org.larchmq.broker.session.Views.SettingView;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** What is set for a destination counts from the next message on, and after a restart. */
class DestinationSettingsAtWorkTest {
    private static final BrokerSettings SETTINGS = SimulatedBroker.SETTINGS.with(new BrokerSettings.Destinations(
            true,
            SimulatedBroker.SETTINGS.destinations().ofAll(),
            DestinationRules.NONE
                    .with("queue://orders.>", DestinationSettings.MAX_DELIVERIES, "2")
                    .with("queue://orders.>", DestinationSettings.DEAD_LETTER_QUEUE, "orders.DLQ")
                    .with("queue://orders.slow", DestinationSettings.MAX_DELIVERIES, "3")));

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = new SimulatedBroker(disk, clock, false, SETTINGS);
    private SimulatedClient client = broker.connect();
    private SimulatedClient operator = broker.connectAs(Authenticator.OPERATOR);
    private long sequence;

    private Reply ask(SimulatedClient by, String command) {
        List<Reply> replies = new ArrayList<>();
        by.admin(command, replies::add);
        broker.run();
        return replies.get(0);
    }

    private void restartAfterPowerLoss() {
        disk = disk.afterPowerLoss();
        broker = new SimulatedBroker(disk, clock, false, SETTINGS);
        client = broker.connect();
        operator = broker.connectAs(Authenticator.OPERATOR);
    }

    /** How often a new message of a queue is delivered when every attempt fails. */
    private int attempts(String queue) {
        client.send(client.queue(queue), SimulatedClient.message(1, ++sequence, new byte[1], true, 4, 0), code -> {});
        int consumer = (int) sequence;
        client.consume(consumer, DestinationKind.QUEUE, queue, "", 1000, reply -> {});
        broker.run();
        int attempts = 0;
        while (!client.deliveries.isEmpty()) {
            client.deliveries.clear();
            client.giveBack(true, reply -> {}, new long[] {consumer, ++attempts, 1});
            broker.run();
        }
        client.closeConsumer(consumer, 0, reply -> {});
        broker.run();
        return attempts;
    }

    private long waitingIn(String queue) {
        return broker.shard.state().find(false, queue).unsettledMessages();
    }

    @Test
    void runTimeBeatsRuleBeatsAllDestinations() {
        assertThat(attempts("others")).isEqualTo(4);
        assertThat(attempts("orders.new")).isEqualTo(2);
        assertThat(attempts("orders.slow")).isEqualTo(3);
        assertThat(ask(operator, "destination set queue://>\tredelivery.maxDeliveries\t1")
                        .code())
                .isEqualTo(ErrorCode.OK);
        assertThat(attempts("others")).isEqualTo(1);
        assertThat(attempts("orders.slow")).isEqualTo(1);
        assertThat(waitingIn("DLQ")).isEqualTo(2);
        assertThat(waitingIn("orders.DLQ")).isEqualTo(3);
    }

    @Test
    void whatWasSetIsThereAfterAPowerLossWithAndWithoutACheckpoint() {
        ask(operator, "destination set queue://others\tredelivery.maxDeliveries\t1");
        restartAfterPowerLoss();
        assertThat(attempts("others")).isEqualTo(1);
        broker.advance(1000); // a checkpoint
        restartAfterPowerLoss();
        assertThat(attempts("others")).isEqualTo(1);
        ask(operator, "destination unset queue://others\tredelivery.maxDeliveries");
        broker.advance(1000);
        restartAfterPowerLoss();
        assertThat(attempts("others")).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 10_000}) // before a checkpoint, and after one
    void theRestOfABackOffIsWaitedOutAfterAPowerLoss(int waitedMillis) {
        ask(operator, "destination set queue://late\tredelivery.delays\t30s");
        client.send(client.queue("late"), SimulatedClient.message(1, 1, new byte[1], true, 4, 0), code -> {});
        client.send(client.queue("late"), SimulatedClient.message(1, 2, new byte[1], true, 4, 0), code -> {});
        client.consume(1, DestinationKind.QUEUE, "late", "", 10, reply -> {});
        broker.run();
        client.giveBack(true, reply -> {}, new long[] {1, 1, 1});
        broker.run();
        broker.advance(waitedMillis);
        restartAfterPowerLoss();
        client.consume(1, DestinationKind.QUEUE, "late", "", 10, reply -> {});
        broker.run();
        assertThat(client.deliveries)
                .extracting(SimulatedClient.Delivery::messageSequence)
                .containsExactly(2L);
        broker.advance(30_000 - waitedMillis - 1);
        assertThat(client.deliveries).hasSize(1);
        broker.advance(1);
        assertThat(client.deliveries).hasSize(2);
        assertThat(client.deliveries.get(1).count()).isEqualTo(2);
    }

    @Test
    void eachValueIsShownWithItsOrigin() {
        ask(operator, "destination set queue://orders.*\tredelivery.delays\t0, 5s");
        assertThat(broker.shard.administrator().settings(false, "orders.new"))
                .contains(
                        new SettingView("ordering", "key", "default"),
                        new SettingView("redelivery.maxDeliveries", "2", "rule queue://orders.>"),
                        new SettingView("redelivery.delays", "0, 5s", "run time queue://orders.*"));
    }

    @Test
    void whatCannotBeSetIsRefusedAndChangesNothing() {

        assertThat(ask(operator, "destination set queue://a\torderings\tnone").text())
                .contains("did you mean 'ordering'?");
        assertThat(ask(operator, "destination set queue:a\tordering\tnone").text())
                .contains("did you mean 'queue://a'?");
        assertThat(ask(operator, "destination set queue://a\tordering\tnothing").text())
                .contains("must be key or none");
        assertThat(ask(operator, "destination unset queue://a").text()).contains("nothing was set");
        assertThat(broker.shard.administrator().runTimeSettings()).isEmpty();
    }

    @Test
    void thereIsALimitAndWhatIsSetCanStillBeChanged() {
        for (int i = 0; i < SettingChanges.MOST; i++) {
            operator.admin("destination set queue://q" + i + "\tordering\tnone", reply -> {});
            if (i % 100 == 0) broker.run();
        }
        broker.run();
        assertThat(ask(operator, "destination set queue://more\tordering\tnone").code())
                .isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(ask(operator, "destination set queue://q7\tordering\tkey").code())
                .isEqualTo(ErrorCode.OK);

        restartAfterPowerLoss();
        assertThat(broker.shard.state().settings().size()).isEqualTo(SettingChanges.MOST);
    }
}
