package org.larchmq.server.operation;

import static org.larchmq.server.operation.SubscriptionCreation.CLIENT;
import static org.larchmq.server.operation.SubscriptionCreation.NAME;
import static org.larchmq.server.operation.SubscriptionCreation.TOPIC;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.SettingView;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.ShellArguments;
import org.larchmq.broker.settings.SubscriptionKey;
import org.larchmq.routing.Routes;
import org.larchmq.server.config.SettingPatterns;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;

/** The operations on the settings of one subscription. They are stored among those of its topic; see {@link SubscriptionKey}. */
@NullMarked
final class SubscriptionSettings {
    static final Parameter<Optional<String>> SETTING =
            Parameter.text("setting", "Such as consumers.rate.", 100).notBlank().optional();
    static final Parameter<Optional<String>> VALUE = DestinationOperations.VALUE.optional();
    private static final Parameter<String> UNSET = Parameter.text("setting", "Such as consumers.rate.", 100);

    private SubscriptionSettings() {}

    static List<Operation> all() {
        return List.of(
                Operation.changing("subscription unset", "Remove a run-time setting of a subscription.")
                        .shards(ShardPlan.METADATA)
                        .with(TOPIC, NAME, UNSET, CLIENT, Parameter.DRY_RUN)
                        .does(SubscriptionSettings::unset),
                Operation.reading("subscription settings", "List the effective settings of a subscription.")
                        .shards(ShardPlan.MAIN)
                        .on(TOPIC, Permission.MANAGE)
                        .with(NAME, CLIENT)
                        .paged()
                        .lists(SettingView.class, SubscriptionSettings::list),
                Operation.changing(
                                "subscription pause",
                                "Pause delivery to the consumers of one named subscription; it still collects messages.")
                        .shards(ShardPlan.METADATA)
                        .on(TOPIC, Permission.MANAGE)
                        .with(NAME, CLIENT)
                        .does(SubscriptionSettings::pause),
                Operation.changing(
                                "subscription resume",
                                "Resume delivery to the consumers of one subscription, and close its open circuit.")
                        .shards(ShardPlan.RESUME_SUBSCRIPTION)
                        .on(TOPIC, Permission.MANAGE)
                        .with(NAME, CLIENT)
                        .does(SubscriptionSettings::resume));
    }

    private static SubscriptionKey key(Call call) {
        return new SubscriptionKey(call.get(CLIENT), call.get(NAME));
    }

    private static String describe(Call call) {
        return key(call) + " of " + call.get(TOPIC);
    }

    private static String storedName(Call call, String setting) {
        return DestinationSettings.find(setting).of(key(call)).name();
    }

    private static Page<SettingView> list(Call call) {
        requireExisting(call);
        return call.page(call.read(
                shard -> shard.subscriptionSettings().list(call.get(TOPIC).name(), key(call))));
    }

    /** Main knows every durable subscription, and asks the shards of the topic for a non-durable one. */
    private static void requireExisting(Call call) {
        Address topic = call.get(TOPIC);
        try {
            call.read(shard -> {
                shard.subscriptionSettings().requireExisting(topic.name(), key(call));
                return true;
            });
        } catch (AdminException e) {
            ShardCall shards = ShardCall.of(call);
            List<String> others = shards.routes().readers(topic.kind(), topic.name()).stream()
                    .filter(shard -> !shard.equals(Routes.MAIN))
                    .toList();
            if (e.error() != AdminError.NOT_FOUND || !shards.isMain() || others.isEmpty()) throw e;
            Map<String, Object> same = Map.of(
                    TOPIC.name(), topic.toString(), NAME.name(), call.get(NAME), CLIENT.name(), call.get(CLIENT));
            shards.other("subscription settings", same, ShardCall.BROKER)
                    .ask(others, shard -> Map.of())
                    .any();
        }
    }

    static Outcome set(Call call, String setting, String value) {
        String pattern = SettingPatterns.check(call.get(TOPIC).toString());
        String name = storedName(call, setting);
        requireExisting(call);
        call.change(changes -> changes.checkSetting(pattern, name, value));
        if (!call.isDryRun()) call.change(changes -> changes.set(pattern, name, value));
        return call.outcome("set", "Set", setting + " of " + describe(call) + " to " + value, 0);
    }

    /** A subscription's settings outlive it, so it need not exist. */
    private static Outcome unset(Call call) {
        String pattern = call.get(TOPIC).toString();
        String name = storedName(call, call.get(UNSET));
        call.change(changes -> changes.checkUnset(pattern, name));
        if (!call.isDryRun()) call.change(changes -> changes.unset(pattern, name));
        return call.outcome("unset", "Unset", call.get(UNSET) + " of " + describe(call), 0);
    }

    /** Names the run-time settings that outlive a deleted subscription; empty if it has none. */
    static String noteOnLeftovers(Call call, String client, String name) {
        Optional<SubscriptionKey> key = Optional.of(new SubscriptionKey(client, name));
        String leftovers = call.read(Administrator::runTimeSettings).stream()
                .map(each -> DestinationSettings.find(each.name()))
                .filter(each -> each.subscription().equals(key))
                .map(each -> each.base().name())
                .collect(Collectors.joining(", "));
        return leftovers.isEmpty()
                ? ""
                : "; its settings (" + leftovers
                        + ") apply to the next one of that name, until 'larchmq subscription unset' removes them";
    }

    private static Outcome pause(Call call) {
        setPaused(call, true);
        return Outcome.of("Paused " + describe(call));
    }

    /** Only main has the setting, whereas each shard has its own circuit, and the pause that a consumer has asked for. */
    private static Outcome resume(Call call) {
        call.change(changes -> changes.release(call.get(TOPIC).name(), key(call)));
        if (!ShardCall.of(call).isMain()) return Outcome.of("Resumed " + describe(call));
        Address topic = call.get(TOPIC);
        String topicPause = setPaused(call, false)
                ? ", but its topic is paused too; run: larchmq destination resume '" + topic + "'"
                : "";
        String unset = "subscription unset " + ShellArguments.quote(topic.toString()) + " "
                + ShellArguments.quote(call.get(NAME)) + " paused"
                + (call.get(CLIENT).isEmpty() ? "" : " --client " + ShellArguments.quote(call.get(CLIENT)));
        return Outcome.of("Resumed " + describe(call) + topicPause)
                .withWarnings(DestinationOperations.warningsForExemption(
                        call, topic, storedName(call, DestinationSettings.PAUSED.name()), unset));
    }

    private static boolean setPaused(Call call, boolean isPaused) {
        requireExisting(call);
        boolean isOperator = call.hasRole(ConsoleRole.OPERATOR);
        return call.change(changes -> changes.pause(call.get(TOPIC).name(), key(call), isPaused, isOperator));
    }
}
