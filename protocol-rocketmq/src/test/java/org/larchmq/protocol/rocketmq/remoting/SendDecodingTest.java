package org.larchmq.protocol.rocketmq.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.MessageKeys;
import org.larchmq.message.MessageParts;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.edge.GroupIdLimit;
import org.larchmq.protocol.edge.TagClaim;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.protocol.rocketmq.Mutations;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.rocketmq.message.StoredForm;

class SendDecodingTest {
    private static final InetSocketAddress HOST = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    static Stream<byte[]> frames() {
        String properties = RemotingMessages.formatProperties(new TreeMap<>(
                Map.of("TAGS", "t", "KEYS", "a b", "DELAY", "3", "UNIQ_KEY", "1F", "__SHARDINGKEY", "g")));
        byte[] batch = new ByteWriter(64)
                .putLong(0)
                .putLong(0)
                .putString("body")
                .putShortString(properties)
                .toByteArray();
        Map<String, ?> fields = new TreeMap<>(Map.of("b", "topic", "e", 3, "f", 0, "g", 1L << 40, "i", properties));
        return Stream.of(
                RawRemotingClient.frame(false, RequestCode.SEND_MESSAGE_V2, fields, new byte[3]),
                RawRemotingClient.frame(true, RequestCode.SEND_BATCH_MESSAGE, fields, batch));
    }

    @Test
    void damagedFramesAreRefusedOrStoredIntact() {
        frames().forEach(frame -> Mutations.forEach(frame, 5_000, this::whatIsAcceptedIsStoredIntact));
    }

    private void whatIsAcceptedIsStoredIntact(byte[] bytes) {
        if (bytes.length < Long.BYTES) return;
        RocketMessage sent;
        MessageRef stored;
        try {
            ByteBuffer frame = ByteBuffer.wrap(bytes);
            frame.limit(Command.frameBytes(frame.getLong(0), bytes.length - 4));
            sent = new SendRequest(Command.decode(frame))
                    .messages(1 << 16, ByteBuffer.allocate(4), 1)
                    .get(0);
            stored = StoredForm.toBuilder(sent).encode(1, 1, sent.body());
        } catch (ProtocolException refused) {
            return;
        }
        TagClaim.check(stored.buffer(), 0);
        GroupIdLimit.check(stored.buffer(), 0);
        assertThat(new MessageParts().damage(stored.buffer(), 0, stored.size())).isNull();
        RocketMessage delivered = StoredForm.read(new MessageReader(stored, null));
        assertThat(delivered.body()).isEqualTo(sent.body());
        assertThat(RemotingMessages.encode("topic", delivered, 0, 0, 0, HOST).remaining())
                .isGreaterThan(sent.body().remaining());
    }

    @Test
    void userPropertiesWithJmsNamesAreDeliveredUnderThoseNames() {
        Map<String, String> properties = Map.of("JMSXGroupID", "g", "JMS_LARCH_TAG", "t", "JMS_LARCH_KEYS", "k");
        ByteBuffer empty = ByteBuffer.allocate(0);
        var message = new RocketMessage(properties, empty, 0, 0, empty, 0, 0, 0);
        var stored = new MessageReader(StoredForm.toBuilder(message).encode(1, 1, empty), null);
        assertThat(StoredForm.read(stored).properties()).containsAllEntriesOf(properties);
    }

    @Test
    void furtherKeysGetNoPropertyThatAnOlderLeaderWouldDeliver() {
        String keys = "key ".repeat(MessageKeys.MAX_WORDS) + "last";
        ByteBuffer empty = ByteBuffer.allocate(0);
        var message = new RocketMessage(Map.of("KEYS", keys), empty, 0, 0, empty, 0, 0, 0);
        var stored = new MessageReader(StoredForm.toBuilder(message, false).encode(1, 1, empty), null);

        assertThat(stored.properties()).doesNotContainKey(MessageKeys.OVERFLOW_PROPERTY);
        assertThat(StoredForm.read(stored).properties()).containsEntry("KEYS", keys);
    }

    @Test
    void checksumIsThatOfTheOlderLeadersUntilTheClusterIsUpgraded() {
        Map<String, String> properties = RemotingMessages.parseProperties("b\1x\2UNIQ_KEY\1K\2__KEY_PER_SEND\1\2");
        ByteBuffer body = StandardCharsets.UTF_8.encode("body");
        var message = new RocketMessage(properties, body, 0, 0, ByteBuffer.allocate(0), 0, 0, 0);
        byte[] id =
                new DeduplicationId().read(StoredForm.toBuilder(message, false).encode(1, 1, body));
        CRC32C expected = new CRC32C();
        expected.update(StandardCharsets.UTF_8.encode("bodybxUNIQ_KEYK"));
        assertThat(ByteBuffer.wrap(id).getInt(id.length - Integer.BYTES)).isEqualTo((int) expected.getValue());
    }
}
