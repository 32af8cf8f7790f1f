package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.ConnectionFactory;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.naming.InitialContext;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

/** Runs the examples of docs/develop/tokens.md against a broker, with the test's addresses and files. */
@Tag("slow")
@Timeout(300)
class TokenExamplesTest extends ExternalLoginFixture {
    @TempDir
    static Path certificates;

    private static TlsFiles tls;
    private AdministeredBroker broker;
    private String url;
    private Path token;

    @BeforeAll
    static void createCertificate() throws IOException {
        tls = SelfSigned.write(certificates, List.of("localhost", "127.0.0.1"), 2);
    }

    @BeforeEach
    void startBroker() throws Exception {
        broker = keep(new AdministeredBroker(
                        scratch.resolve("data"),
                        settings(
                                "amqp.port=0",
                                "security.anonymous=false",
                                "tls.certificate=" + tls.certificate(),
                                "tls.key=" + tls.key())))
                .start();
        for (String command : List.of(
                "role add orders",
                "permission grant orders all orders.#",
                "role bind orders oidc:staff",
                "role bind orders " + STAFF))
            assertThat(broker.larchmq(command.split(" ")).err()).isEmpty();
        url = "tls://localhost:" + broker.tlsPort() + "?connectTimeout=1min&trust=" + tls.certificate();
        token = Files.writeString(scratch.resolve("token"), provider.token("shop", "staff"));
        Files.writeString(scratch.resolve("shop.secret"), provider.addClient("shop", Duration.ofHours(1), "staff"));
    }

    private List<String> examples(String language) throws IOException {
        String page = Files.readString(Path.of("../docs/develop/tokens.md"))
                .replace("tls://mq.example.com", url)
                .replace("amqps://mq.example.com", "amqp://127.0.0.1:" + broker.protocolPort("amqp.port"))
                .replace(
                        "https://login.example.com/realms/shop/protocol/openid-connect/token", provider.tokenEndpoint())
                .replace("/run/secrets", scratch.toString());
        assertThat(page).doesNotContain("example.com");
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    @Test
    void commandPrintsWhatThePageShows() throws Exception {
        String[] commandAndOutput = examples("console").get(0).split("\n", 2);
        // The test's URL has options already.
        String arguments = commandAndOutput[0].replace("$ larchmq ", "").replace("?tokenFile", "&tokenFile");
        AdministeredBroker.Ran ran =
                AdministeredBroker.run(arguments.replace("'", "").split(" "));
        assertThat(ran.exitCode()).as(ran.err()).isZero();
        assertThat(ran.out() + ran.err()).isEqualTo(commandAndOutput[1]);
    }

    @Test
    void javaQpidJndiAndLdapExamplesLogIn() throws Exception {
        Supplier<String> tokens = () -> provider.token("shop", "staff");
        List<ConnectionFactory> factories = compile(examples("java"), tokens);
        Properties jndi = new Properties();
        jndi.load(new StringReader(examples("properties").get(1)));
        factories.add((ConnectionFactory) new InitialContext(jndi).lookup("ConnectionFactory"));
        factories.add(new LarchConnectionFactory(url + "&user=ANN&password=" + PASSWORD));
        assertThat(factories).hasSize(6);
        for (ConnectionFactory factory : factories) ApplicationLoginTest.exchange(keep(factory.createContext()));
    }

    private List<ConnectionFactory> compile(List<String> blocks, Supplier<String> tokens) throws Exception {
        Path source = Files.writeString(
                scratch.resolve("Examples.java"), """
                import org.apache.qpid.jms.*;
                import org.larchmq.jms.*;
                public record Examples(java.util.function.Supplier<String> tokens) {
                    String currentToken() { return tokens.get(); }
                    public void addTo(java.util.List<Object> all) { { %s all.add(factory); } }
                }
                """.formatted(String.join("all.add(factory); } {", blocks)));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .isZero();
        Class<?> type = keep(new URLClassLoader(
                        new URL[] {scratch.toUri().toURL()}, getClass().getClassLoader()))
                .loadClass("Examples");
        List<ConnectionFactory> factories = new ArrayList<>();
        type.getMethod("addTo", List.class)
                .invoke(type.getConstructor(Supplier.class).newInstance(tokens), factories);
        return factories;
    }

    @Test
    void starterLogsInWithPropertiesASupplierBeanAndAnLdapPassword() throws Exception {
        String address = "larchmq.broker-url=" + url + "\n";
        run(
                "spring-boot-starter",
                "org.larchmq.spring.LoginProgram",
                examples("properties").get(0),
                address + "larchmq.token.file=" + token,
                address + "supplied-token=" + Files.readString(token),
                address + "larchmq.user=ann\nlarchmq.password=" + PASSWORD);
    }

    @Test
    void adapterSendsActivatesAndRecoversWithATokenAndAnLdapPassword() throws Exception {
        run("ra-adapter", "org.larchmq.ra.LoginProgram", url, "ann", PASSWORD, url + "&tokenFile=" + token);
    }

    /** Uses another process, so that neither Spring nor a transaction manager is on this module's class path. */
    private void run(String module, String program, String... arguments) throws Exception {
        Path target = Path.of("..", module, "target").toAbsolutePath();
        String classPath = String.join(
                File.pathSeparator,
                target + "/test-classes",
                target + "/classes",
                Files.readString(target.resolve("test-cp.txt")).strip());
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath,
                program));
        command.addAll(List.of(arguments));
        Path output = scratch.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(scratch.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        keep(process::destroyForcibly);
        assertThat(process.waitFor()).as(Files.readString(output)).isZero();
        assertThat(Files.readString(output)).doesNotContain(PASSWORD, "eyJ");
    }
}
