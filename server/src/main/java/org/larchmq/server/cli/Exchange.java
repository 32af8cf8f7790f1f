package org.larchmq.server.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.larchmq.broker.settings.ShellArguments;
import org.larchmq.message.Compression;
import org.larchmq.server.job.JobView;
import org.larchmq.server.json.Json;
import org.larchmq.server.jsonl.CompressedBody;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Check;
import org.larchmq.server.monitor.Words;
import org.larchmq.server.operation.Parameter;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.process.AdminClient;
import picocli.CommandLine;

/** Calls operations for a command, and tells the person what came of them. Each method returns the exit code. */
record Exchange(AdminClient client, CommandLine command, Output output) {
    int show(String operation, Map<String, Object> arguments) throws IOException {
        return print(client.call(operation, arguments));
    }

    int print(Map<String, Object> answer) {
        output.print(command.getOut(), answer);
        if (output.isForPeople() && answer.get("next") instanceof String next && !next.isEmpty()) {
            String more = answer.containsKey("total")
                    ? "There are " + answer.get("total") + " in all."
                    : "There may be more.";
            command.getErr().println(more + " Next page: --after " + ShellArguments.quote(Tables.printable(next)));
        }
        return reportMissingShards(answer);
    }

    private int reportMissingShards(Map<String, Object> answer) {
        Optional<String> missing = ShardFields.describeMissing(answer);
        missing.ifPresent(text -> command.getErr().println("Incomplete: " + Tables.printable(text)));
        return missing.isPresent() ? ExitCodes.PARTLY : ExitCodes.OK;
    }

    int check(Map<String, Object> arguments) throws IOException {
        Map<String, Object> answer = client.call("check", arguments);
        output.print(command.getOut(), answer);
        if (output.isForPeople() && Json.objects(answer.get("items")).isEmpty())
            command.getErr()
                    .println(
                            "This check has no result: it lists only problems, or what it watches is not set up here.");
        return Json.objects(answer.get("items")).stream()
                .mapToInt(check -> Check.Status.valueOf(
                                check.get("status").toString().toUpperCase(Locale.ROOT))
                        .ordinal())
                .max()
                .orElse(0);
    }

    /** @param asks whether a dry run is shown first, and the person has to agree */
    int change(String operation, Map<String, Object> arguments, boolean asks) throws IOException {
        Map<String, Object> outcome = client.call(operation, asks ? confirmed(operation, arguments) : arguments);
        if (outcome.containsKey("job")) return followAll(outcome);
        if (output.isForPeople()) tell(outcome, command.getOut());
        else output.print(command.getOut(), outcome);
        tellUndo(outcome);
        return reportMissingShards(outcome);
    }

    /** Returns the arguments to which the person has agreed. Of one message they name the id that was shown. */
    private Map<String, Object> confirmed(String operation, Map<String, Object> arguments) throws IOException {
        Map<String, Object> dryRun = new HashMap<>(arguments);
        dryRun.put(Parameter.DRY_RUN.name(), true);
        Map<String, Object> shown = client.call(operation, dryRun);
        tell(shown, command.getErr());
        Prompts.confirm();
        Map<String, Object> agreed = new HashMap<>(arguments);
        List<Map<String, Object>> sample = Json.objects(shown.get("sample"));
        if (arguments.containsKey("place") && !sample.isEmpty())
            agreed.putIfAbsent("id", sample.get(0).get("id"));
        return agreed;
    }

    private static void tell(Map<String, Object> outcome, PrintWriter to) {
        List<Map<String, Object>> sample = Json.objects(outcome.get("sample"));
        if (!sample.isEmpty()) to.print(Tables.table(sample));
        if (!outcome.containsKey("undoId") && outcome.get("irreversible") instanceof String warning)
            to.println(Tables.printable(warning));
        to.println(Tables.printable(outcome.get("summary").toString()));
    }

    private void tellUndo(Map<String, Object> outcome) {
        if (!output.isForPeople()) return;
        if (outcome.get("undoId") instanceof String id) {
            String undo = "'larchmq undo ARCHIVE " + Tables.printable(id) + "'";
            command.getErr()
                    .println(
                            outcome.containsKey("irreversible")
                                    ? "No current backup covers all of this. If one runs soon, " + undo
                                            + " may still bring the messages back."
                                    : "To bring the messages back, run " + undo);
        } else if (outcome.containsKey("job") && outcome.get("irreversible") instanceof String warning)
            command.getErr().println(Tables.printable(warning));
    }

    /** A change has one job on each of its shards. */
    private int followAll(Map<String, Object> outcome) throws IOException {
        List<Map<String, Object>> begun = Json.objects(outcome.getOrDefault("jobs", List.of(outcome.get("job"))));
        for (Map<String, Object> job : begun) {
            if (JobView.read(job).state() != JobView.State.RUNNING) continue;
            command.getErr()
                    .println("Job " + job.get("id") + " continues if you press Ctrl-C; 'larchmq job cancel "
                            + job.get("id") + shard(" --shard ", job) + "' cancels it");
        }
        tellUndo(outcome); // before the wait, which an operator who notices the mistake interrupts
        List<Map<String, Object>> ended = new ArrayList<>();
        for (Map<String, Object> job : begun) ended.add(follow(job));
        Map<String, Object> result = ended.size() == 1 ? ended.get(0) : Json.of("jobs", ended);
        if (outcome.get("undoId") instanceof String id) result.put("undoId", id);
        if (!output.isForPeople()) output.print(command.getOut(), result);
        List<JobView> jobs = ended.stream().map(JobView::read).toList();
        if (jobs.stream().anyMatch(job -> job.state() != JobView.State.DONE)) return ExitCodes.FAILED;
        return jobs.stream().anyMatch(job -> job.held() + job.failed() > 0) ? ExitCodes.PARTLY : ExitCodes.OK;
    }

