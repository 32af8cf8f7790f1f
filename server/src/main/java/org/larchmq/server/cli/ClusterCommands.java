package org.larchmq.server.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.larchmq.server.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Commands that change a cluster while it serves clients. Each returns when it is done, and can be repeated; remove and replace
 * only until the old replica is gone.
 */
final class ClusterCommands {
    private ClusterCommands() {}

    private abstract static class Change implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        ClusterTarget target;

        @Mixin
        private Output output;

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                defaultValue = "60",
                description = "How long to wait until it is done; ${DEFAULT-VALUE} if not given.")
        private String timeout;

        @Override
        public final Integer call() throws IOException, InterruptedException {
            int timeoutSeconds = Numbers.seconds("--timeout", timeout);
            output.printDone(spec.commandLine().getOut(), change(timeoutSeconds));
            return ExitCodes.OK;
        }

        /** Returns what was done: a sentence as "summary", and fields for programs. */
        abstract Map<String, Object> change(int timeoutSeconds) throws IOException, InterruptedException;
    }

    @Command(
            name = "move",
            description = {
                "Have another broker lead. Clients go there by themselves, after a pause of some tenths of a second;"
                        + " non-persistent messages go with them."
            },
            mixinStandardHelpOptions = true)
    static final class Move extends Change {
        @Option(
                names = "--to",
                paramLabel = "HOST:PORT|ID",
                description = "The broker that is to lead; any that is in step if not given.")
        private String to;

        private String leader;
        private int askedEpoch = -1;

        @Override
        Map<String, Object> change(int timeoutSeconds) throws IOException, InterruptedException {
            ClusterReport before = target.serving();
            String id = to == null ? "" : before.one(to).get("id");
            boolean isThere = before.broker(id).filter(ClusterCommands::leads).isPresent();
            leader = before.leader();
            if (isThere) return Json.of("summary", "The broker at " + leader + " leads already.", "leader", leader);
            String remedy = "'larchmq cluster status' tells who leads";
            ClusterTarget.await(timeoutSeconds, remedy, () -> missing(before.leader(), id));
            return Json.of("summary", "The broker at " + leader + " leads now.", "leader", leader);
        }

        /** Asks each leader that is not the wanted one to hand over: an election may bring back the old one. */
        private String missing(String oldLeader, String id) throws IOException {
            ClusterReport now = target.report();
            if (!now.isServing()) return "no other broker leads yet";
            leader = now.leader();
            boolean isWanted = id.isEmpty()
                    ? !leader.equals(oldLeader)
                    : now.broker(id).filter(ClusterCommands::leads).isPresent();
            if (isWanted) return "";
            // a leader that was elected in place of the wanted one may serve before that one has followed it
            boolean isBehind = !now.broker(id).map(ClusterReport::isInStep).orElse(true);
            if (askedEpoch >= 0 && isBehind) return "the broker " + to + " is not in step";
            if (now.number("epoch") != askedEpoch) {
                String missing = target.command(leader, ("move " + id).strip());
                if (!missing.isEmpty()) return missing;
                askedEpoch = now.number("epoch");
            }
            return "the broker at " + leader + " still leads";
        }
    }

    @Command(
            name = "upgrade",
            description = {
                "Raise the feature level after all brokers were restarted with a new version, so that its new features can be used.",
                "Until then each broker can go back to the old version; afterwards none can."
            },
            mixinStandardHelpOptions = true)
    static final class Upgrade extends Change {
        @Override
        Map<String, Object> change(int timeoutSeconds) throws IOException, InterruptedException {
            ClusterTarget.await(timeoutSeconds, "repeat the command", () -> target.leader("upgrade"));
            int level = target.report().number("featureLevel");
            String summary = "The cluster has feature level " + level + ", the highest that its brokers know.";
            return Json.of("summary", summary, "featureLevel", level);
        }
    }

    private static boolean leads(Map<String, String> broker) {
        return "leader".equals(broker.get("role"));
    }

    @Command(
            name = "drain",
            description = {
                "Prepare the broker that --data or --seed names for its stop: it hands over, and leads only while no other"
                        + " broker can. Returns when it may be stopped.",
                "A restart of that broker takes it back, and so does --end."
            },
            mixinStandardHelpOptions = true)
    static final class Drain extends Change {
        @Option(names = "--end", description = "Let it lead again.")
        private boolean end;

        @Override
        Map<String, Object> change(int timeoutSeconds) throws IOException, InterruptedException {
            String address = target.address();
            target.command(address, end ? "drain end" : "drain");
            if (end) return done(address, "may lead again");
            String remedy = "start the other brokers; or take it back with --end";
            ClusterTarget.await(timeoutSeconds, remedy, () -> needed(address));
            return done(address, "leads no more, and may be stopped");
        }

        private Map<String, Object> done(String address, String how) {
            String summary = "The broker at " + address + " " + how + ".";
            return Json.of("summary", summary, "broker", address, "drained", !end);
        }

        private String needed(String address) throws IOException {
            ClusterReport report = target.report();
            if (!report.isServing()) return report.cluster().getOrDefault("problem", "nobody leads");
            if (report.leader().equals(address)) return "the broker at " + address + " still leads";
            String id = report.named(address).stream()
                    .filter(broker -> !"away".equals(broker.get("state")))
                    .map(broker -> broker.get("id"))
                    .findFirst()
                    .orElse("");
            boolean isUnknown = report.broker(id)
                    .filter(broker -> "false".equals(broker.get("drained")))
                    .isPresent();
            if (isUnknown) return "the leader has not heard yet that the broker at " + address + " is drained";
            if (report.stayingWithout(id) >= report.number("majority")) return "";
            return "without the broker at %s, %d replicas are in step and not drained, and %d are needed"
                    .formatted(address, report.stayingWithout(id), report.number("majority"));
        }
    }

    @Command(
            name = "remove",
            description = {
                "Take a broker out of the cluster for good: it stops, and does not come back with its data.",
                "Refused when the others could not confirm messages without it."
            },
            mixinStandardHelpOptions = true)
    static final class Remove extends Change {
        @Parameters(
                paramLabel = "HOST:PORT|ID",
                description = "The broker, as 'larchmq cluster nodes' shows it; also one that is gone.")
        private String whom;

        @Override
        Map<String, Object> change(int timeoutSeconds) throws IOException, InterruptedException {
            String id = target.serving().one(whom).get("id");
            remove(target, id, timeoutSeconds);
            ClusterReport left = target.report();
            int replicas = left.number("replicas");
            int wanted = left.number("wanted");
            String summary = "The broker " + whom + " is removed."
                    + (replicas >= wanted
                            ? ""
                            : " %d of %d replicas are left: start another broker with --seed %s"
                                    .formatted(replicas, wanted, left.leader()));
            return Json.of("summary", summary, "removedId", id, "replicas", replicas, "wanted", wanted);
        }
    }

    private static void remove(ClusterTarget target, String idAndNext, int timeoutSeconds) throws InterruptedException {
        String remedy = "repeat the command if 'larchmq cluster nodes' still lists that replica";
        ClusterTarget.await(timeoutSeconds, remedy, () -> target.leader("remove " + idAndNext));
    }

    @Command(
            name = "replace",
            description = {
                "Have a new broker vote in the place of one whose disk is lost. The new one was started with an empty data"
                        + " directory and --seed, at the same address or another one.",
                "Waits until it has copied the log."
            },
            mixinStandardHelpOptions = true)
    static final class Replace extends Change {
        @Parameters(index = "0", paramLabel = "OLD", description = "HOST:PORT or id of the one that is gone.")
        private String old;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "NEW",
                description = "HOST:PORT or id of the new one; if not given, the one at the address of OLD.")
        private String by;

        @Override
        Map<String, Object> change(int timeoutSeconds) throws IOException, InterruptedException {
            ClusterReport before = target.serving();
            String oldId = ClusterReport.one(
                            old,
                            before.named(old).stream()
                                    .filter(ClusterReport::votes)
                                    .toList())
                    .get("id");
            Map<String, String> next = next(before, oldId);
            String id = next.get("id");
            String remedy = "repeat the command; 'larchmq cluster nodes' tells how far the new broker is behind";
            // the leader refuses a voter, in step or not
            if (!ClusterReport.votes(next)) ClusterTarget.await(timeoutSeconds, remedy, () -> missing(id, false));
            remove(target, oldId + " " + id, timeoutSeconds);
            String wait = "wait; the old replica is removed, and the new one votes as soon as it is in step";
            ClusterTarget.await(timeoutSeconds, wait, () -> missing(id, true));
            String summary = "The broker at " + next.get("broker") + " votes in the place of " + old + ".";
            return Json.of("summary", summary, "removedId", oldId, "id", id, "broker", next.get("broker"));
        }

        private Map<String, String> next(ClusterReport report, String oldId) {
            String address = report.broker(oldId).orElseThrow().get("broker");
            List<Map<String, String>> found = report.named(by == null ? address : by).stream()
                    .filter(broker -> !broker.get("id").equals(oldId))
                    .toList();
            boolean isUnknown = by != null && report.named(by).isEmpty();
            if (isUnknown || !found.isEmpty()) return ClusterReport.one(by == null ? address : by, found);
            throw new CommandException(
                    ExitCodes.NOT_FOUND,
                    "no new broker is there at %s. Remedy: start it there with an empty data directory and --seed %s, or name"
                                    .formatted(address, report.leader())
                            + " another broker that is to take its place");
        }

        private String missing(String id, boolean votes) throws IOException {
            Map<String, String> broker = target.report().broker(id).orElse(Map.of("state", "away"));
            if (!ClusterReport.isInStep(broker)) return "the new broker is " + broker.get("state");
            return votes && !ClusterReport.votes(broker) ? "the new broker does not vote yet" : "";
        }
    }
}
