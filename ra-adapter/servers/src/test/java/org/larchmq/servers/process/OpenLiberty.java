package org.larchmq.servers.process;

import java.nio.file.Path;

/** Open Liberty with a user directory of its own. */
final class OpenLiberty extends ApplicationServer {

    private final Path server = directory.resolve("servers/it");

    OpenLiberty(Path home, Path directory, int brokerPort) {
        super(home, directory, brokerPort);
    }

    @Override
    void setUp(Setting setting) {
        String configuration = recipe("openliberty.xml").replace("9080", Integer.toString(httpPort()));
        write(
                server.resolve("server.xml"),
                configuration.replace("</server>", withBroker(setting.configuration()) + "</server>"));
        write(server.resolve("jvm.options"), "-Xmx512m\n" + String.join("\n", setting.javaOptions()));
        copy(ADAPTER, server.resolve("larchmq.rar"));
        copyH2(server.resolve("h2.jar"));
    }

    @Override
    ProcessBuilder program() {
        ProcessBuilder program = new ProcessBuilder(home.resolve("bin/server").toString(), "run", "it");
        program.environment().put("WLP_USER_DIR", directory.toString());
        return program;
    }

    @Override
    String ready() {
        return "CWWKF0011I";
    }

    @Override
    public boolean hasMissedTheBroker() {
        return ChildProcess.text(server.resolve("logs/messages.log"))
                .lines()
                .anyMatch(line -> line.contains("no connection to the broker") && !line.contains(" org.larchmq."));
    }

    @Override
    public int httpPort() {
        return firstPort + 80;
    }

    @Override
    Path applications() {
        return server.resolve("dropins");
    }

    private static String nameOf(String file) {
        return file.substring(0, file.lastIndexOf('.'));
    }

    @Override
    boolean isDeployed(String file) {
        if (news().contains("CWWKZ0002E"))
            throw new AssertionError("Open Liberty has refused " + file + ":\n" + news());
        return news().contains("CWWKZ0001I: Application " + nameOf(file) + " started");
    }

    @Override
    boolean isGone(String file) {
        return news().contains("CWWKZ0009I: The application " + nameOf(file) + " has stopped");
    }
}
