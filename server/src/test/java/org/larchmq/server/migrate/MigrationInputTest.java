package org.larchmq.server.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.server.bridge.BridgeConfig;
import org.larchmq.server.config.ConfigException;

class MigrationInputTest {
    private static final String INCLUDE =
            "<core xmlns:x='http://www.w3.org/2001/XInclude'><x:include %s><x:fallback/></x:include></core>";
    private static final String QUEUE = "<core><addresses><address name='%s'><anycast/></address></addresses></core>";

    @TempDir
    Path directory;

    @Test
    void reportsEveryElementAndAttributeAtItsOwnLine() throws IOException {
        String report = Migrated.ofText(directory, """
                <core><!--> <fake a="1"> -->
                  <name><![CDATA[<fake>]]></name><?fake <fake ?>
                  <novel
                     first="a > b
                       second='c'"
                     second = '2'><inner/>
                  </novel>
                  <security-enabled>false</security-enabled>
                </core>
                """.replace("\n", "\r\n")).read("report.txt");

        assertThat(report.substring(report.indexOf("All items"))
                        .lines()
                        .skip(2)
                        .map(line -> line.replaceAll(" +", " ").replaceFirst(": [A-Z].*", "")))
                .containsExactly(
                        "translated broker.xml:1 core",
                        "unnecessary broker.xml:2 name",
                        "unsupported broker.xml:3 novel",
                        "unsupported broker.xml:4 @first",
                        "unsupported broker.xml:6 @second",
                        "unsupported broker.xml:6 inner",
                        "translated broker.xml:8 security-enabled");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "ISO-8859-1", "windows-1252"})
    void readsTheDeclaredEncoding(String encoding) throws IOException {
        Path file = Files.writeString(
                directory.resolve("broker.xml"),
                "<?xml version='1.0' encoding='" + encoding + "'?>" + QUEUE.formatted("zürich"),
                Charset.forName(encoding));

        assertThat(Migrated.of(file, directory.resolve("out")).read("destinations.sh"))
                .contains("'queue://zürich'");
    }

    static Stream<List<String>> refusedInput() {
        return Stream.of(
                List.of("", "broker.xml:1: not well-formed"),
                List.of("<core><security-setting match='#'><permission/></sec", "\"</security-setting>\""),
                List.of("<core>\n<addresses>\n<address/><addr", "<addresses> of line 2"),
                List.of("<core><a/><url>x<secret><b/></url></core>", "<core> of line 1"),
                List.of("<core><password><secret><b/></password></core>", "not well-formed"),
                List.of("<core><value><secret>y</value></core>", "not well-formed"),
                List.of("<core><password><secret a='b'>", "not well-formed"),
                List.of("<core><password>x<secret y</password></core>", "not well-formed"),
                List.of("<project/>", "is not a broker's configuration"),
                List.of("<beans/>", "has 0 broker elements"),
                List.of("<core>\n<a password='x&secret'/></core>", "broker.xml:2: not well-formed"),
                List.of(
                        "<!DOCTYPE core [<!ENTITY e SYSTEM 'broker.xml'>]><core>&e;</core>",
                        "a DOCTYPE is not accepted"),
                List.of(INCLUDE.formatted("href='broker.xml'"), "no file includes itself"),
                List.of(INCLUDE.formatted("href='absent.xml'"), "does not name an existing local file"),
                List.of(INCLUDE.formatted("href='.'"), "does not name an existing local file"),
                List.of(INCLUDE.formatted("href='broker.xml' parse='text'"), "uses parse"),
                List.of("<a>".repeat(10_000), "32 levels"),
                List.of("<core>" + "<a/>".repeat(100_000), "100000 elements"),
                List.of(" ".repeat(9 << 20), "8MiB"),
                List.of(QUEUE.formatted("${stage}"), "--define stage=VALUE"),
                List.of("<core><security-enabled>maybe</security-enabled></core>", "must be true or false"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("refusedInput")
    void refusesBadInputAndWritesNothing(List<String> textAndError) throws IOException {
        Path file = Files.writeString(directory.resolve("broker.xml"), textAndError.get(0));

        assertThatThrownBy(() -> Migrated.of(file, directory.resolve("out")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(textAndError.get(1))
                .hasMessageNotContaining("secret");
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void opensNoRemoteLocation() throws IOException {
        try (var server = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0))) {
            server.configureBlocking(false);
            String url = "http://127.0.0.1:" + server.socket().getLocalPort() + "/a.xml";

            assertThatThrownBy(() -> Migrated.ofText(directory, INCLUDE.formatted("href='" + url + "'")))
                    .hasMessageContaining("remote files are not read");
            assertThatThrownBy(() -> Migrated.ofText(directory, "<!DOCTYPE core SYSTEM '" + url + "'><core/>"))
                    .hasMessageContaining("DOCTYPE");
            assertThat(Migrated.ofText(directory, "<beans><import resource='" + url + "'/><broker/></beans>")
                            .problems())
                    .singleElement()
                    .asString()
                    .contains("was not read");
            assertThat(server.accept()).isNull();
        }
    }

    @Test
    void placeholdersNestButDoNotLoop() throws IOException {
        Path file = Files.writeString(directory.resolve("broker.xml"), QUEUE.formatted("${a:unused}.${b:${c:orders}}"));

        assertThatThrownBy(() -> Migration.run(file, Map.of("a", "${a}${a}"), directory))
                .hasMessageContaining("refers to itself");
        Migration.run(file, Map.of("a", "test"), directory);
        assertThat(directory.resolve("destinations.sh")).content().contains("queue://test.orders");
    }

    @Test
    void readsAnEmptyPlaceholderValueFromADirectoryWithSpaces() throws IOException {
        Path copy = Files.createDirectory(directory.resolve("conf (copy 2)"));
        Files.writeString(copy.resolve("stage.properties"), "prefix=");
        Migrated migrated = Migrated.ofText(copy, """
                <beans><property-placeholder location='file:${activemq.conf}/stage.properties'/>
                <broker><destinations><queue name='${prefix:test.}orders'/></destinations></broker></beans>
                """);

        assertThat(migrated.read("destinations.sh")).contains("queue://orders");
    }

    @Test
    void reportsUnknownMembersButNotStrayPasswords() throws IOException {
        Migrated.writeLogins(directory, "", "shop");
        Files.writeString(directory.resolve("user"), "Shop=\nsecret");

        assertThat(Migrated.ofText(directory, "<core/>").read("report.txt"))
                .contains("'shop' is not in", "user:2")
                .doesNotContain("secret");
    }

    @Test
    void replacesNoFile() throws IOException {
        Path file = Files.writeString(directory.resolve("broker.xml"), "<core/>");
        Path edited = Files.writeString(directory.resolve("bridge.yaml"), "edited");

        assertThatThrownBy(() -> Migrated.of(file, directory)).hasMessageContaining("bridge.yaml exists");
        assertThat(edited).hasContent("edited");
        assertThat(directory.resolve("larchmq.yaml")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "~", "007", "a: [b]", "- \"a\" \\n", "!tag {a}", "a\u2028b", "$HOME", "%s", "😀"})
    void namesStayText(String name) throws IOException {
        Migrated migrated = Migrated.ofText(directory, """
                <core><addresses><address name='NAME'><anycast/></address></addresses><address-settings>
                <address-setting match='NAME'><expiry-address>NAME0</expiry-address></address-setting></address-settings></core>
                """.replace("NAME", name));

        assertThat(migrated.queueSetting(name, Policy.EXPIRY_QUEUE)).isEqualTo(name + "0");
        assertThat(BridgeConfig.read(migrated.directory().resolve("bridge.yaml"))
                        .routes()
                        .get(0)
                        .address()
                        .name())
                .isEqualTo(name);
    }

    @Test
    void writesNoMoreRoutesThanABridgeAccepts() throws IOException {
        String names = IntStream.range(0, 1_001).mapToObj(i -> "q" + i).collect(Collectors.joining(","));

        assertThat(Migrated.ofText(
                                directory,
                                "<broker><destinations><queue name='" + names + "'/></destinations></broker>")
                        .read("bridge.yaml"))
                .contains("# - in: \"queue://q1000\"");
    }
}
