package org.larchmq.server.operation;

import static org.larchmq.server.operation.Operation.*;
import static org.larchmq.server.operation.Parameter.DESTINATION;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.query.Listings;
import org.larchmq.broker.session.Views.DestinationView;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.SettingView;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.ForwardingRules;
import org.larchmq.broker.settings.IgnoredSettings;
import org.larchmq.broker.settings.ShellArguments;
import org.larchmq.message.Names;
import org.larchmq.message.SpellingHints;
import org.larchmq.message.Wildcards;
import org.larchmq.routing.Routes;
import org.larchmq.server.config.SettingPatterns;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.Words;

/** Operations on queues and topics, and on what is set for them. */
public final class DestinationOperations {
    private enum Kind {
        QUEUE,
        TOPIC
    }

    static final Parameter<String> SEARCH =
            Parameter.text("search", "Only names that contain this text.").or("");
    private static final Parameter<Optional<Kind>> KIND =
            Parameter.choice("kind", "Only this kind.", Kind.class).optional();
    private static final Parameter<Listings.Order> SORT = Parameter.choice(
                    "sort", "Sort order; numbers descend.", Listings.Order.class)
            .or(Listings.Order.NAME);
    private static final Parameter<Address> PATTERN = Parameter.address(
            "destination",
            "A name or a pattern such as queue://orders.>, where * matches one word, > one or more, and"
                    + " # zero or more.");
    private static final Parameter<String> SETTING = Parameter.text("setting", "Such as redelivery.maxDeliveries.");
    private static final Parameter<String> ANY_SETTING =
            Parameter.text("setting", "The setting. Default: all.").or("").notBlank();
    static final Parameter<String> VALUE =
            Parameter.text("value", "As in the configuration file.", Names.MAX_NAME_BYTES);
    private static final Parameter<Optional<Address>> ANY = DESTINATION.optional();
    private static final Parameter<Boolean> MQTT =
            Parameter.flag("mqtt", "Create a topic as MQTT does, so that it is deleted when unused.");

    /** A destination with every setting that holds for it. */
    public record DestinationDetails(DestinationView figures, List<SettingView> settings) {}

    /** Matches the settings that a wildcard subscription takes from its pattern, instead of from a message's topic. */
    private static final String SETTINGS_OF_PATTERNS =
            "paused|ordering|replaceSubscriptions|expiry\\.queue|(consumers|limit|ordering|redelivery|retention)\\..+";

    private static final RowOrder ORDER = RowOrder.chosenBy(SORT, sort -> switch (sort) {
        case NAME -> RowOrder.BY_DESTINATION;
        case UNSETTLED -> RowOrder.highestFirst("unsettled");
        case DELAYED -> RowOrder.highestFirst("delayed");
        case CONSUMERS -> RowOrder.highestFirst("consumers");
        case IN -> RowOrder.highestFirst("counts", "in");
        case OUT -> RowOrder.highestFirst("counts", "out");
        case IN_PER_SECOND -> RowOrder.highestFirst("inPerSecond");
        case OUT_PER_SECOND -> RowOrder.highestFirst("outPerSecond");
        case ACKNOWLEDGED_PER_SECOND -> RowOrder.highestFirst("acknowledgedPerSecond");
    });

    private static final RecordMerge STATISTICS = RecordMerge.of(DestinationView.class)
            .first("destination", "circuit", "literal")
            .sum("unsettled", "delayed", "ready", "unacknowledged", "postponed")
            .sumRates("inPerSecond", "outPerSecond", "acknowledgedPerSecond")
            .max("consumers", "subscriptions") // each is attached to every partition
            .max("oldestSeconds")
            .anyTrue("paused", "temporary", "forDeadLetters")
            .allTrue("disposable", "createdByMqtt")
            .nested("counts", Totals.COUNTS)
            .build();

    private static final RecordMerge DETAILS = RecordMerge.of(DestinationDetails.class)
            .records(DestinationView.class, partitions -> Totals.ofPartitions(STATISTICS, partitions), "figures")
            .first("settings")
            .build();

    private DestinationOperations() {}

