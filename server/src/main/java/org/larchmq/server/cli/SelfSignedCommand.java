package org.larchmq.server.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.larchmq.server.security.PrivateFile;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "self-signed",
        description = {
            "Generate a self-signed TLS certificate for testing.",
            "Clients need a copy of the certificate to trust it. Never share the private key."
        },
        mixinStandardHelpOptions = true)
final class SelfSignedCommand implements Callable<Integer> {
    private static final int DAYS = 365;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIRECTORY", description = "Where to write certificate.pem and key.pem.")
    private Path directory;

    @Option(
            names = "--name",
            paramLabel = "HOST",
            split = ",",
            description = "Names and addresses by which clients connect. Default: localhost,127.0.0.1")
    private List<String> names = List.of("localhost", "127.0.0.1");

    @Override
    public Integer call() throws IOException {
        TlsFiles made = SelfSigned.write(directory.toAbsolutePath().normalize(), names, DAYS);
        PrivateFile.share(made.key());
        PrintWriter out = spec.commandLine().getOut();
        out.println("Generated a certificate for " + String.join(", ", names) + ", valid for " + DAYS + " days");
        out.println("Broker:  larchmq start --data DIR --set tls.certificate=" + made.certificate() + " --set tls.key="
                + made.key());
        String host = names.stream()
                .filter(name -> !name.startsWith("*"))
                .findFirst()
                .orElse(names.get(0).replace("*", "HOST"));
        out.println("Clients: tls://" + host + "?trust=" + made.certificate());
        if ("root".equals(System.getProperty("user.name")))
            out.println("The key belongs to root. For a broker that runs as another user: chown USER " + made.key());
        return ExitCodes.OK;
    }
}
