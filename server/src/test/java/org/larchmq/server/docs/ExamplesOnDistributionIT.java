package org.larchmq.server.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.server.LarchProcess;

/**
 * Follows a page of the unpacked archive as a reader would: saves its {@code java} blocks and runs each line of its
 * {@code sh} blocks. A line {@code # prints: TEXT} checks the output of the command before it. Only the port differs
 * from what is printed.
 */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the examples are for a POSIX shell")
class ExamplesOnDistributionIT {
    private static final String PRINTS = "# prints: ";
    private static final Pattern CLASS_NAME = Pattern.compile("\\bclass (\\w+)");

    @TempDir
    private Path directory;

    private final List<LarchProcess> brokers = new ArrayList<>();
    private Path home;
    private int port;
    private String output = "";

    @BeforeEach
    void unpack() throws Exception {
        home = Archive.unpackInto(directory);
    }

    @AfterEach
    void stopBrokers() throws InterruptedException {
        for (LarchProcess broker : brokers) broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "docs/getting-started.md"})
    void commandsAndProgramsWorkAsPrinted(String name) throws Exception {
        List<Page.Block> blocks = Page.read(home.resolve(name)).blocks();
        assertThat(blocks).extracting(Page.Block::language).containsOnly("sh", "java");
        for (Page.Block block : blocks) {
            if (block.language().equals("java")) save(withPort(block.code()));
            else for (String line : block.code().lines().toList()) follow(withPort(line));
        }
    }

    @Test
    void theReadmesProgramRunsInTheManualsModule() throws Exception {
        Matcher module = Pattern.compile("(?s)module shop \\{.*?}")
                .matcher(Files.readString(home.resolve("docs/develop/java-client.md")));
        assertThat(module.find()).isTrue();
        Files.writeString(home.resolve("module-info.java"), module.group());
        startBroker("bin/larchmq start --data data");
        for (Page.Block block : Page.read(home.resolve("README.md")).blocks()) {
            if (block.language().equals("java")) save("package shop; " + withPort(block.code()));
        }
        run("javac -p client -d classes module-info.java Hello.java");
        run("java -p client:classes -m shop/shop.Hello");
        assertThat(output).contains("Hello, larch");
    }

    @Test
    void theLauncherOfACheckoutRunsTheBuiltDistribution() throws Exception {
        run("'" + Checkout.ROOT.resolve("larchmq") + "' --version");
        assertThat(output).contains("LarchMQ " + Archive.VERSION);
    }

    private String withPort(String text) {
        return text.replace(":5680", ":" + port);
    }

    private void save(String program) throws IOException {
        Matcher name = CLASS_NAME.matcher(program);
        assertThat(name.find()).as("a complete program: %s", program).isTrue();
        Files.writeString(home.resolve(name.group(1) + ".java"), program);
    }

    private void follow(String line) throws Exception {
        if (line.startsWith(PRINTS)) assertThat(output).contains(line.substring(PRINTS.length()));
        else if (line.startsWith("bin/larchmq start")) startBroker(line);
        else run(line);
    }

    private void startBroker(String line) throws Exception {
        ProcessBuilder builder = shell(line);
        builder.environment().put("LARCHMQ_SET_NETWORK_PORT", "0");
        LarchProcess broker = LarchProcess.start(home, builder);
        brokers.add(broker);
        output = broker.nextLine();
        assertThat(output).as(broker.errors()).startsWith("LarchMQ ready");
        port = Integer.parseInt(output.substring(output.lastIndexOf(':') + 1));
    }

    private void run(String line) throws Exception {
        Path log = home.resolve("output.txt");
        Process process = shell(line)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).as("%s ends", line).isTrue();
            output = Files.readString(log);
            assertThat(process.exitValue()).as("%s%n%s", line, output).isZero();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private ProcessBuilder shell(String line) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + line).directory(home.toFile());
        Map<String, String> environment = builder.environment();
        environment.put("LARCHMQ_BUILD", "never");
        environment.put("LARCHMQ_CONTEXTS", home.resolve("contexts.json").toString());
        environment.put(
                "PATH", Path.of(System.getProperty("java.home"), "bin") + File.pathSeparator + environment.get("PATH"));
        return builder;
    }
}
