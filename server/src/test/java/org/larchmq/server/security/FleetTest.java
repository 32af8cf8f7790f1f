package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import jakarta.jms.JMSContext;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.protocol.mqtt.MqttTestClient;
import org.larchmq.protocol.mqtt.MqttTestClient.Connect;
import org.larchmq.protocol.mqtt.MqttTestClient.Publication;
import org.larchmq.protocol.mqtt.MqttTestProperty;
import org.larchmq.protocol.rocketmq.grpc.RawGrpcClient;
import org.larchmq.protocol.rocketmq.remoting.RawRemotingClient;
import org.larchmq.protocol.stomp.StompTestClient;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.process.AdminClient;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.TlsFiles;

/** Devices that get their role from a CA. Main has a follower, and the topics below {@code ids} are on shard b. */
@Tag("slow")
@Timeout(180)
class FleetTest {
    private static final String BINDING = "ca:CN=Devices, O=Example";
    private static final TestCertificate DEVICES = TestCertificate.root("CN=Devices,O=Example");
    private static final TestCertificate FACTORY = DEVICES.subordinate("CN=Factory 2");
    private static final TestCertificate OFFICE = TestCertificate.root("CN=Office,EMAILADDRESS=it@example.com");
    private static final TestCertificate QUALIFIED =
            TestCertificate.root("CN=Thürd,SURNAME=Lee,2.5.4.5=7,2.5.4.17=123,2.5.4.97=VATDE-1,1.2.3.4=x");

    @TempDir
    private static Path directory;

    private static Path trust;
    private static String[] settings;
    private static AdministeredBroker main;
    private static AdministeredBroker follower;
    private static AdministeredBroker shard;

    @BeforeAll
    static void start() throws Exception {
        trust = Files.writeString(
                directory.resolve("trust.pem"),
                DEVICES.certificatePem() + OFFICE.certificatePem() + QUALIFIED.certificatePem());
        settings = new String[] {
            "mqtt.tlsPort=0",
            "stomp.tlsPort=0",
            "amqp.tlsPort=0",
            "rocketmq.tlsPort=0",
            "rocketmq.grpcTlsPort=0",
            "admin.tls=true",
            "mqtt.mergeOverlapping=true",
            "security.anonymous=false",
            "security.populateUserId=true",
            "tls.certificate=" + OFFICE.issue("localhost").write(directory.resolve("broker.pem")),
            "tls.trust=" + trust,
            "tls.clientCertificates=asked",
            "tls.userFromSubject=CN=${user}"
        };
        main = AdministeredBroker.leader(directory.resolve("main"), settings);
        follower = main.follower(directory.resolve("follower"), settings);
        shard = main.shard("b", directory.resolve("b"), settings);
        SecuredBroker.await(
                () -> main.larchmq("placement", "set", "ids.>", "--shards=b").exitCode() == 0);
        run("role", "add", "device");
        run("permission", "grant", "device", "send,consume,create", "topic://devices.${user}.#");
        run("permission", "grant", "device", "send,consume,create", "topic://ids.${clientid}.#");
        assertThat(run("role", "bind", "device", BINDING)).doesNotContain("Warning");
        run("user", "add", "backend", "--no-password"); // has the role loopback
    }

    @AfterAll
    static void stop() {
        shard.close();
        follower.close();
        main.close();
    }

    private static String run(String... words) {
        var ran = main.larchmq(words);
        assertThat(ran.exitCode()).as(ran.err()).isZero();
        return ran.out();
    }

    private static SSLContext context(TestCertificate own) throws Exception {
        return new CurrentTls(TlsFiles.of(own.write(directory.resolve("client.pem")), null, trust))
                .read()
                .context();
    }

