package org.larchmq.protocol.edge;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Values;

class GroupIdLimitTest {
    private static final int AT = 3;
    private static final String LONGEST = "k".repeat(GroupId.MOST_BYTES);

    private static byte[] properties(Object... namesAndValues) {
        ByteWriter out = new ByteWriter(64).putShort(namesAndValues.length / 2);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            Values.write(out.putShortString((String) namesAndValues[i]), namesAndValues[i + 1]);
        }
        return out.toByteArray();
    }

    /** The head does not say that the message has a key: a client that sends it on would say so. */
    private static void check(byte[] properties) {
        ByteWriter out = new ByteWriter(512);
        out.putBytes(new byte[AT + MessageLayout.FIXED_BYTES + 1]).putBytes(properties);
        ByteBuffer message = ByteBuffer.wrap(out.toByteArray());
        message.putInt(AT + MessageLayout.HEADER_SIZE, 1);
        message.putInt(AT + MessageLayout.PROPERTY_SIZE, properties.length);
        GroupIdLimit.check(message, AT);
    }

    @Test
    void aGroupIdMayHave256BytesAndNotOneMore() {
        assertThatCode(() -> check(properties(GroupId.PROPERTY, LONGEST))).doesNotThrowAnyException();
        assertThatThrownBy(() -> check(properties(GroupId.PROPERTY, LONGEST + "k")))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContainingAll("JMSXGroupID", "257", "256");
    }

    @Test
    void aLongGroupIdIsFoundAfterValuesOfAnyTypeAndAfterAShortOne() {
        byte[] hidden = properties("b", new byte[2], "c", 'c', GroupId.PROPERTY, "k", GroupId.PROPERTY, LONGEST + "k");
        assertThatThrownBy(() -> check(hidden)).isInstanceOf(ProtocolException.class);
    }

    @Test
    void otherPropertiesMayBeLonger() {
        byte[] others = properties("JMSXGroupId", LONGEST + "k", "text", LONGEST + "k", GroupId.PROPERTY, 5);
        assertThatCode(() -> check(others)).doesNotThrowAnyException();
    }

    @Test
    void malformedPropertiesAreLeftToTheirReaders() {
        byte[] whole = properties("text", LONGEST, GroupId.PROPERTY, LONGEST + "k");
        for (int length = 2; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatCode(() -> check(cut)).as("%d bytes", length).doesNotThrowAnyException();
        }
    }
}
