package org.larchmq.server.cli;

import jakarta.jms.JMSException;
import java.net.ConnectException;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import javax.naming.NamingException;
import org.jspecify.annotations.NullMarked;
import org.larchmq.wire.BrokerAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The deprecated {@code status --port}, which names the messaging port. It checks that the broker accepts the login.
 * Statistics require an administrative role and are served on the admin port only.
 */
@NullMarked
@Command(
        name = "status",
        description = "Deprecated: check that a broker accepts a login on its messaging port.",
        mixinStandardHelpOptions = true)
final class PortStatusCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--host", paramLabel = "HOST", description = "The broker's host. Default: ${DEFAULT-VALUE}.")
    private String host = "127.0.0.1";

    @Option(names = "--port", paramLabel = "N", required = true, description = "The broker's messaging port.")
    private String port = "";

    @Option(names = "--user", paramLabel = "NAME", description = "User name; the password comes from LARCHMQ_PASSWORD.")
    private String user = "";

    static boolean isSelectedBy(String... arguments) {
        return Stream.of(arguments).anyMatch(argument -> argument.equals("--port") || argument.startsWith("--port="));
    }

    @Override
    public Integer call() throws NamingException, JMSException {
        DeprecatedSyntax.printWarning(
                spec, "status --port is deprecated and shows no statistics; use --data or --context");
        String url = "tcp://" + new BrokerAddress(host, Numbers.port("--port", port));
        String password = user.isEmpty() ? "" : System.getenv().getOrDefault("LARCHMQ_PASSWORD", "");
        try {
            ClientCommands.connectionFactory(url)
                    .createConnection(user, password)
                    .close();
        } catch (JMSException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof ConnectException)
                    throw new CommandException(ExitCodes.NOT_RUNNING, "no broker is listening on " + url, e);
            }
            throw e;
        }
        spec.commandLine().getOut().println("listening: " + url);
        return ExitCodes.OK;
    }
}