    private static MqttTestClient connect(AdministeredBroker to, TestCertificate own, Connect connect)
            throws Exception {
        var client = new MqttTestClient(
                context(own).getSocketFactory().createSocket("127.0.0.1", to.protocolPort("mqtt.tlsPort")));
        try {
            client.login(connect);
            return client;
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }

    private static MqttTestClient backend(String filter) throws Exception {
        MqttTestClient client = connect(main, DEVICES.issue("backend"), v5(""));
        client.subscribe(filter, 1);
        return client;
    }

    @ParameterizedTest
    @ValueSource(strings = {"devices", "ids"})
    void eachDeviceReachesOnlyItsOwnTopicsThroughAnyBroker(String root) throws Exception {
        List<String> names = List.of("pump7", "pump7.plant.example", "pump7@plant.example", "*");
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            try (var device = connect(List.of(main, follower, shard).get(i % 3), FACTORY.issue(name), v5(name))) {
                for (String other : Stream.concat(names.stream(), Stream.of("pump7/plant/example"))
                        .toList()) {
                    if ((other + "/").startsWith(name + "/")) continue;
                    assertThatThrownBy(() -> device.subscribe(root + "/" + other + "/#", 1))
                            .hasMessageContaining("lacks the permission");
                    assertThatThrownBy(() -> device.publish(root + "/" + other + "/state", "forged", 1))
                            .hasMessageContaining("lacks the permission");
                }
                assertThatThrownBy(() -> device.subscribe(root + "/+/state", 1))
                        .hasMessageContaining("lacks the permission");
                device.subscribe(root + "/" + name + "/#", 1);
                device.publish(root + "/" + name + "/state", "on", 1);
                assertThat(device.take().userProperty("JMSXUserID")).isEqualTo(name);
            }
        }
        assertThat(main.items("user list")).extracting("user").doesNotContainAnyElementsOf(names);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mergedFiltersKeepEachTopicInOrderAcrossShards(boolean unsubscribes) throws Exception {
        String site = "site" + unsubscribes;
        List<String> topics = List.of("ids/" + site + "/level", "devices/" + site + "/level");
        int count = 120;
        try (var hub = connect(
                        main,
                        DEVICES.issue("backend"),
                        v5(site).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(4)));
                var sensor = connect(main, DEVICES.issue("backend"), v5(""))) {
            hub.subscribe("+/" + site + "/#", 1);
            for (int i = 0; i < count; i++) {
                if (i == (unsubscribes ? 0 : count / 2)) hub.subscribe("+/" + site + "/level", 1);
                sensor.publish(topics.get(i % 2), Integer.toString(1 + i / 2), 1);
            }
            Map<String, Integer> received = new HashMap<>();
            for (int i = 0; i < count; i++) {
                if (unsubscribes && i == 10) hub.unsubscribe("+/" + site + "/#");
                var next = hub.take();
                assertThat(Integer.valueOf(next.text())).isEqualTo(received.merge(next.topic(), 1, Integer::sum));
            }
        }
    }

    @Test
    void aDeviceCannotTakeTheClientIdOfAnother() {
        assertThatThrownBy(
                        () -> connect(main, DEVICES.issue("door1"), v5("door2").persistent()))
                .hasMessageContaining("use the id 'door1'");
    }

    @Test
    void aWillHasThePermissionsAndTheNameOfItsDevice() throws Exception {
        try (var watcher = backend("ids/door3/will")) {
            connect(follower, FACTORY.issue("door3"), v5("door3").will(Publication.of("ids/door3/will", "gone", 1)))
                    .close();
            assertThat(watcher.take().userProperty("JMSXUserID")).isEqualTo("door3");
        }
    }

    @Test
    void theOtherProtocolsAdmitADeviceToo() throws Exception {
        TestCertificate own = FACTORY.issue("hub.1");
        var amqp = new JmsConnectionFactory("amqps://localhost:" + follower.protocolPort("amqp.tlsPort"));
        amqp.setClientID("user://hub.1/amqp");
        amqp.setSslContext(context(own));
        var java = new LarchConnectionFactory("tls://localhost:" + main.tlsPort() + "?trust=" + trust + "&certificate="
                + own.write(directory.resolve("hub.pem")));
        try (var watcher = backend("+/hub.1/state");
                JMSContext overAmqp = amqp.createContext();
                JMSContext overJava = java.createContext(JMSContext.SESSION_TRANSACTED);
                var stomp = new StompTestClient(context(own)
                        .getSocketFactory()
                        .createSocket("127.0.0.1", shard.protocolPort("stomp.tlsPort")))) {
            overJava.setClientID("hub.1");
            for (String topic : List.of("ids.hub/1.state", "devices.hub/1.state"))
                overJava.createProducer().send(overJava.createTopic(topic), "across shards");
            overJava.commit();
            overAmqp.createProducer().send(overAmqp.createTopic("devices.hub/1.state"), "on");
            stomp.login();
            stomp.send("/topic/devices.hub/1.state", "on");
            for (int i = 0; i < 4; i++)
                assertThat(watcher.take().userProperty("JMSXUserID")).isEqualTo("hub.1");
        }
    }