    private static String shard(String prefix, Map<String, Object> job) {
        return job.containsKey(ShardFields.SHARD) ? prefix + job.get(ShardFields.SHARD) : "";
    }

    private Map<String, Object> follow(Map<String, Object> begun) throws IOException {
        Map<String, Object> arguments = Json.of("id", begun.get("id"), "wait", 2);
        if (begun.containsKey(ShardFields.SHARD)) arguments.put(ShardFields.SHARD, begun.get(ShardFields.SHARD));
        Map<String, Object> latest = begun;
        JobView job = JobView.read(latest);
        while (job.state() == JobView.State.RUNNING) {
            if (latest != begun)
                command.getErr()
                        .println("%,d of at most %,d messages, %,d per second"
                                        .formatted(job.done(), job.atMost(), job.perSecond())
                                + shard(" on shard ", begun));
            latest = progress(arguments);
            if (!latest.get("started").equals(begun.get("started"))) {
                throw new IOException("the leader has changed, and job " + job.id()
                        + " was interrupted. Remedy: check the queues, and start it again");
            }
            job = JobView.read(latest);
        }
        if (output.isForPeople()) report(job, shard(" on shard ", begun));
        return latest;
    }

    private Map<String, Object> progress(Map<String, Object> job) {
        try {
            return client.call("job show", job);
        } catch (IOException | AdminException e) {
            if (e instanceof AdminException gone && gone.error() == AdminError.NOT_FOUND) throw gone;
            throw CommandException.lostTrack(
                    e, "'larchmq job list' shows whether the job runs, and 'larchmq job cancel' ends it.");
        }
    }

    private void report(JobView job, String where) {
        PrintWriter out = command.getOut();
        out.println(Tables.printable("Job " + job.id() + where + " (" + job.what() + ") " + Json.word(job.state())
                + ": " + Words.count(job.done(), "message")));
        if (job.held() > 0) out.println("Skipped " + Words.count(job.held(), "unacknowledged message"));
        if (!job.problem().isEmpty())
            out.println((job.failed() > 0 ? "Failed for " + Words.count(job.failed(), "message") + ": " : "")
                    + Tables.printable(job.problem()));
    }

    int download(Map<String, Object> arguments, PrintStream to) throws IOException {
        if (!output.isForPeople() || arguments.containsKey("part")) return show("message body", arguments);
        Map<String, Object> shown = client.call("message show", arguments);
        Map<String, Object> next = new HashMap<>(arguments);
        next.put("id", Json.object(shown.get("message")).get("id")); // all parts must be of the same message
        if (Json.object(shown.get("headers")).get("compression") instanceof String algorithm) {
            var stored = new ByteArrayOutputStream();
            copyStoredBody(next, new PrintStream(stored));
            write(CompressedBody.decompress(Compression.named(algorithm), stored.toByteArray()), to);
        } else {
            copyStoredBody(next, to);
        }
        return ExitCodes.OK;
    }

    private void copyStoredBody(Map<String, Object> next, PrintStream to) throws IOException {
        long left = 1;
        for (int part = 0; left > 0; part++) {
            next.put("part", part);
            Map<String, Object> answer = client.call("message body", next);
            byte[] bytes = Base64.getDecoder().decode((String) answer.get("base64"));
            left = (part == 0 ? (Long) answer.get("bodyBytes") : left) - bytes.length;
            write(bytes, to);
        }
    }

    private static void write(byte[] bytes, PrintStream to) throws IOException {
        to.write(bytes);
        if (to.checkError())
            throw new IOException(
                    "the body cannot be written to standard output. Remedy: redirect it to a file with enough space");
    }

    /** The ticket stands after the #, which browsers send to no server and no proxy logs. */
    int openConsole(Optional<String> localUrl) throws IOException {
        String address = localUrl.orElse(client.url()) + "/#/login?ticket="
                + client.call("console", Map.of()).get("token");
        if (output.isForPeople()) command.getOut().println(address);
        else output.print(command.getOut(), Json.of("url", address));
        command.getErr().println("This address logs you in once, within 60 seconds.");
        if (localUrl.isPresent())
            command.getErr().println("If the admin port is published at another address, use that before the #.");
        boolean isMac = System.getProperty("os.name").startsWith("Mac");
        boolean hasScreen = isMac || System.getenv("DISPLAY") != null || System.getenv("WAYLAND_DISPLAY") != null;
        if (System.console() == null || !hasScreen) return ExitCodes.OK;
        try {
            new ProcessBuilder(RedirectPage.ofThisUser().command(isMac ? "open" : "xdg-open", address))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            command.getErr().println("No browser could be started; open it yourself.");
        }
        return ExitCodes.OK;
    }
}