    static List<Operation> all() {
        return List.of(
                reading("destination list", "List queues and topics with their statistics.")
                        .shards(ShardPlan.totals(ORDER, ShardedTotals::destination, STATISTICS))
                        .with(SEARCH, KIND, SORT)
                        .paged()
                        .lists(DestinationView.class, DestinationOperations::list),
                PermittedDestinations.operation(),
                reading("destination show", "Show the statistics and settings of a destination.")
                        .shards(ShardPlan.summary(DETAILS, DestinationOperations::withPartitions))
                        .on(DESTINATION, Permission.MANAGE)
                        .answers(
                                DestinationDetails.class,
                                call -> new DestinationDetails(
                                        call.destination(call.get(DESTINATION)),
                                        settings(call, call.get(DESTINATION)))),
                changing("destination create", "Create a queue or topic, unless it exists.")
                        .shards(ShardPlan.CREATE)
                        .on(DESTINATION, Permission.CREATE)
                        .with(MQTT)
                        .does(DestinationOperations::create),
                destroying(
                                "destination delete",
                                "Delete a destination and its messages, unless it is in use, for example by its own"
                                        + " consumers or subscriptions.")
                        .shards(ShardPlan.DELETE)
                        .on(DESTINATION, Permission.DELETE)
                        .does(DestinationOperations::delete),
                changing(
                                "destination pause",
                                "Pause delivery, except to wildcard subscriptions; producers can still send.")
                        .shards(ShardPlan.PAUSE)
                        .on(DESTINATION, Permission.MANAGE)
                        .does(DestinationOperations::pause),
                changing("destination resume", "Resume delivery to consumers after a pause, and close an open circuit.")
                        .shards(ShardPlan.RESUME)
                        .on(DESTINATION, Permission.MANAGE)
                        .does(DestinationOperations::resume),
                // by role only: a setting can route messages to any other queue
                changing(
                                "destination set",
                                "Change a destination setting durably, without a restart. Some settings delete stored messages.")
                        .shards(new ShardPlan(Scope.METADATA, Object.class, DestinationOperations::setOnCluster))
                        .with(PATTERN, SETTING, VALUE, Parameter.DRY_RUN)
                        .does(DestinationOperations::set),
                changing("destination unset", "Remove one or all of the run-time settings of a name or pattern.")
                        .shards(ShardPlan.METADATA)
                        .with(PATTERN, ANY_SETTING, Parameter.DRY_RUN)
                        .does(DestinationOperations::unset),
                reading(
                                "destination settings",
                                "List the run-time settings, or the effective settings of one destination.")
                        .shards(ShardPlan.OWN_SHARD)
                        .with(ANY)
                        .paged()
                        .lists(
                                SettingView.class,
                                call -> call.page(call.get(ANY)
                                        .map(one -> settings(call, one))
                                        .orElseGet(() -> call.read(Administrator::runTimeSettings)))));
    }

    private static Page<DestinationView> list(Call call) {
        String search = call.get(SEARCH);
        Kind kind = call.get(KIND).orElse(null);
        String feedingTopic = NameTranslation.topicOf(search).orElse("");
        Listings.Filter filter = (isTopic, name) -> (kind == null || isTopic == (kind == Kind.TOPIC))
                && (SpellingHints.isFoundBy(search, isTopic, name) || (isTopic && name.equals(feedingTopic)));
        return call.list(listings -> listings.destinations(
                ShardedTotals.restrict(call, filter), call.get(SORT), call.after(), call.limit()));
    }

    /** The partitions come directly after their totals, which is the order in which the command line prints them. */
    private static Map<String, Object> withPartitions(ShardCall shards, ShardAnswers answers) {
        Collection<Map<String, Object>> parts = answers.results().values();
        Map<String, Object> merged = DETAILS.merge(parts);
        Map<String, Object> details = Json.of(
                "figures",
                merged.get("figures"),
                "partitions",
                parts.stream().map(part -> part.get("figures")).toList());
        details.putAll(merged);
        return details;
    }

    private static List<SettingView> settings(Call call, Address of) {
        return call.read(shard -> shard.settings(of.isTopic(), of.name()));
    }

    private static Outcome create(Call call) {
        Address address = call.get(DESTINATION);
        if (call.get(MQTT) && !address.isTopic())
            throw AdminError.BAD_REQUEST.because(
                    "MQTT has no queues", "write '" + SpellingHints.topicAddressOf(address.name()) + "'");
        boolean isNew = call.change(changes -> call.get(MQTT)
                ? changes.createOnDemandTopic(address.name())
                : changes.create(address.isTopic(), address.name()));
        return Outcome.of(
                isNew ? "Created " + address + NameTranslation.warningFor(address) : address + " exists already");
    }

