package org.larchmq.bench.rig;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.larchmq.bench.support.Jndi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Kills the broker while a move, a copy, a redrive and a purge run, and compares what each job says with what the queues hold. */
@Command(
        name = "job-kill",
        description =
                "Kill the broker during move, copy, redrive and purge; verify the messages and the reported progress.")
final class JobKill extends Rig {
    /** @param to empty for a purge */
    private record Job(String operation, String from, String to) {}

    private static final Job COPY = new Job("message/copy", "originals", "copies");
    private static final Job REDRIVE = new Job("message/redrive", "DLQ", "failing");
    private static final List<Job> JOBS = List.of(
            REDRIVE, COPY, new Job("message/move", "here", "there"), new Job("destination/purge", "unwanted", ""));

    @Option(names = "--kills", defaultValue = "20", description = "interruptions of each kind of job")
    private int kills;

    @Option(names = "--messages", defaultValue = "5000", description = "for each job")
    private int messages;

    private final Map<String, Integer> interruptions = new TreeMap<>();
    private AdminApi api;
    private int withinAStep;

    @Override
    void run() throws Exception {
        BrokerProcess.Spec brokerSpec = broker(work.resolve("data"));
        var factory = Jndi.connectionFactory(jndiFactory, brokerSpec.url(), "ConnectionFactory");
        api = new AdminApi(brokerSpec.data());
        JOBS.forEach(job -> interruptions.put(job.operation, 0));
        BrokerProcess broker = startBroker(brokerSpec);
        for (int cycle = 1; Collections.min(interruptions.values()) < kills && !hasFailed(); cycle++) {
            if (cycle > 3 * kills) throw new RigException("the jobs end before the kill; raise --messages");
            try (Numbered client = new Numbered(factory)) {
                for (Job job : JOBS) fill(client, job);
            }
            List<Long> ids = new ArrayList<>();
            for (Job job : JOBS) ids.add(start(job));
            Thread.sleep(random.nextInt(500));
            broker.kill();
            broker = startBroker(brokerSpec);
            try (Numbered client = new Numbered(factory)) {
                for (int i = 0; i < JOBS.size(); i++) verify(client, JOBS.get(i), api.get("job/show?id=" + ids.get(i)));
            }
            progress(Collections.min(interruptions.values()), kills);
        }
        say("interrupted: %s; %d times within a step", interruptions, withinAStep);
        checkAndStop(broker);
    }

    private void fill(Numbered client, Job job) throws IOException, InterruptedException {
        if (!job.to.isEmpty()) api.post("destination/create", Map.of("destination", job.to));
        client.fill(n -> job == REDRIVE ? job.to : job.from, messages);
        if (job == REDRIVE) client.giveUp(job.to, messages);
    }

    private long start(Job job) throws IOException, InterruptedException {
        Map<String, Object> arguments = new HashMap<>(Map.of("queue", job.from, "rate", messages / 2));
        if (job != REDRIVE && !job.to.isEmpty()) arguments.put("target", job.to);
        return AdminApi.number(api.post(job.operation, arguments), "id");
    }

    private void verify(Numbered client, Job job, String record) throws Exception {
        List<Integer> stayed = drain(client, job.from);
        List<Integer> arrived = job.to.isEmpty() ? numbers(0, messages - stayed.size()) : drain(client, job.to);
        int changed = arrived.size();
        if (!arrived.equals(numbers(0, changed)) || !stayed.equals(numbers(job == COPY ? 0 : changed, messages))) {
            failed(
                    "%s: messages are lost, doubled or out of order; %d arrived and %d stayed",
                    job.operation, changed, stayed.size());
        }
        long done = AdminApi.number(record, "done");
        long inDoubt = AdminApi.number(record, "inDoubt");
        if (changed < done || changed > done + inDoubt)
            failed("%s changed %d messages, and says %s", job.operation, changed, record);
        if (record.contains("\"interrupted\"")) interruptions.merge(job.operation, 1, Integer::sum);
        if (inDoubt > 0) withinAStep++;
        say("%-17s says %5d done and %3d in doubt; found %5d", job.operation, done, inDoubt, changed);
    }

    private List<Integer> drain(Numbered client, String queue) throws Exception {
        long shown = api.unsettled(queue);
        List<Integer> found = client.drain(queue);
        if (shown != found.size()) failed("%s showed %d messages, and had %d", queue, shown, found.size());
        return found;
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
