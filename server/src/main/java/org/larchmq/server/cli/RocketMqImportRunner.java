package org.larchmq.server.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.remoting.RemotingClient;
import org.larchmq.protocol.rocketmq.source.SourceCluster;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Words;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.transfer.rocketmq.ImportReport;
import org.larchmq.server.transfer.rocketmq.RocketMqImport;

/** Runs the passes of {@code larchmq import --from-rocketmq}, and prints their progress and the final comparison. */
@NullMarked
final class RocketMqImportRunner implements RocketMqImport.Listener {
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long STATUS_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long PAUSE_MILLIS = 1_000;

    private final String nameServer;
    private final boolean follows;
    private final RocketMqImport.Options options;
    private final RemotingClient.Security security;
    private final PrintWriter err;
    private List<String> earlierNotices = List.of();
    private long nextProgressNanos = System.nanoTime() + PROGRESS_NANOS;
    private long nextStatusNanos = System.nanoTime();
    private long expected;
    private long copied;

    RocketMqImportRunner(String nameServer, RocketMqImportOptions given, boolean isDryRun, PrintWriter err) {
        this.nameServer = nameServer;
        this.follows = given.follows();
        this.options = given.forPass(isDryRun);
        this.security = given.security();
        this.err = err;
    }

    /** Returns the exit code. */
    int run(AdminClient client, Output output, PrintWriter out) throws IOException, InterruptedException {
        ImportReport report = pass(client);
        // a pass that finds nothing new confirms that the one before did not just fall between two messages
        for (boolean isSettled = !follows; !isSettled && report.failures().isEmpty(); ) {
            printStatus(report);
            Thread.sleep(PAUSE_MILLIS);
            boolean wasComplete = report.isComplete();
            long before = copied;
            report = pass(client);
            isSettled = wasComplete && report.isComplete() && copied == before;
        }
        print(report, output, out);
        if (!report.failures().isEmpty()) return ExitCodes.FAILED;
        return report.isComplete() || options.isDryRun() ? ExitCodes.OK : ExitCodes.PARTLY;
    }

    private ImportReport pass(AdminClient client) throws IOException {
        expected = copied;
        try (SourceCluster source = SourceCluster.discover(nameServer, security)) {
            ImportReport report = new RocketMqImport(source, client, options, this).run();
            earlierNotices = report.notices();
            return report;
        } catch (RemotingClient.RefusedException e) {
            throw new IOException(e.getMessage() + ". Remedy: " + RocketMqImportOptions.credentialsRemedy(), e);
        } catch (ProtocolException e) {
            throw new IOException("a response of RocketMQ is invalid: " + e.getMessage(), e);
        } catch (IOException | AdminException e) {
            if (copied > 0) say("Stopped after " + Words.count(copied, "message") + ". The same command resumes.");
            throw e;
        }
    }

    @Override
    public void expect(long messages) {
        expected += messages;
    }

    @Override
    public void copied(int messages) {
        copied += messages;
        if (messages == 0 || System.nanoTime() - nextProgressNanos < 0) return;
        nextProgressNanos = System.nanoTime() + PROGRESS_NANOS;
        say(copied * 100 / Math.max(copied, expected) + " %, " + copied + " of " + expected + " messages copied");
    }

    @Override
    public void notice(String text) {
        if (!earlierNotices.contains(text)) say(text);
    }

    private void printStatus(ImportReport report) {
        if (report.waiting().isEmpty() || System.nanoTime() - nextStatusNanos < 0) return;
        nextStatusNanos = System.nanoTime() + STATUS_NANOS;
        report.waiting().forEach(what -> say("Waiting for " + what));
    }

    private void say(String text) {
        err.println(Tables.printable(text));
        err.flush();
    }

    private void print(ImportReport report, Output output, PrintWriter out) {
        Map<String, Object> result = Json.of("summary", summary(report), "complete", report.isComplete());
        result.put("count", options.isDryRun() ? report.missing() : copied);
        result.putAll(Json.tree(report));
        if (output.isForPeople()) {
            if (!report.topics().isEmpty()) out.println(Tables.of(Json.of("items", result.get("topics"))));
            if (!report.groups().isEmpty()) out.println(Tables.of(Json.of("items", result.get("groups"))));
            report.waiting().forEach(what -> out.println(Tables.printable("Waiting for " + what)));
            out.flush();
        }
        report.failures().forEach(failure -> say("Cannot copy " + failure));
        output.printDone(out, result);
    }

    private String summary(ImportReport report) {
        String done = options.isDryRun()
                ? "Would import " + Words.count(report.missing(), "message")
                : "Imported " + Words.count(copied, "message");
        done += " from " + String.join(", ", report.brokers());
        if (!report.failures().isEmpty())
            return done + ", but " + Words.count(report.failures().size(), "topic") + " cannot be copied";
        if (options.isDryRun()) return done;
        return done + (report.isComplete() ? "; the copy is complete" : "; RocketMQ has more, so run this again");
    }
}