    @ParameterizedTest
    @CsvSource({"tlsPort, backend", "tlsPort, meter1", "grpcTlsPort, backend", "grpcTlsPort, meter2"})
    void aRocketMqClientIsTheUserOfItsCertificate(String port, String user) throws Exception {
        try (var watcher = backend("devices/" + user + "/reading")) {
            sendOverRocketMq(port, DEVICES.issue(user), "devices." + user + ".reading");
            assertThat(watcher.take().userProperty("JMSXUserID")).isEqualTo(user);
        }
    }

    @Test
    void aRocketMqCertificateGivesOnlyTheRoleOfItsCa() {
        assertThatThrownBy(() -> sendOverRocketMq("tlsPort", DEVICES.issue("meter3"), "devices.meter4.reading"))
                .hasMessageContaining("lacks the permission");
        assertThatThrownBy(() -> sendOverRocketMq("tlsPort", OFFICE.issue("meter4"), "devices.meter4.reading"))
                .hasMessageContaining("maps to no user");
        run("user", "block", "meter5");
        assertThatThrownBy(() -> sendOverRocketMq("tlsPort", DEVICES.issue("meter5"), "devices.meter5.reading"))
                .hasMessageContaining("is blocked");
    }

    private static void sendOverRocketMq(String port, TestCertificate own, String topic) throws Exception {
        try (Socket socket =
                context(own).getSocketFactory().createSocket("127.0.0.1", main.protocolPort("rocketmq." + port))) {
            socket.setSoTimeout(60_000);
            if (port.equals("grpcTlsPort")) new RawGrpcClient(socket, topic).send("7", Map.of());
            else new RawRemotingClient(socket, topic).send("7", Map.of());
        }
    }

    @Test
    void aBoundCertificateLogsInOverHttpOnlyWithAnAdministrativeRole() throws Exception {
        assertThatThrownBy(() -> logInOverHttp(DEVICES.issue("door11"))).hasMessageContaining("maps to a user");
        String office = "ca:cn=office,emailaddress=it@example.com";
        run("role", "bind", "viewer", office);
        AdminClient wall = logInOverHttp(OFFICE.issue("wall"));
        AdminClient stolen = logInOverHttp(OFFICE.issue("laptop"));
        run("user", "block", "laptop");
        assertThatThrownBy(() -> stolen.call("destination list", Map.of())).isInstanceOf(AdminException.class);
        assertThatThrownBy(() -> logInOverHttp(OFFICE.issue("laptop"))).isInstanceOf(AdminException.class);
        assertThat(wall.call("destination list", Map.of())).containsKey("items");
        assertThatThrownBy(() -> wall.call("role add", Map.of("role", "own")))
                .hasMessageContaining("user 'wall' may not");
        main.call("user set", "user", "root", "password", "a long password", "roles", List.of("admin"));
        assertThat(run("role", "unbind", "viewer", office)).contains("user blocked", "tls.trust");
        assertThatThrownBy(() -> logInOverHttp(OFFICE.issue("root"))).isInstanceOf(AdminException.class);
        run("user", "unblock", office.replace(",", ", "));
        assertThat(logInOverHttp(OFFICE.issue("root")).call("role list", Map.of()))
                .containsKey("items");
        assertThatThrownBy(() -> wall.call("destination list", Map.of())).isInstanceOf(AdminException.class);
    }

    private static AdminClient logInOverHttp(TestCertificate own) throws Exception {
        var tls = TlsFiles.of(own.write(Files.createTempFile(directory, "http", ".pem")), null, trust);
        return new AdminClient(main.administration.url().replace("127.0.0.1", "localhost"), tls, "").logIn("", "");
    }

