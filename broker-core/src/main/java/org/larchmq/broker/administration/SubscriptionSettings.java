package org.larchmq.broker.administration;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.policy.SettingChanges;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.session.Views.SettingView;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.SubscriptionKey;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** Reads the settings of single subscriptions, and pauses them. Only main knows all durable ones. Shard thread only. */
@NullMarked
public final class SubscriptionSettings {
    private final ShardState state;
    private final Ownership ownership;
    private final SettingChanges settings;

    SubscriptionSettings(ShardState state, Ownership ownership, SettingChanges settings) {
        this.state = state;
        this.ownership = ownership;
        this.settings = settings;
    }

    /** The subscription need not exist; see {@link #requireExisting}. */
    public List<SettingView> list(String topic, SubscriptionKey key) {
        return settings.policy().explain(topic, key).stream()
                .map(each -> new SettingView(each.setting().name(), each.text(), each.origin()))
                .toList();
    }

    /** Names the first few subscriptions whose own value overrides that of their topic. A pause of the topic always holds. */
    public List<String> overriding(DestinationPattern topics, String name) {
        DestinationSetting<?> setting = DestinationSettings.find(name);
        if (setting == DestinationSettings.PAUSED) return List.of();
        return ShardReport.abridge(settings.policy().subscriptionsOverriding(topics, setting), Function.identity());
    }

    /** This shard's subscriptions with a name: a durable and a non-durable one can share it. */
    List<Subscription> find(String topic, SubscriptionKey key) {
        return Stream.of(true, false)
                .map(isDurable -> state.findSubscription(isDurable, key.client(), key.name()))
                .filter(Objects::nonNull)
                .filter(each -> each.destination().name().equals(topic))
                .toList();
    }

    /** @throws ProtocolException SUBSCRIPTION_UNKNOWN, also for a non-durable one that is only on other shards */
    public void requireExisting(String topic, SubscriptionKey key) {
        SubscriptionDefinition defined = ownership.definition(new SubscriptionName(key.client(), key.name()));
        if (!find(topic, key).isEmpty() || (defined != null && defined.topic().equals(topic))) return;
        String address = Views.address(true, topic);
        if (key.name().isEmpty())
            throw new ProtocolException(
                    ErrorCode.SUBSCRIPTION_UNKNOWN,
                    "a subscription without a name has no settings of its own; use 'larchmq destination pause' or 'set' on "
                            + address);
        throw new ProtocolException(
                ErrorCode.SUBSCRIPTION_UNKNOWN,
                address + " has no " + key
                        + "; 'larchmq subscription list' shows the names and client IDs. For one that is"
                        + " created later, set " + key.prefix() + "SETTING with 'larchmq destination set'");
    }

    /** See {@link SettingChanges#setPaused}. Returns whether its topic is paused. */
    boolean pause(String topic, SubscriptionKey key, boolean isPaused, boolean mayUseReserve) {
        String pattern = Views.address(true, topic);
        String setting = DestinationSettings.PAUSED.of(key).name();
        settings.setPaused(pattern, setting, isPaused, () -> settings.policy().hasOwnPause(topic, key), mayUseReserve);
        return settings.policy().isPaused(true, topic);
    }
}
