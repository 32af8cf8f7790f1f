package org.larchmq.broker.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.SettingEntry.SettingChanged;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.TestState;

class DestinationPolicyTest {
    private static final BrokerSettings.Destinations CONFIGURED = new BrokerSettings.Destinations(
            true,
            Map.of(DestinationSettings.MAX_DELIVERIES, "7"),
            DestinationRules.NONE
                    .with("queue://orders.*", DestinationSettings.MAX_DELIVERIES, "5")
                    .with("queue://orders.new", DestinationSettings.DEAD_LETTER_QUEUE, "dead.orders"));

    private final TestState shard = new TestState();
    private final DestinationPolicy policy = new DestinationPolicy(CONFIGURED, shard.state.settings());

    private void set(String pattern, String value) {
        shard.apply(new SettingChanged(pattern, DestinationSettings.MAX_DELIVERIES.name(), value));
    }

    private int attempts(Destination destination) {
        return policy.of(destination, DestinationSettings.MAX_DELIVERIES);
    }

    @Test
    void theMostExactRuleCountsAndWhatWasSetAtRunTimeBeforeAnyRule() {
        Destination orders = shard.queue("orders.new");
        assertThat(attempts(orders)).isEqualTo(5);
        set("queue://>", "3");
        assertThat(attempts(orders)).isEqualTo(3);
        set("queue://orders.new", "2");
        set("queue://orders.*", "9");
        assertThat(attempts(orders)).isEqualTo(2);
        set("queue://orders.new", "");
        assertThat(attempts(orders)).isEqualTo(9);
        set("queue://orders.*", "");
        set("queue://>", "");
        assertThat(attempts(orders)).isEqualTo(5);
    }

    @Test
    void aRuleForQueuesIsNoneForATopicOfTheSameName() {
        assertThat(attempts(shard.topic("orders.new"))).isEqualTo(7);
        set("topic://orders.new", "2");
        assertThat(attempts(shard.queue("orders.new"))).isEqualTo(5);
    }

    /** A queue that was deleted and made again is another one. */
    @Test
    void manyDestinationsAreAskedAboutAndEachHasItsOwn() {
        set("queue://special", "2");
        for (int i = 0; i < 20_001; i++)
            assertThat(attempts(shard.queue("q" + i))).isEqualTo(7);
        assertThat(attempts(shard.queue("special"))).isEqualTo(2);
    }

    @Test
    void everyQueueThatSomethingNamesForDeadLettersIsOne() {
        Destination ofAll = shard.queue("DLQ");
        Destination ofRule = shard.queue("dead.orders");
        Destination ofRunTime = shard.queue("dead.bills");
        assertThat(policy.isDeadLetterQueue(ofAll)).isTrue();
        assertThat(policy.isDeadLetterQueue(ofRule)).isTrue();
        assertThat(policy.isDeadLetterQueue(ofRunTime)).isFalse();
        String setting = DestinationSettings.DEAD_LETTER_QUEUE.name();
        shard.apply(new SettingChanged("queue://bills", setting, "dead.bills"));
        assertThat(policy.isDeadLetterQueue(ofRunTime)).isTrue();
        assertThat(policy.isDeadLetterQueue(shard.topic("DLQ"))).isFalse();
        shard.apply(new SettingChanged("queue://bills", setting, ""));
        assertThat(policy.isDeadLetterQueue(ofRunTime)).isFalse();
    }

    @Test
    void aSettingThatIsNotThereIsRefusedWithWhatWasMeant() {
        SettingChanges changes = new SettingChanges(shard.state.settings(), null, policy); // nothing is written
        assertThatThrownBy(() -> changes.set("queue://a", "redelivery.maxDelivery", "1"))
                .hasMessageContaining("did you mean 'redelivery.maxDeliveries'?");
        assertThatThrownBy(() -> changes.set("queue://a", "redelivery.maxDeliveries", "0"))
                .hasMessageContaining("from 1 to 65535");
        assertThatThrownBy(() -> changes.unset("queue://a", "")).hasMessageContaining("nothing was set");
        set("queue://a", "3");
        assertThatThrownBy(() -> changes.unset("queue://a", "ordering")).hasMessageContaining("ordering was not");
    }

    @Test
    void aPauseOfAllDestinationsHoldsUntilOneIsResumed() {
        var allPaused = new BrokerSettings.Destinations(
                true, Map.of(DestinationSettings.PAUSED, "true"), DestinationRules.NONE);
        DestinationPolicy paused = new DestinationPolicy(allPaused, shard.state.settings());
        Destination orders = shard.queue("orders");
        assertThat(paused.isPaused(orders)).isTrue();
        shard.apply(new SettingChanged("queue://orders", "paused", "false"));
        assertThat(paused.isPaused(orders)).isFalse();
        assertThat(paused.isPaused(shard.queue("bills"))).isTrue();
    }

    @Test
    void aRocketMqSettingOfAQueueIsReportedAsIgnored() {
        DestinationRules rules = DestinationRules.NONE
                .with("queue://orders", DestinationSettings.ROCKETMQ_BROADCASTING, "false")
                .with("topic://orders", DestinationSettings.ROCKETMQ_BROADCASTING, "false");
        var configured = new BrokerSettings.Destinations(true, Map.of(), rules);

        assertThat(new DestinationPolicy(configured, shard.state.settings()).ineffectiveRules())
                .singleElement()
                .asString()
                .startsWith("rocketmq.broadcasting=false has no effect on queue://orders");
    }

    @Test
    void aForwardingRuleOfADeadLetterQueueIsNotReportedAsIgnored() {
        DestinationRules rules =
                DestinationRules.NONE.with("queue://DLQ", DestinationSettings.COPY_TO, "queue://audit");
        var forwarding =
                new DestinationPolicy(new BrokerSettings.Destinations(true, Map.of(), rules), shard.state.settings());

        assertThat(forwarding.ineffectiveRules()).isEmpty();
        assertThat(forwarding.misleadingRules())
                .singleElement()
                .asString()
                .contains("does not apply to the dead letters", "directly");
    }

    @Test
    void aConfiguredNameThatLooksLikeAKeywordKeepsItsMeaningAndIsReported() {
        var configured = new BrokerSettings.Destinations(
                true,
                Map.of(DestinationSettings.EXPIRY_QUEUE, "None", DestinationSettings.TIME_TO_LIVE, "None"),
                DestinationRules.NONE);
        var misread = new DestinationPolicy(configured, shard.state.settings());

        assertThat(configured.ofAll()).containsOnlyKeys(DestinationSettings.EXPIRY_QUEUE);
        assertThat(misread.of(shard.queue("orders"), DestinationSettings.EXPIRY_QUEUE))
                .contains("None");
        assertThat(misread.misreadNames())
                .singleElement()
                .asString()
                .contains("is taken as the name of a", "Write none in lower case");
    }
}
