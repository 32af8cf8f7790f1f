package org.larchmq.server.cli;

import java.util.Optional;
import java.util.concurrent.Callable;
import org.larchmq.broker.BrokerStartException;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.cluster.member.ClusterSettings;
import org.larchmq.server.config.Configuration;
import org.larchmq.server.process.Administration;
import org.larchmq.server.process.BrokerProcess;
import org.larchmq.server.security.InitialUser;
import org.larchmq.server.security.LocalSecret;
import org.larchmq.server.security.Security;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
        name = "start",
        description = {
            "Run a broker in the foreground until SIGTERM or Ctrl-C.",
            "Prints 'LarchMQ ready on tcp://HOST:PORT' when clients can connect. JVM options come from the"
                    + " environment variable LARCHMQ_JAVA_OPTS."
        },
        mixinStandardHelpOptions = true)
final class StartCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private DataOption data;

    @Mixin
    private SettingOptions settings;

    @Mixin
    private ClusterOptions cluster;

    @Override
    public Integer call() {
        Configuration configuration = settings.load(cluster.settings());
        Optional<ClusterSettings> member = cluster.of(configuration);
        data.usable();
        try {
            InitialUser.create(configuration.usersFile(data.directory()), System.getenv());
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCodes.USAGE, e.getMessage(), e);
        }
        LocalSecret secret = LocalSecret.random();
        try (Security authenticator =
                new Security(configuration.security(data.directory()), secret, member.isPresent())) {
            BrokerSettings broker = configuration.brokerSettings(data.directory(), authenticator);
            StartReport.log(configuration, broker, configuration.usersFile(data.directory()));
            var administration =
                    new Administration(broker, configuration, () -> settings.load(cluster.settings()), secret.text());
            return new BrokerProcess(
                            broker,
                            member,
                            configuration.protocolPorts(),
                            administration,
                            spec.commandLine().getOut())
                    .run();
        } catch (BrokerStartException e) {
            throw new CommandException(ExitCodes.FAILED, e.getMessage(), e);
        }
    }
}