    private static Outcome delete(Call call) {
        Address address = call.get(DESTINATION);
        UndoCoverage coverage = UndoCoverage.of(call);
        long retained = call.read(shard -> shard.changes().retainedOnly(address.isTopic(), address.name()));
        long scheduled =
                address.isTopic() ? call.read(shard -> shard.listings().scheduledForWildcards(address.name())) : 0;
        long messages = call.change(
                changes -> changes.delete(address.isTopic(), address.name(), call.isDryRun(), call.requester()));
        Outcome outcome = call.outcome(
                "delete",
                "Deleted",
                address + " with " + Words.count(messages, "message")
                        + (scheduled > 0
                                ? "; wildcard subscriptions lose its " + Words.count(scheduled, "scheduled message")
                                : "")
                        + MqttStateOperations.warningForDestination(call, address),
                messages);
        coverage = coverage.ofDeletion("", messages - retained)
                .unless(retained >= messages, "it deletes retained messages");
        outcome = coverage.describe(outcome, messages > 0);
        if (retained > 0 && outcome.undoable().isPresent())
            outcome = outcome.withIrreversible(
                    "The deletion of " + Words.count(retained, "retained message") + " cannot be undone.");
        boolean hasSample =
                call.isDryRun() && !call.read(shard -> shard.changes().isDormant(address.isTopic(), address.name()));
        return hasSample ? outcome.withSample(Samples.ofDestination(call, address)) : outcome;
    }

    /** Only main has the pause setting, whereas each shard has its own circuits. A wildcard has circuits, but no pause of its own. */
    private static Outcome resume(Call call) {
        Address address = call.get(DESTINATION);
        int closed = call.change(changes -> changes.closeCircuits(address.isTopic(), address.name()));
        // this count is for the shard that merges the outcomes, and no caller gets it
        if (!ShardCall.of(call).isMain())
            return Outcome.of(closed == 0 ? "Resumed " + address : describeClosedCircuits(address), closed);
        if (closed == 0 || !DestinationPattern.hasWildcard(address.name())) setPaused(call, false);
        String unset = "destination unset " + ShellArguments.quote(address.toString()) + " --setting paused";
        return Outcome.of(closed == 0 ? "Resumed " + address : describeClosedCircuits(address))
                .withWarnings(warningsForExemption(call, address, DestinationSettings.PAUSED.name(), unset));
    }

    /** Resuming what another rule pauses leaves a setting behind, which also overrides that rule's later pauses. */
    static List<String> warningsForExemption(Call call, Address address, String setting, String unsetCommand) {
        var exemption = new SettingView(setting, "false", address.toString());
        return call.read(Administrator::runTimeSettings).contains(exemption)
                ? List.of(
                        "it is now exempt from the pauses of other rules, including later ones; to end that, run: larchmq "
                                + unsetCommand)
                : List.of();
    }

    static String describeClosedCircuits(Address address) {
        return "Resumed " + address + ", and closed its open circuits or ended the pause of its consumers";
    }

    private static void setPaused(Call call, boolean paused) {
        Address address = call.get(DESTINATION);
        boolean isOperator = call.hasRole(ConsoleRole.OPERATOR);
        call.change(changes -> changes.pause(address.isTopic(), address.name(), paused, isOperator));
    }

    private static Outcome pause(Call call) {
        Address address = call.get(DESTINATION);
        setPaused(call, true);
        return Outcome.of("Paused " + address)
                .withWarnings(warningsForSubscribers(call, address, DestinationSettings.PAUSED.name()));
    }

