package org.larchmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.server.process.RunningBroker;
import org.larchmq.server.security.UsersFile;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class LarchCommandTest {
    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "start                                     | 2 | Missing required option: '--data=DIR'",
                "start --data d --prot 1                   | 2 | --prot",
                "start --dta x                             | 2 | unknown option '--dta'",
                "start --dta=x                             | 2 | did you mean '--data'?",
                "subscription create t s --literal=true --data d | 2 | --literal takes no value",
                "cluster status --data d --data e          | 2 | specify only one of --data, --seed and --context",
                "start --data pom.xml                      | 2 | pom.xml cannot be the data directory",
                "start --data pom.xml/a/b                  | 2 | pom.xml is a file",
                "stop --data d --timeout soon              | 2 | --timeout is 'soon', which is not a whole number",
                "verify --data pom.xml                     | 2 | pom.xml cannot be the data directory",
                "repair --data pom.xml                     | 2 | pom.xml cannot be the data directory",
                "user add bob --data pom.xml               | 2 | pom.xml cannot be the data directory",
                "user list --data pom.xml/deeper           | 2 | is a file. Remedy: choose another directory",
                "transactions list --data pom.xml          | 2 | pom.xml cannot be the data directory",
                "stop --data pom.xml                       | 2 | pom.xml cannot be the data directory: ",
                "status --data pom.xml                     | 2 | pom.xml cannot be the data directory: ",
                "subscription delete a --data no-such      | 3 | no broker is running on no-such",
                "start --data d --port abc                 | 2 | --port: network.port must be a whole number",
                "start --data d --set store.flsh=sync      | 2 | did you mean 'store.flush'?",
                "start --data d --set store.flush          | 2 | must be key=value",
                "start --data d --config no.yaml           | 2 | the configuration file no.yaml does not exist",
                "destination set queue://a ordering --data d | 2 | VALUE",
                "destination set queue://a ordering key --data no-such | 3 | no broker is running on no-such",
                "placement prune -dash --data d            | 2 | give all options first, then '--'",
                "placement prune --data no-such -- -dash   | 3 | no broker is running on no-such",
                "strat                                     | 2 | did you mean 'larchmq start'?",
                "send orders x --url 127.0.0.1:1           | 2 | larchmq: --url: broker URI '127.0.0.1:1'",
                "''                                        | 2 | a command is missing",
                "stop --data no-such-directory             | 3 | no broker is running on no-such-directory",
                "status --data no-such-directory           | 3 | no broker is running on no-such-directory",
                "transactions list --data no-such-directory | 3 | no broker is running on no-such-directory",
                "keys list orders --data no-such-directory | 3 | no broker is running on no-such-directory",
                "verify --data no-such-directory           | 1 | there is no directory no-such-directory",
                "repair --data no-such-directory           | 1 | there is no directory no-such-directory",
                "config --set network.port=70000           | 2 | network.port must be from 0 to 65535",
                "user remove bob --data no-such-directory  | 1 | there is no user 'bob'",
                "user add $x --data no-such-directory      | 2 | are reserved for the broker",
                "user                                      | 2 | one of add, set, remove, list, block, unblock, blocked is missing",
                "quickstart                                | 1 | runs from the distribution"
            })
    void aMistakeGetsOneSentenceAndItsExitCode(String arguments, int exitCode, String sentence) {
        assertThat(execute(arguments.isEmpty() ? new String[0] : arguments.split(" +")))
                .isEqualTo(exitCode);
        assertThat(err.toString()).startsWith("larchmq: ").contains(sentence).doesNotContain("\tat ");
        assertThat(err.toString().lines().count()).isLessThanOrEqualTo(3);
    }

    @Test
    void aNameThatIsFarFromEveryOtherIsNotTakenForOne() {
        assertThat(execute("stop", "--port", "5680")).isEqualTo(ExitCodes.USAGE);
        assertThat(err.toString()).contains("unknown option '--port'").doesNotContain("did you mean");
    }

    @Test
    void debugShowsTheStackTraceToo() {
        assertThat(execute("verify", "--data", "no-such-directory", "--debug")).isEqualTo(ExitCodes.FAILED);
        assertThat(err.toString()).startsWith("larchmq: there is no directory").contains("\tat ");
    }

    @Test
    void helpAndVersionAreAnswers() {
        assertThat(execute("--help")).isZero();
        assertThat(out.toString())
                .contains(
                        "start",
                        "stop",
                        "status",
                        "transactions",
                        "schedule",
                        "keys",
                        "config",
                        "user",
                        "verify",
                        "repair",
                        "quickstart");
        assertThat(execute("--version")).isZero();
        assertThat(out.toString()).contains("LarchMQ ").contains("on Java");
    }

    @ParameterizedTest
    @CsvSource({
        "help, Usage: larchmq [",
        "help start, Usage: larchmq start",
        "help message move, Usage: larchmq message move",
        "version, LarchMQ "
    })
    void helpAndVersionAreAlsoCommands(String arguments, String beginning) {
        assertThat(execute(arguments.split(" "))).as("%s", err).isZero();
        assertThat(out.toString()).startsWith(beginning);
    }

    @Test
    void aHiddenCommandIsNotSuggested() {
        CommandLine commandLine = LarchCommand.commandLine().setErr(new PrintWriter(err, true));
        CommandSpec hidden = CommandSpec.create();
        hidden.usageMessage().hidden(true);
        commandLine.addSubcommand("zzzzz", hidden);

        assertThat(commandLine.execute("zzzzy")).isEqualTo(ExitCodes.USAGE);
        assertThat(err.toString()).contains("there is no command 'zzzzy'").doesNotContain("did you mean");
    }

    @Test
    void configShowsEverySettingWithItsOrigin() throws IOException {
        Path file = Files.writeString(directory.resolve("c.yaml"), "store:\n  flush: async\n");

        assertThat(execute("config", "--config", file.toString(), "--port", "0", "--set", "limits.maxMessage=1MiB"))
                .isZero();

        assertThat(out.toString().lines().map(line -> line.replaceAll(" +", " ")))
                .contains(
                        "network.host 127.0.0.1 default",
                        "network.port 0 --port",
                        "store.flush async " + file + ":2",
                        "limits.maxMessage 1MiB --set");
    }

    @Test
    void configWarnsOfAnUnprotectedAddressThatStartWouldRefuse() {
        assertThat(execute("config", "--host", "0.0.0.0")).isZero();

        assertThat(err.toString()).contains("the broker would not start", "TLS", "security.anonymous: false");
    }

    @Test
    void configRefusesAFlushIntervalThatAClusterWouldRefuse() {
        String async = "--set=store.flush=async";
        String interval = "--set=store.flushInterval=2s";
        assertThat(execute("config", async, interval)).isZero();
        assertThat(execute("config", "--set=cluster.name=shop", interval)).isZero();

        assertThat(execute("config", "--set=cluster.name=shop", async, interval))
                .isEqualTo(ExitCodes.USAGE);
        assertThat(err.toString()).contains("set store.flushInterval to 1s or less");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            network.host=0.0.0.0 network.allowPlaintext=true | set cluster.advertise
            tls.certificate=c.pem tls.key=k.pem              | tls.trust is not set
            admin.port=5682                                  | cluster.port and admin.port are both 5682
            """)
    void configWarnsOfWhatKeepsAClusterMemberFromStarting(String settings, String problem) {
        assertThat(execute(("config --set=cluster.name=shop --set=" + settings.replace(" ", " --set=")).split(" ")))
                .isZero();

        assertThat(err.toString()).contains("the broker would not start", problem);
    }

    @Test
    void configAcceptsARemoteAddressWithPlaintextAllowed() {
        assertThat(execute("config", "--host", "0.0.0.0", "--set", "network.allowPlaintext=true"))
                .isZero();

        assertThat(err.toString()).isEmpty();
    }

    @Test
    void usersAreAddedListedAndRemoved() {
        String data = directory.toString();

        assertThat(withInput("secret\n", "user", "add", "alice", "--data", data))
                .isZero();
        assertThat(withInput("other\n", "user", "add", "alice", "--data", data)).isZero();
        assertThat(out.toString()).contains("Added user 'alice'", "Changed the password of user 'alice'");
        assertThat(withInput("\n", "user", "add", "bob", "--data", data)).isEqualTo(ExitCodes.USAGE);
        assertThat(err.toString()).contains("the password must not be empty");

        out.getBuffer().setLength(0);
        assertThat(execute("user", "list", "--data", data)).isZero();
        assertThat(out.toString()).containsPattern("alice\\s+yes");

        assertThat(execute("user", "remove", "alice", "--yes", "--data", data)).isZero();
        out.getBuffer().setLength(0);
        assertThat(execute("user", "list", "--data", data)).isZero();
        assertThat(out.toString()).doesNotContain("alice");
    }

    @Test
    void aByteOrderMarkIsNoPartOfAPipedPassword() throws Exception {
        String data = directory.toString();
        assertThat(withInput("\uFEFFsecret\n", "user", "add", "alice", "--data", data))
                .isZero();
        Path file = directory.resolve("users.yaml");
        assertThat(ScramVerifier.parse(new UsersFile(file).rules().user("alice").verifier())
                        .matches("secret"))
                .isTrue();
        assertThat(withInput("\uFEFF\n", "user", "add", "bob", "--data", data)).isEqualTo(ExitCodes.USAGE);
    }

    @Test
    void theUsersFileIsTheConfiguredOne() {
        assertThat(withInput(
                        "secret\n",
                        "user",
                        "add",
                        "alice",
                        "--data",
                        directory.toString(),
                        "--set",
                        "security.usersFile=other.yaml"))
                .isZero();
        assertThat(directory.resolve("other.yaml")).exists();
        assertThat(directory.resolve("users.yaml")).doesNotExist();
    }

    @Test
    void statusTellsACrashFromAnOrderlyStop() throws IOException {
        RunningBroker here = RunningBroker.here("127.0.0.1", 1, "");
        new RunningBroker(here.pid(), "ticks-1", here.host(), here.port(), here.started(), true, "", "")
                .write(directory);

        assertThat(execute("status", "--data", directory.toString())).isEqualTo(ExitCodes.NOT_RUNNING);
        assertThat(err.toString()).contains("process " + here.pid() + ", did not shut down gracefully");
    }

    private int withInput(String input, String... arguments) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            return execute(arguments);
        } finally {
            System.setIn(before);
        }
    }

    private int execute(String... arguments) {
        CommandLine commandLine = LarchCommand.commandLine(arguments);
        commandLine.setOut(new PrintWriter(out, true));
        commandLine.setErr(new PrintWriter(err, true));
        return commandLine.execute(arguments);
    }

    @Test
    void theLogOfAMemberIsRepairedOnlyWhenTheLossIsAccepted() throws IOException {
        Files.createDirectories(directory.resolve("commitlog"));
        Files.createFile(Files.createDirectories(directory.resolve("cluster")).resolve("quorum"));
        assertThat(execute("repair", "--data", directory.toString())).isEqualTo(ExitCodes.FAILED);
        assertThat(err.toString()).contains("belongs to a cluster", "--accept-loss");
        assertThat(execute("repair", "--data", directory.toString(), "--accept-loss"))
                .isZero();
    }
}
