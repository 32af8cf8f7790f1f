package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.protocol.mqtt.MqttTestClient.v311;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;
import static org.larchmq.server.security.SecuredBroker.PASSWORD;

import jakarta.jms.JMSContext;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.MqttTerms;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.protocol.mqtt.MqttTestBytes;
import org.larchmq.protocol.mqtt.MqttTestClient;
import org.larchmq.protocol.mqtt.MqttTestClient.Connect;
import org.larchmq.protocol.mqtt.MqttTestClient.Publication;
import org.larchmq.protocol.mqtt.MqttTestClient.Refused;
import org.larchmq.protocol.mqtt.MqttTestClient.Version;
import org.larchmq.protocol.mqtt.MqttTestPacket;
import org.larchmq.server.MqttClients;
import org.larchmq.tls.TlsFiles;

/** TLS, logins, permissions, quotas, the audit log and the metrics apply to MQTT clients. */
@Tag("slow")
class MqttSecurityTest extends ProtocolSecurityFixture {
    private static final int BAD_CREDENTIALS = 0x86;
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int QUOTA_EXCEEDED = 0x97;

    private String topic;

    MqttSecurityTest() {
        super("mqtt");
    }

    @BeforeAll
    void addObserver() throws IOException {
        addUser("observer");
        broker.call("permission grant", "role", "observer", "permissions", "all", "pattern", "#");
    }

    @BeforeEach
    void nameTopic() {
        topic = user + "/q";
    }

    @ParameterizedTest
    @EnumSource
    void aPasswordLogsInOverTls(Version version) throws Exception {
        String password = " größe " + PASSWORD;
        broker.setPassword(user, password);
        MqttTestClient client =
                connectWithTls(TlsFiles.of(null, null, trust), new Connect(version, user).user(user, password));
        client.subscribe(topic, 1);
        client.publish(topic, "x".repeat(300_000), 1);

        assertThat(client.take().payload()).hasSize(300_000);
        awaitAudited("login", "ok");
    }

    @Test
    void aCertificateStandsForItsUserAndNoOther() throws Exception {
        MqttTestClient observer = observe("shop/status");
        MqttTestClient client = connectWithTls(shop, v5(user).will(Publication.of("shop/status", "offline", 1)));

        assertRefused(() -> client.publish(topic, "order", 1), NOT_AUTHORIZED, "user 'shop' lacks");
        MqttTestClient named = connectWithTls(shop, v5("").user(user, null));
        assertRefused(() -> named.publish(topic, "order", 1), NOT_AUTHORIZED, "user 'shop' lacks");
        assertRefused(() -> connectWithTls(stranger, v5("")), BAD_CREDENTIALS, "certificate maps to no user");
        client.close();
        assertThat(observer.take().text()).isEqualTo("offline");
    }

    @ParameterizedTest
    @CsvSource({"V311, 4", "V5, 0x86"})
    void aWrongPasswordNeitherTakesOverNorPublishes(Version version, int reason) throws Exception {
        MqttTestClient owner = connect(v5(user).persistent());
        owner.subscribe(topic, 1);
        double refused = metric("larchmq_logins_refused_total");

        MqttTestClient client = open();
        client.writeConnect(
                new Connect(version, user).user(user, WRONG_PASSWORD).will(Publication.of(topic, "will", 1)));
        client.writePublish(Publication.of(topic, "early", 1));

        assertThat(client.awaitClosed()).map(MqttTestPacket::reason).containsExactly(reason);
        assertNothingArrived(owner, topic);
        awaitAudited("login", "refused");
        SecuredBroker.await(() -> metric("larchmq_logins_refused_total") > refused);
    }

    /** A lenient decoder would turn the invalid bytes into the replacement character, and so into the right password. */
    @ParameterizedTest
    @CsvSource({"V311, 4", "V5, 0x86"})
    void aPasswordThatIsNotUtf8IsRefused(Version version, int reason) throws Exception {
        String password = PASSWORD + Character.toString(0xFFFD);
        broker.setPassword(user, password);
        byte[] packet = new Connect(version, user).user(user, PASSWORD + "?").bytes();
        packet[packet.length - 1] = (byte) 0xFF;
        MqttTestClient client = open();
        client.writeConnect(version, packet);
        assertThat(client.awaitClosed()).map(MqttTestPacket::reason).containsExactly(reason);
        open().login(new Connect(version, user).user(user, password));
    }

