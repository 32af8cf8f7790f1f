package org.larchmq.server.operation;

import static org.larchmq.server.operation.Operation.changing;
import static org.larchmq.server.operation.Operation.reading;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.larchmq.broker.BrokerStatus;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.session.Budget;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.SettingView;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.state.SpaceUsage;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.Check;
import org.larchmq.server.monitor.History;
import org.larchmq.server.monitor.Monitor;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.output.LogLevels;

/** Operations on the broker as a whole. */
public final class BrokerOperations {
    private static final Parameter<Optional<Check.Name>> CHECK = Parameter.choice(
                    "name", "Name of the health check. Default: all.", Check.Name.class)
            .optional();
    private static final Parameter<Optional<Address>> OF = Parameter.DESTINATION.optional();
    private static final Parameter<LogLevels.Level> LEVEL =
            Parameter.choice("level", "The lowest level that is logged.", LogLevels.Level.class);

    private static final String INCOMPLETE_LOG =
            "A backup lacks older deduplication IDs or outcomes of messages, because the log had no room for them."
                    + " Remedy: free disk space, and back up again when 'larchmq status' no longer shows this";

    private static final String RELAYED_STATUS =
            "This broker is a follower: the process and figures here are the leader's."
                    + " 'larchmq check' shows this broker's own disk";

    /** How much of its limits a broker uses, and who keeps its log. */
    public record Status(
            Optional<String> note,
            long process,
            String listening,
            Instant started,
            BrokerSettings.Flush flush,
            String damageCheck,
            long logBytes,
            long unsettledBytes,
            long deadLetters,
            long heldOrBlockedKeys,
            String keyWarning,
            Optional<String> backupWarning,
            List<Budget> limits,
            List<SpaceUsage.Holder> keptBy) {}

    private BrokerOperations() {}

    static List<Operation> all() {
        return List.of(
                reading("overview", "Show the state of the broker, its totals and its checks.")
                        .shards(ShardPlan.summary(ShardedOverview.OVERVIEW, ShardedOverview::merge))
                        .answers(
                                Monitor.Overview.class,
                                call -> call.services().monitor().overview()),
                reading(
                                "status",
                                "Show connections, memory and other resources against their limits, and what pins log"
                                        + " segments.")
                        .shards(ShardPlan.ONE_SHARD)
                        .answers(Status.class, BrokerOperations::status),
                reading("check", "Run the health checks.")
                        .local()
                        .with(CHECK)
                        .lists(Check.class, BrokerOperations::check),
                reading(
                                "history",
                                "Show up to an hour of message rates. Only the 50 busiest destinations and the last 100"
                                        + " requested are sampled.")
                        .shards(ShardPlan.summary(
                                ShardedHistory.SAMPLE, (shards, answers) -> ShardedHistory.merge(answers)))
                        .with(OF)
                        .lists(History.Sample.class, BrokerOperations::history),
                reading("settings", "List the effective settings and their sources.")
                        .local()
                        .with(Parameter.LEADER)
                        .lists(
                                SettingView.class,
                                call -> Page.of(call.services().settings().inForce())),
                changing("reload", "Reload and validate the configuration, and list the changes that need a restart.")
                        .local()
                        .by(ConsoleRole.ADMIN)
                        .does(call -> call.services().settings().reload()),
                changing("logs level", "Change the level of the broker's log until it restarts.")
                        .local()
                        .by(ConsoleRole.ADMIN)
                        .with(LEVEL)
                        .does(call -> {
                            LogLevels.set(call.get(LEVEL));
                            return Outcome.of("The log level is " + Json.word(call.get(LEVEL)));
                        }));
    }

    /** Says whose status a follower returns. The follower adds the note, because its leader may run an older release. */
    static Object markRelayed(Operation operation, Object result) {
        if (operation.result() != Status.class) return result;
        Map<String, Object> marked = Json.of("note", RELAYED_STATUS);
        marked.putAll(Json.object(result));
        return marked;
    }

    private static Status status(Call call) {
        Node node = call.services().node();
        BrokerStatus status = node.status();
        SpaceUsage space = node.ask(shard -> shard.space().usage());
        String host = node.settings().plainHost();
        return new Status(
                Optional.empty(),
                ProcessHandle.current().pid(),
                "tcp://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + status.port(),
                node.started(),
                status.flush(),
                status.damageCheck(),
                status.logEndOffset() - status.logStartOffset(),
                space.unsettledBytes(),
                status.deadLetters(),
                status.heldOrBlockedKeys(),
                status.keyWarning(),
                call.read(Administrator::hasIdsOutsideLog) ? Optional.of(INCOMPLETE_LOG) : Optional.empty(),
                status.budgets(),
                space.holders());
    }

    private static Page<Check> check(Call call) {
        if (call.get(CHECK).map(Check.Name::isOfLogins).orElse(true))
            Node.await(call.services().external().health().examine());
        List<Check> all = LeaderChecks.ofAllShards(
                call.services(), call.services().monitor().read());
        List<Check> chosen =
                call.get(CHECK).map(name -> LeaderChecks.only(name, all)).orElse(all);
        if (chosen.isEmpty() && !LeaderChecks.hasLeadersChecks(all))
            call.services().node().administrator(); // says why this broker cannot know
        return Page.of(chosen);
    }

    private static Page<History.Sample> history(Call call) {
        call.services().node().administrator(); // only a broker that serves takes samples
        History history = call.services().history();
        return Page.of(call.get(OF)
                .map(address -> history.watch(address, call.destination(address)))
                .orElseGet(history::ofBroker));
    }
}
