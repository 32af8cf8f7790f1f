package org.larchmq.protocol.rocketmq.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.ByteWriter;
import org.larchmq.protocol.rocketmq.RocketBroker;
import org.larchmq.protocol.rocketmq.grpc.RawGrpcClient;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;

class SendAndRetryTest extends RocketBroker {
    private static long offsetOfSend(RawRemotingClient client, String properties) {
        Command response = client.call(
                RequestCode.SEND_MESSAGE,
                Map.of("properties", properties.replace('=', '\1').replace(',', '\2')));
        assertThat(response.fields().text("MSG_REGION")).isEqualTo("DefaultRegion");
        return response.fields().number("queueOffset", 0);
    }

    private void set(String setting, String value) {
        broker.inspection()
                .administrator()
                .orElseThrow()
                .submit(admin -> admin.changes().set("topic://" + topic, setting, value))
                .join();
    }

    private RawRemotingClient consumerOf(String name) throws IOException {
        return new RawRemotingClient(connect("rocketmq"), name).subscribe("*");
    }

    @Test
    void repeatedMessageIsStoredUnlessItsTopicDeduplicatesResends() throws IOException {
        RawRemotingClient client = remoting();
        assertThat(Stream.of("UNIQ_KEY=1", "UNIQ_KEY=1").map(each -> offsetOfSend(client, each)))
                .containsExactly(0L, 1L);
        set("deduplication.rocketmqResends", "true");
        assertThat(Stream.of("UNIQ_KEY=2,a=x,b=y", "b=y,a=x,UNIQ_KEY=2", "UNIQ_KEY=2,a=y,b=x")
                        .map(each -> offsetOfSend(client, each)))
                .containsExactly(2L, -1L, 3L);
    }

