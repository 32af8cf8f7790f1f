package org.larchmq.server.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.rocketmq.remoting.RemotingClient;
import org.larchmq.server.transfer.rocketmq.RocketMqImport;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.TlsException;
import org.larchmq.tls.TlsFiles;
import picocli.CommandLine.Option;

/** The options of {@code larchmq import --from-rocketmq}. Credentials come only from the environment. */
@NullMarked
final class RocketMqImportOptions {
    private static final String ACCESS_KEY = "LARCHMQ_ROCKETMQ_ACCESS_KEY", SECRET_KEY = "LARCHMQ_ROCKETMQ_SECRET_KEY";

    @Option(
            names = "--from-rocketmq",
            paramLabel = "HOST:PORT",
            description = "Instead of a file, copy topics, messages and offsets from this RocketMQ name server. Run it"
                    + " again to resume. Credentials come from " + ACCESS_KEY + " and " + SECRET_KEY + ".")
    private @Nullable String nameServer;

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            split = ",",
            description = "Copy only these RocketMQ topics; * stands for any text.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--exclude", paramLabel = "NAME", split = ",", description = "Leave out these RocketMQ topics.")
    private List<String> excluded = new ArrayList<>();

    @Option(names = "--follow", description = "Keep copying until RocketMQ has no consumers and nothing left to copy.")
    private boolean follows;

    @Option(names = "--skip-invalid", description = "Name and skip the RocketMQ messages that cannot be stored.")
    private boolean skipsInvalid;

    @Option(
            names = "--rocketmq-trust",
            paramLabel = "FILE",
            description = "Connect to RocketMQ with TLS, trusting these certificates.")
    private @Nullable Path trust;

    /** Empty when a file is imported. */
    Optional<String> nameServer() {
        if (nameServer == null
                && (follows || skipsInvalid || trust != null || !topics.isEmpty() || !excluded.isEmpty()))
            throw usage("--topic, --exclude, --follow, --skip-invalid and --rocketmq-trust need --from-rocketmq");
        if (nameServer != null && !RemotingClient.isAddress(nameServer))
            throw usage("--from-rocketmq must be the HOST:PORT of one name server, such as localhost:9876");
        return Optional.ofNullable(nameServer);
    }

    boolean follows() {
        return follows;
    }

    RocketMqImport.Options forPass(boolean isDryRun) {
        if (isDryRun && follows) throw usage("--follow would never end with --dry-run. Remedy: give one of them");
        return new RocketMqImport.Options(topics, excluded, isDryRun, skipsInvalid);
    }

    RemotingClient.Security security() {
        String accessKey = System.getenv().getOrDefault(ACCESS_KEY, "");
        String secretKey = System.getenv().getOrDefault(SECRET_KEY, "");
        if (accessKey.isEmpty() != secretKey.isEmpty())
            throw usage("set both " + ACCESS_KEY + " and " + SECRET_KEY + ", or neither");
        try {
            SSLContext tls = trust == null
                    ? null
                    : new CurrentTls(TlsFiles.of(null, null, trust)).read().context();
            return new RemotingClient.Security(accessKey, secretKey, tls);
        } catch (TlsException e) {
            throw usage("--rocketmq-trust: " + e.getMessage());
        }
    }

    static String credentialsRemedy() {
        return "if RocketMQ has ACL, set " + ACCESS_KEY + " and " + SECRET_KEY + " to an administrator's keys";
    }

    private static CommandException usage(String text) {
        return new CommandException(ExitCodes.USAGE, text);
    }
}