    @Test
    void anotherTrustedCaGetsNoRoleEvenUnderTheNameOfTheBoundOne() {
        for (TestCertificate issuer : List.of(OFFICE, OFFICE.subordinate("CN=Devices,O=Example")))
            assertThatThrownBy(() -> connect(follower, issuer.issue("door4"), v5("door4")))
                    .hasMessageContaining("maps to no user");
    }

    @Test
    void onlySignaturesOfCasLeadToATrustedOne() {
        var authorities = new TrustedAuthorities(List.of(DEVICES.certificate(), FACTORY.certificate()));
        assertThat(authorities.above(List.of(FACTORY.issue("a").certificate())))
                .containsExactlyInAnyOrder("cn=factory 2", "cn=devices,o=example");
        assertThat(authorities.above(DEVICES.issue("a").issue("b").chain())).isEmpty();
        assertThat(authorities.above(
                        List.of(OFFICE.issue("a").certificate(), FACTORY.certificate(), DEVICES.certificate())))
                .isEmpty();
    }

    @Test
    void aDeviceNeverBecomesAUserWithAPasswordOrTheOwner() throws Exception {
        main.call("user set", "user", "adm", "roles", List.of("admin"));
        main.setPassword("adm", main.password);
        assertThatThrownBy(() -> connect(main, DEVICES.issue("adm"), v5("adm")))
                .hasMessageContaining("name of a local user");
        assertThatThrownBy(() -> connect(main, DEVICES.issue("adm"), v5("adm").user("adm", "guess")))
                .hasMessageContaining("invalid user name or password");
        assertThatThrownBy(() -> connect(main, DEVICES.issue("$local"), v5("owner")))
                .hasMessageContaining("maps to no user");
        connect(main, DEVICES.issue("adm"), v5("adm").user("adm", main.password))
                .close();
    }

    @Test
    void aBlockEndsTheConnectionAndKeepsOnlyThatDeviceOut() throws Exception {
        TestCertificate stolen = FACTORY.issue("door5");
        try (var device = connect(shard, stolen, v5("door5").persistent());
                var other = connect(shard, FACTORY.issue("door6"), v5("door6"))) {
            device.subscribe("ids/door5/#", 1);
            follower.call("user block", "user", "door5");
            assertThatThrownBy(() -> connect(follower, stolen, v5("door5"))).hasMessageContaining("is blocked");
            assertThat(device.awaitClosed().toString()).contains("is blocked");
            other.publish("ids/door6/state", "on", 1);
        }
        assertThat(run("user", "blocked")).contains("door5");
        assertThat(main.larchmq("permission", "test", "door5", "send", "topic://ids.door5", "--group", BINDING)
                        .out())
                .contains("is blocked");
        assertThat(main.larchmq("user", "block", "backend").err()).contains("user remove");
        assertThat(main.larchmq("user", "add", "door5", "--no-password").err()).contains("user unblock");

        run("user", "unblock", "door5");
        try (var renewed = connect(main, DEVICES.issue("door5"), v5("door5").persistent())) {
            assertThat(renewed.connAck().sessionPresent()).isTrue();
        }
    }

    @Test
    void aBindingThatMatchesNoCaNamesThoseThatWould() throws Exception {
        String office = "ca:cn=office,emailaddress=it@example.com";
        assertThat(run("role", "bind", "device", "ca:CN=Office")).contains("no effect", "'" + office + "'");
        SecuredBroker.await(() -> main.larchmq("check", "bindings").out().contains("no effect"));
        run("role", "unbind", "device", "ca:CN=Office");

        run("role", "bind", "device", office);
        try (var device = connect(main, OFFICE.issue("printer"), v5("printer"))) {
            run("role", "unbind", "device", office);
            assertThat(device.awaitClosed().toString()).contains("no role is bound");
        }
    }

    @Test
    void aBlockThatMatchesNoCaNamesThoseThatWould() {
        for (String missed : List.of("ca:CN=Ofice", "ca:Office")) {
            assertThat(run("user", "block", missed))
                    .contains("no effect", "'ca:cn=office,emailaddress=it@example.com'");
            run("user", "unblock", missed);
        }
    }