    /** Only their own shards know non-durable subscribers. */
    private static List<String> warningsForSubscribers(Call call, Address rule, String setting) {
        if (!rule.isTopic()) return List.of();
        DestinationPattern pattern = DestinationPattern.parse(rule.toString());
        List<String> warnings = new ArrayList<>();
        // MQTT's limit drops messages by default, so its warning does not wait for such a subscription to exist
        boolean missesWildcards = setting.equals(DestinationSettings.MQTT_MAX_QUEUED.name())
                || (setting.matches(SETTINGS_OF_PATTERNS)
                        && call.read(shard -> shard.listings().hasWiderSubscription(pattern)));
        if (missesWildcards
                && !Set.of(Wildcards.ZERO_OR_MORE, Wildcards.ONE_OR_MORE).contains(rule.name()))
            warnings.add("this does not apply to subscriptions with a wider wildcard, so set " + setting
                    + " for their patterns too");
        // a Java subscriber decides whether to acknowledge when it subscribes, by the rules of that moment
        if (setting.matches("ordering\\.exhausted|consumers\\.rate|redelivery\\..+")
                && call.read(shard -> shard.listings().hasUntrackedConsumer(pattern)))
            warnings.add("this does not apply to the open non-durable subscribers that send no acknowledgements,"
                    + " until they subscribe again");
        List<String> overriding =
                call.read(shard -> shard.subscriptionSettings().overriding(pattern, setting));
        if (!overriding.isEmpty())
            warnings.add("a subscription's own value overrides this for " + String.join(", ", overriding)
                    + "; change it with 'larchmq subscription set'");
        return warnings;
    }

    private static String warningForTargets(String setting, String value) {
        if (!ForwardingRules.isSetting(setting)) return "";
        return DestinationSettings.COPY_TO.read(value).stream()
                .map(target -> SpellingHints.warningFor(target.template().toString()))
                .collect(Collectors.joining());
    }

    private static String warningIfIgnored(String pattern, String setting) {
        return IgnoredSettings.reason(DestinationPattern.parse(pattern), DestinationSettings.find(setting))
                .map(why -> ". Warning: this has no effect, because " + why)
                .orElse("");
    }

    /** A plain name means a queue here, but a topic in the subscription commands. */
    private static List<String> warningsForPlainName(Call call) {
        String name = call.get(PATTERN).name();
        return hasPlainName(call) && call.read(shard -> shard.listings().hasOnlyTopic(name))
                ? List.of("a plain name means a queue. To change the topic, write '" + new Address(true, name) + "'")
                : List.of();
    }

    private static boolean hasPlainName(Call call) {
        return call.get(PATTERN).name().equals(call.arguments().get(PATTERN.name()));
    }

    private static Map<String, Object> setOnCluster(ShardCall shards) {
        Map<String, Object> outcome = shards.ask(Routes.MAIN, Map.of());
        Call call = shards.call();
        boolean mayOthersWarn = hasPlainName(call)
                || (call.get(PATTERN).isTopic() && call.get(SETTING).matches(SETTINGS_OF_PATTERNS));
        return mayOthersWarn ? ShardedChanges.withWarningsOfOthers(outcome, shards) : outcome;
    }

    private static Outcome set(Call call) {
        SpellingHints.refuseFilter(String.valueOf(call.arguments().get(PATTERN.name())));
        String pattern = SettingPatterns.check(call.get(PATTERN).toString());
        String loss = call.change(changes -> changes.checkSetting(pattern, call.get(SETTING), call.get(VALUE)));
        List<String> spread = call.read(
                shard -> shard.changes().warningsForDeadLetterQueues(pattern, call.get(SETTING), call.get(VALUE)));
        if (!call.isDryRun()) call.change(changes -> changes.set(pattern, call.get(SETTING), call.get(VALUE)));
        String what = call.get(SETTING) + " of " + call.get(PATTERN) + " to " + call.get(VALUE)
                + (loss.isEmpty() ? "" : "; " + loss)
                + warningIfIgnored(pattern, call.get(SETTING))
                + NameTranslation.warningForSetting(call.get(PATTERN))
                + warningForTargets(call.get(SETTING), call.get(VALUE));
        return call.outcome("set", "Set", what, 0)
                .withWarnings(warningsForSubscribers(call, call.get(PATTERN), call.get(SETTING)))
                .withWarnings(warningsForPlainName(call))
                .withWarnings(spread);
    }

    private static Outcome unset(Call call) {
        String setting = call.get(ANY_SETTING);
        String pattern = call.get(PATTERN).toString();
        String loss = call.change(changes -> changes.checkUnset(pattern, setting));
        if (!call.isDryRun()) call.change(changes -> changes.unset(pattern, setting));
        String what = (setting.isEmpty() ? "all settings" : setting) + " of " + pattern;
        return call.outcome("unset", "Unset", loss.isEmpty() ? what : what + "; " + loss, 0);
    }
}