    @Test
    void aClientWithoutAUserIsRefused() {
        assertRefused(() -> open().login(v5("").user(user, null)), BAD_CREDENTIALS, "anonymous");
        assertRefused(() -> open().login(v5("")), BAD_CREDENTIALS, "anonymous");
        assertThatThrownBy(() -> open().login(v5("").user(null, PASSWORD)))
                .isInstanceOf(Refused.class)
                .hasMessageNotContaining(PASSWORD);
    }

    @Test
    void aLargePacketBeforeLoginIsRefusedWithoutWaitingForIt() {
        MqttTestClient client = open();
        client.writeRaw(new MqttTestBytes()
                .u8(0x10)
                .variable(1 << 20)
                .text("MQTT")
                .u8(5)
                .u8(2)
                .bytes());

        assertThat(client.awaitClosed()).map(MqttTestPacket::reason).containsExactly(0x95);
    }

    @ParameterizedTest
    @CsvSource({"V311, 0", "V311, 1", "V311, 2", "V5, 0", "V5, 1", "V5, 2"})
    void aDeniedPublicationIsReportedAndLeavesTheRetainedMessage(Version version, int qos) throws Exception {
        connect(v5("")).publish(Publication.of(topic, "kept", 1).retained());
        revoke("send");

        for (String text : List.of("replaced", "")) {
            MqttTestClient client = connect(new Connect(version, user).persistent());
            client.writePublish(Publication.of(topic, text, qos).retained());
            if (version == Version.V311) assertThat(client.awaitClosed()).isEmpty();
            else assertThat(client.read().reason()).isEqualTo(NOT_AUTHORIZED);
        }
        assertThat(observe(topic).take().text()).isEqualTo("kept");
        awaitAudited("send", "refused");
    }