    /** Sends one message for each of the properties, and returns the commit log offsets in their offset ids. */
    private static List<Long> sendBatch(RawRemotingClient client, String... properties) {
        ByteWriter batch = new ByteWriter(256);
        for (int i = 0; i < properties.length; i++) {
            batch.putBytes(new byte[16]).putString("m" + i);
            batch.putShortString(properties[i].replace('=', '\1'));
        }
        Command response = client.call(RequestCode.SEND_MESSAGE, Map.of("batch", true), batch.toByteArray());
        return Stream.of(response.fields().text("msgId").split(","))
                .map(id -> Long.parseUnsignedLong(id.substring(id.length() - 16), 16))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"plain,a=b", "priority,_SYS_MSG_PRIORITY_=9", "copied,a=b"})
    void offsetIdsOfABatchAreThoseOfItsDeliveries(String kind, String second) throws IOException {
        topic += kind;
        if (kind.equals("copied")) set("forward.copyTo", "topic://copies");
        RawRemotingClient client = consumerOf(topic);

        List<Long> ids = sendBatch(client, "", second, "");

        for (int offset = 0; offset < 3; offset++) {
            var received = client.pull(offset);
            assertThat(received.body()).isEqualTo("m" + ids.indexOf(received.token()));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "duplicate,JMS_LARCH_DEDUP_ID=a",
        "delayed,JMS_LARCH_DELIVER_AT=2999-01-01T00:00:00Z",
        "redirected,away=yes"
    })
    void batchWithAMessageThatTakesNoOffsetReportsNone(String kind, String first) throws IOException {
        topic += kind;
        consumerOf("elsewhere");
        if (kind.equals("redirected")) set("forward.redirectTo", "topic://elsewhere where away = 'yes'");
        RawRemotingClient client = consumerOf(topic);
        client.send("original", Map.of("JMS_LARCH_DEDUP_ID", "a"));

        assertThat(sendBatch(client, first, "")).map(PackedPosition::unpack).containsOnlyNulls();
        assertThat(client.pull(1).body()).isEqualTo("m1");
    }

    @ParameterizedTest
    @CsvSource({"JAVA,1", "CPP,2"})
    void grpcResendIsDroppedOnlyIfTheSdkCannotReuseAnId(String language, int stored) throws IOException {
        topic += language;
        set("rocketmq.queues", "1");
        RawGrpcClient producer = grpc().with("x-mq-language", language);
        for (int i = 0; i < 2; i++) producer.send("same", Map.of(), new ProtoWriter().string(3, "ID1"));
        assertThat(offsetOfSend(remoting(), "")).isEqualTo(stored);
    }

    @Test
    void exhaustedCopyThatNamesNoOriginalIsRefused() throws IOException {
        var copy = Map.of(
                "topic",
                "%RETRY%group",
                "producerGroup",
                "CLIENT_INNER_PRODUCER",
                "reconsumeTimes",
                2,
                "maxReconsumeTimes",
                1,
                "properties",
                RemotingMessages.formatProperties(Map.of("RETRY_TOPIC", topic)));

        assertThat(consumerOf(topic).call(RequestCode.SEND_MESSAGE, copy).code())
                .isNotZero();
    }

    @Test
    void orderlyBroadcastingConsumerDeadLettersWithoutLeavingASubscription() throws IOException {
        RawRemotingClient consumer = remoting()
                .subscribe(Map.of("groupName", "all", "messageModel", "BROADCASTING"), Map.of("subString", "*"));
        Map<String, ?> asGroup = Map.of("consumerGroup", "all");
        consumer.tryPull(0, asGroup);
        consumer.send("poison", Map.of());
        var failed = RawRemotingClient.firstMessage(consumer.tryPull(0, asGroup));
        var copy = Map.of(
                "topic",
                "%RETRY%all",
                "producerGroup",
                "CLIENT_INNER_PRODUCER",
                "reconsumeTimes",
                3,
                "maxReconsumeTimes",
                2,
                "properties",
                RemotingMessages.formatProperties(failed.properties()));

        assertThat(consumer.call(RequestCode.SEND_MESSAGE, copy).code()).isZero();

        assertThat(consumerOf("%DLQ%all").pull(0).body()).isEqualTo("poison");
        assertThatThrownBy(() -> jms().unsubscribe("all@" + topic))
                .isInstanceOf(InvalidDestinationRuntimeException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void relayedMessageIsNotMistakenForItsCopy(boolean readsBothTopics) throws IOException {
        topic += readsBothTopics;
        String target = topic + "-out";
        String group = "relay" + readsBothTopics;
        RawRemotingClient consumer = remoting().subscribe(Map.of("groupName", group), Map.of());
        consumer.send("original", Map.of("UNIQ_KEY", "A1"));
        long position = RawRemotingClient.firstMessage(consumer.tryPull(0, Map.of("consumerGroup", group)))
                .token();
        RawRemotingClient relay = new RawRemotingClient(connect("rocketmq"), target);
        if (readsBothTopics) relay.subscribe(Map.of("groupName", group), Map.of());
        relay.send("copy", Map.of("UNIQ_KEY", "A1"));

        var fields = Map.of(
                "group", group, "originTopic", target, "offset", position, "originMsgId", "A1", "delayLevel", -1);

        assertThat(remoting()
                        .call(RequestCode.CONSUMER_SEND_MESSAGE_BACK, fields)
                        .code())
                .as("without a heartbeat")
                .isNotZero();
        assertThat(consumer.call(RequestCode.CONSUMER_SEND_MESSAGE_BACK, fields).code())
                .isZero();
        assertThat(new RawRemotingClient(connect("rocketmq"), "%DLQ%" + group)
                        .subscribe("*")
                        .pull(0)
                        .body())
                .isEqualTo("original");
        if (!readsBothTopics)
            assertThatThrownBy(() -> jms().unsubscribe(group + "@" + target))
                    .isInstanceOf(InvalidDestinationRuntimeException.class);
    }

    @Test
    void offsetIdsOfThisAndEarlierReleasesAreLookedUp() throws IOException {
        int viewMessage = 33;
        long firstPositionOfRelease05 = 1L << 62;
        RawRemotingClient consumer = consumerOf(topic);
        consumer.send("wanted", Map.of());

        for (long id : List.of(consumer.pull(0).token(), firstPositionOfRelease05))
            assertThat(consumer.call(viewMessage, Map.of("topic", topic, "offset", id))
                            .code())
                    .isZero();
    }

    @Test
    void largeMessageIsRetriedAndDeadLetteredThroughOtherConnections() throws Exception {
        JMSContext jms = jms();
        JMSConsumer wildcard = jms.createConsumer(jms.createTopic("#"));
        String body = "x".repeat(3 << 20);
        RawRemotingClient consumer = consumerOf(topic);
        consumer.send(body, Map.of("UNIQ_KEY", "A1"));
        long position = consumer.pull(0).token();
        for (String id : List.of("other", "A1")) {
            var fields = Map.of("group", "group", "originTopic", topic, "offset", position, "originMsgId", id);
            assertThat(remoting()
                                    .call(RequestCode.CONSUMER_SEND_MESSAGE_BACK, fields)
                                    .code()
                            == 0)
                    .isEqualTo(id.equals("A1"));
        }
        var retry = consumerOf("%RETRY%group").pull(0);
        assertThat(retry.reconsumeTimes()).isOne();
        assertThat(retry.properties()).containsEntry("RETRY_TOPIC", topic).containsEntry("ORIGIN_MESSAGE_ID", "A1");

        var copy = Map.of(
                "topic",
                "%RETRY%group",
                "producerGroup",
                "CLIENT_INNER_PRODUCER",
                "reconsumeTimes",
                21,
                "maxReconsumeTimes",
                20,
                "properties",
                RemotingMessages.formatProperties(retry.properties()));
        assertThat(remoting()
                        .call(RequestCode.SEND_MESSAGE, copy, "changed".getBytes(UTF_8))
                        .code())
                .isZero();
        var deadLetter = consumerOf("%DLQ%group").pull(0);
        assertThat(deadLetter.reconsumeTimes()).isEqualTo(21);
        assertThat(deadLetter.body().equals(body)).as("has the stored body").isTrue();

        consumer.send("last", Map.of("UNIQ_KEY", "A2"));
        assertThat(wildcard.receive(SOON).getJMSMessageID()).isEqualTo("ID:A1");
        assertThat(wildcard.receive(SOON).getJMSMessageID()).isEqualTo("ID:A2");
    }
}