    @Test
    void aRestoredBackupHasTheBindingAndTheBlocks() throws Exception {
        run("user", "block", "007");
        Path backup = directory.resolve("backup");
        run("backup", "--all-shards", backup.toString());
        assertThat(AdministeredBroker.run(
                                "user",
                                "block",
                                "door7",
                                "--data",
                                backup.resolve("main").toString())
                        .out())
                .contains("Blocked");
        try (var restored = new AdministeredBroker(backup.resolve("main"), settings).start()) {
            for (String name : List.of("007", "door7"))
                assertThatThrownBy(() -> connect(restored, DEVICES.issue(name), v5(name)))
                        .hasMessageContaining("is blocked");
            try (var device = connect(restored, DEVICES.issue("door8"), v5("door8"))) {
                device.publish("devices/door8/state", "on", 1);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "subject=CN=Th\\C3\\BCrd,SN=Lee,serialNumber=7,postalCode=123,organizationIdentifier=VATDE-1,1.2.3.4=#0C0178",
                "2.5.4.3=Th\\C3\\BCrd,2.5.4.4=Lee,2.5.4.5=7,2.5.4.17=123,2.5.4.97=VATDE-1,1.2.3.4=#0C0178"
            })
    void aCaIsBoundByItsSubjectAsOpensslPrintsIt(String subject) throws Exception {
        assertThat(run("role", "bind", "device", "ca:" + subject)).doesNotContain("Warning");
        try (var device = connect(main, QUALIFIED.issue("meter"), v5("meter"))) {
            device.publish("devices/meter/state", "on", 1);
        }
        run("role", "unbind", "device", "ca:" + subject);
    }

    @Test
    void theNameOfADeviceCanComeFromAnyAttributeThatOpensslNames() {
        assertThat(SubjectPattern.parse("serialNumber=${user},postalCode=123")
                        .userOf(QUALIFIED.certificate().getSubjectX500Principal()))
                .contains("7");
    }

    @Test
    void aBlockThatMissesItsDeviceSaysSo() throws Exception {
        try (var device = connect(shard, DEVICES.issue("door9"), v5("door9"))) {
            assertThat(run("user", "block", "CN=door9,O=Example")).contains("Warning", "block 'door9'");
            assertThat(run("user", "block", "door")).contains("Warning", "no connection");
            assertThat(run("user", "block", "door9")).doesNotContain("Warning");
            assertThat(device.awaitClosed().toString()).contains("is blocked");
        }
    }

    @Test
    void aBlockFindsAndClosesAConnectionOnAnotherShard() throws Exception {
        try (var stomp = new StompTestClient(context(DEVICES.issue("gate3"))
                .getSocketFactory()
                .createSocket("127.0.0.1", shard.protocolPort("stomp.tlsPort")))) {
            stomp.login();
            assertThat(main.items("connection list", "search", "gate3"))
                    .extracting("shard")
                    .containsExactly("b");

            String outcome = run("user", "block", "gate3");

            Awaitility.await()
                    .until(() ->
                            main.items("connection list", "search", "gate3").isEmpty());
            assertThat(outcome).doesNotContain("Warning");
        }
    }

    @Test
    void aDeviceWithoutAClientIdIsToldWhichOneToUse() {
        assertThatThrownBy(() -> connect(main, DEVICES.issue("door10"), v5("")))
                .hasMessageContainingAll("empty client id", "use the id 'door10'");
    }

    @Test
    void aDeviceThatIsTakenAsAnonymousIsToldToHaveItsCaBound() throws Exception {
        String[] open = Stream.of(settings)
                .filter(each -> !each.startsWith("security.anonymous"))
                .toArray(String[]::new);
        try (var broker = new AdministeredBroker(directory.resolve("open"), open).start()) {
            broker.call("permission revoke", "role", "loopback", "permissions", "all", "pattern", "#");
            broker.call("role add", "role", "device");
            broker.call("permission grant", "role", "device", "permissions", "all", "pattern", "${user}.#");
            assertThatThrownBy(() -> connect(broker, DEVICES.issue("lamp"), v5("lamp")))
                    .hasMessageContaining("role bind");
            broker.call("role bind", "role", "device", "group", BINDING);
            try (var device = connect(broker, DEVICES.issue("lamp"), v5("lamp"))) {
                device.publish("lamp/state", "on", 1);
            }
        }
    }
}