    @Test
    void aQueueNeedsItsOwnPermission() {
        assertRefused(
                () -> connect(v5("")).publish("$send/queue/bills", "order", 1), NOT_AUTHORIZED, "lacks the permission");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bills/q", "bills/#", "#", "+/q", "$share/g/bills/q", "$share/g/#"})
    void aDeniedFilterDeliversNothingAndIsNotRemembered(String filter) throws Exception {
        MqttTestClient observer = observe(topic);
        observer.publish(Publication.of("bills/q", "private", 1).retained());
        MqttTestClient client = connect(v5(user).persistent());

        assertRefused(() -> client.subscribe(filter, 1), NOT_AUTHORIZED, "lacks the permission");
        client.subscribe(topic, 1);
        observer.publish("bills/q", "private", 1);

        assertNothingArrived(client, topic);
        assertNothingArrived(resume(), topic);
        assertThat(broker.items("mqtt session list"))
                .filteredOn("user", user)
                .extracting("filters")
                .containsExactly(List.of(topic));
        awaitAudited("consume", "refused");
    }

    @Test
    void dotsInATopicDoNotReachIntoAGrant() {
        MqttTestClient client = connect(v5(""));

        assertRefused(() -> client.publish(user + ".q", "order", 1), NOT_AUTHORIZED, "lacks the permission");
    }

    @Test
    void aStrangerCannotEndASharedSubscription() throws Exception {
        String filter = "$share/g/" + topic;
        MqttTestClient member = connect(v5(user).persistent());
        member.subscribe(filter, 1);
        member.disconnect();
        connect(v5("")).publish(topic, "job", 1);

        MqttTestClient other = connectAs("shop", v5(""));
        assertRefused(() -> other.subscribe(filter, 1), NOT_AUTHORIZED, "lacks the permission");
        other.unsubscribe(filter);
        other.disconnect();

        assertThat(resume().take().text()).isEqualTo("job");
    }

    @Test
    void withoutThePermissionToCreateAWillNeedsATopicThatExistsOrIsDormant() throws Exception {
        revoke("create");
        MqttTestClient observer = observe(user + "/#");
        Publication will = Publication.of(topic, "offline", 1);
        assertRefused(() -> connect(v5(user).will(will)), NOT_AUTHORIZED, "'create'");

        broker.call(
                "destination set",
                "destination",
                "topic://" + user + ".q",
                "setting",
                "deleteUnusedAfter",
                "value",
                "1ms");
        observe(topic).disconnect();
        SecuredBroker.await(() ->
                !broker.call("destination list", "search", user).toString().contains(user + ".q"));
        connect(v5(user).will(will)).disconnect(MqttClients.WITH_WILL);

        assertThat(observer.take().text()).isEqualTo("offline");
    }

    @Test
    void aDeniedWillRefusesTheConnectionAndKeepsTheSession() throws Exception {
        MqttTestClient first = connect(v5(user).persistent());
        String refusals = "larchmq_requests_refused_total{reason=\"authorization\"}";
        double refused = metric(refusals);

        assertRefused(
                () -> connect(v5(user).will(Publication.of("bills/q", "offline", 1))), NOT_AUTHORIZED, "permission");

        SecuredBroker.await(() -> metric(refusals) > refused);
        first.ping();
        resume();
        awaitAudited("send", "refused");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWillNeedsItsUsersCurrentPermission(boolean removesUser) throws Exception {
        MqttTestClient observer = observe(topic);
        MqttTestClient client =
                connect(v5(user).will(Publication.of(topic, "offline", 1).retained()));

        if (removesUser) {
            broker.call("user remove", "user", user);
            assertThat(client.awaitClosed()).map(MqttTestPacket::reason).containsExactly(NOT_AUTHORIZED);
        } else {
            revoke("send");
            client.disconnect(MqttClients.WITH_WILL);
        }
        awaitNoSession();
        connectAs("observer", v5(user)); // it is admitted after the attempt to publish the will

        assertNothingArrived(observer, topic);
        assertThat(MqttClients.retainedTopics(broker, topic)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherUserNeitherResumesNorEndsASession(boolean isConnected) throws Exception {
        MqttTestClient owner = connect(v5(user).persistent());
        owner.subscribe(topic, 1);
        owner.publish(topic, "order", 1);
        if (!isConnected) owner.disconnect();

        for (Connect attempt : List.of(v5(user), v5(user).persistent()))
            assertRefused(() -> connectAs("observer", attempt), 0x85, "another user");

        if (isConnected) owner.ping();
        assertThat(resume().take().text()).isEqualTo("order");
    }

    @Test
    void aJavaClientWithTheSameClientIdCannotUseTheSubscription() {
        MqttTestClient owner = connect(v5(user).persistent());
        owner.subscribe(topic, 1);
        owner.publish(topic, "order", 1);
        owner.disconnect();

        try (JMSContext other =
                new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext("observer", PASSWORD)) {
            other.setClientID(user);
            String name = MqttTerms.name(topic);
            assertThatThrownBy(() -> other.unsubscribe(name)).hasMessageContaining("reserved");
            assertThatThrownBy(() -> other.createDurableConsumer(other.createTopic("other"), name))
                    .hasMessageContaining("reserved");
        }
        assertThat(resume().take().text()).isEqualTo("order");
    }

    @ParameterizedTest
    @CsvSource({"%s/q, true", "%s/#, true", "$share/g/%s/q, true", "%s/q, false", "%s/#, false", "$share/g/%s/q, false"
    })
    void revokingAPermissionWithholdsTheBacklogUntilItIsGrantedAgain(String filter, boolean isConnected)
            throws Exception {
        MqttTestClient client = connect(v5(user).persistent());
        client.subscribe(filter.formatted(user), 2);
        client.publish(topic, "before", 2);
        client.receive();
        if (!isConnected) client.disconnect();

        revoke("consume");
        if (isConnected)
            assertThat(client.awaitClosed()).map(MqttTestPacket::reason).containsExactly(NOT_AUTHORIZED);
        connect(v5("")).publish(topic, "after", 2);
        MqttTestClient denied = connect(v5(user).persistent());
        assertThat(denied.connAck().sessionPresent())
                .as("the client is told to subscribe again")
                .isFalse();
        assertRefused(() -> denied.subscribe(filter.formatted(user), 2), NOT_AUTHORIZED, "lacks the permission");
        assertThat(denied.received()).isEmpty();

        broker.call("permission grant", "role", user, "permissions", "consume", "pattern", user + ".#");
        MqttTestClient back = resume();
        assertThat(List.of(back.take().text(), back.take().text())).containsExactly("before", "after");
    }

    @Test
    void aReceivedMessageIsNotRepeatedWhenThePermissionReturns() throws Exception {
        MqttTestClient client = connect(v5(user).persistent());
        client.subscribe(topic, 2);
        client.publish(topic, "received", 2);
        MqttTestPacket received = client.receive();
        client.disconnect();
        String address = "topic://" + topic.replace('/', '.');
        broker.call("destination pause", "destination", address); // keeps the message in its subscription
        client = resume();
        client.ack(received);
        client.disconnect();

        revoke("consume");
        client = connect(v5(user).persistent());
        broker.call("destination resume", "destination", address);
        assertOnlyNewMessagesArriveOncePermitted(client);
    }

    @Test
    void unsubscribingWithoutThePermissionGivesUpTheBacklog() throws Exception {
        MqttTestClient client = connect(v5(user).persistent());
        client.subscribe(topic, 1);
        client.publish(topic, "old", 1);
        client.disconnect();

        revoke("consume");
        client = connect(v5(user).persistent());
        client.unsubscribe(topic);
        assertOnlyNewMessagesArriveOncePermitted(client);
        assertThat(broker.items("subscription list")).filteredOn("client", user).hasSize(1);
    }

    private void assertOnlyNewMessagesArriveOncePermitted(MqttTestClient client) throws IOException {
        broker.call("permission grant", "role", user, "permissions", "consume", "pattern", user + ".#");
        client.subscribe(topic, 2);
        client.publish(topic, "new", 2);
        assertThat(client.take().text()).isEqualTo("new");
    }

    @Test
    void aRefusedMemberDoesNotDeleteASharedSubscriptionWithoutASession() throws Exception {
        String filter = "$share/g/" + topic;
        broker.call(
                "subscription create",
                "topic",
                topic.replace('/', '.'),
                "name",
                MqttTerms.name(filter),
                "kind",
                "shared");
        MqttTestClient client = connect(v5(user));
        client.publish(topic, "kept", 1);
        revoke("consume");

        assertRefused(() -> client.subscribe(filter, 1), NOT_AUTHORIZED, "lacks the permission");
        client.disconnect();
        awaitNoSession();

        assertThat(observe(filter).take().text()).isEqualTo("kept");
    }

    @Test
    void aCleanStartThatALoweredQuotaRefusesKeepsTheSession() throws Exception {
        for (String id : List.of(user, user + "-2"))
            connect(v5(id).persistent()).disconnect();
        limit("sessions");

        assertRefused(() -> connect(v5(user).persistent().cleanStart(true)), QUOTA_EXCEEDED, "sessions=1");

        resume();
    }

    @Test
    void aCleanStartDeletesASubscriptionWhosePermissionIsGone() throws Exception {
        connect(v5(user).persistent()).subscribe(topic, 1);
        revoke("consume");

        connect(v5(user));

        assertThat(broker.items("subscription list")).filteredOn("client", user).isEmpty();
    }

    @Test
    void theConnectionQuotaAllowsATakeoverAndAWill() throws Exception {
        limit("connections");
        MqttTestClient observer = observe(topic);
        connect(v5(user).will(Publication.of(topic, "offline", 1)));
        assertRefused(() -> connect(v5("")), QUOTA_EXCEEDED, "connections");

        connect(v5(user)).disconnect();

        assertThat(observer.take().text()).isEqualTo("offline");
        connect(v5(""));
    }

    @Test
    void theSessionQuotaBoundsPersistentSessions() throws Exception {
        limit("sessions");
        connect(v5(user).persistent()).disconnect();
        assertRefused(() -> connect(v5(user + "-2").persistent()), QUOTA_EXCEEDED, "sessions=1");
        resume().disconnect();

        connect(v5(user)).disconnect();
        connect(v5(user + "-2").persistent());
    }

    @Test
    void theSessionsOfARemovedUserAreReportedAndCanBePurged() throws Exception {
        observe(topic);
        for (String id : List.of(user, user + "-2"))
            connect(v5(id).persistent()).disconnect();

        for (String option : List.of("--dry-run", "--yes"))
            assertThat(broker.larchmq("user", "remove", user, option).out()).contains("mqtt session purge");
        assertThat(broker.larchmq("mqtt", "session", "purge", user, "--dry-run").out())
                .contains("Would delete 2 MQTT sessions");
        assertThat(broker.items("mqtt session list", "owner", user)).hasSize(2);
        assertThat(broker.larchmq("mqtt", "session", "purge", user, "--yes").out())
                .contains("Deleted 2 MQTT sessions");
        assertThat(broker.items("mqtt session list")).isNotEmpty().noneMatch(row -> user.equals(row.get("user")));
    }

    @Test
    void aFilterCountsTowardsItsQuotaUntilItEnds() throws Exception {
        limit("consumers");
        MqttTestClient client = connect(v5(user).persistent());
        client.subscribe(user + "/first", 1);
        client.unsubscribe(user + "/first");
        client.subscribe(topic, 1);
        client.subscribe(topic, 2);

        assertRefused(() -> client.subscribe(user + "/third", 1), QUOTA_EXCEEDED, "consumers");
        assertNothingArrived(resume(), topic);
    }

    @Test
    void newTopicsCountTowardsTheirQuota() throws Exception {
        limit("destinations");
        MqttTestClient client = connect(v5(""));
        client.publish(Publication.of(topic, "order", 1).retained());

        assertRefused(
                () -> client.publish(
                        Publication.of(user + "/second", "order", 1).retained()),
                QUOTA_EXCEEDED,
                "destinations");
        assertThat(MqttClients.retainedTopics(broker, user + "/#")).containsExactly(topic);
    }

    @Test
    void aPublisherThatAwaitsNoAnswerIsSlowedToItsRate() throws Exception {
        limit("messagesPerSecond");
        MqttTestClient observer = observe(topic);
        MqttTestClient client = connect(v311(user));
        for (int i = 0; i < 100; i++) client.publish(topic, "" + i, 0);
        awaitLogged("LMQ220 .* are paused.* messagesPerSecond=1 .*");

        broker.call("user set", "user", user, "limits", Map.of("messagesPerSecond", 10_000));
        for (int i = 0; i < 100; i++) assertThat(observer.take().text()).isEqualTo("" + i);
    }

    @Test
    void anOperatorSeesAndClosesAConnection() throws Exception {
        MqttTestClient client = connect(v5(user));
        client.subscribe(topic, 1);
        client.publish(topic, "order", 1);
        client.take();

        SecuredBroker.await(() -> metric("larchmq_protocol_connections{protocol=\"mqtt\"}") == 1);
        for (String counter : List.of("in", "out", "acknowledged")) {
            String series =
                    "larchmq_destination_messages_%s_total{destination=\"topic://%s.q\"}".formatted(counter, user);
            SecuredBroker.await(() -> metric(series) == 1);
        }
        Map<String, Object> connection = broker.items("connection list").get(0);
        assertThat(connection).containsEntry("user", user).containsEntry("protocol", "mqtt");
        broker.call("connection close", "id", connection.get("id"));
        assertRefused(client::receive, 0x98, "administrator");
    }

    private void awaitNoSession() throws Exception {
        SecuredBroker.await(
                () -> broker.items("mqtt session list").stream().noneMatch(row -> user.equals(row.get("user"))));
    }

    private static void assertNothingArrived(MqttTestClient subscriber, String subscribed) {
        String marker = UUID.randomUUID().toString();
        subscriber.publish(subscribed, marker, 1);
        assertThat(subscriber.take().text()).isEqualTo(marker);
        subscriber.disconnect();
    }

    private static void assertRefused(ThrowingCallable call, int reason, String text) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        Refused.class,
                        e -> assertThat(e.reason()).as(e.getMessage()).isEqualTo(reason));
    }

    private void revoke(String permission) throws IOException {
        broker.call("permission revoke", "role", user, "permissions", permission, "pattern", user + ".#");
    }

    private MqttTestClient observe(String filter) {
        MqttTestClient observer = connectAs("observer", v5(""));
        observer.subscribe(filter, 1);
        return observer;
    }

    private MqttTestClient resume() {
        MqttTestClient client = connect(v5(user).persistent());
        assertThat(client.connAck().sessionPresent())
                .as("the session is present")
                .isTrue();
        return client;
    }

    private MqttTestClient connect(Connect connect) {
        return connectAs(user, connect);
    }

    private MqttTestClient connectAs(String name, Connect connect) {
        MqttTestClient client = open();
        client.login(connect.user(name, PASSWORD));
        return client;
    }

    private MqttTestClient open() {
        MqttTestClient client = MqttTestClient.open(broker.protocolPort("mqtt.port"));
        opened.add(client);
        return client;
    }

    private MqttTestClient connectWithTls(TlsFiles own, Connect connect) throws IOException {
        MqttTestClient client = new MqttTestClient(tlsSocket(own));
        opened.add(client);
        client.login(connect);
        return client;
    }
}
