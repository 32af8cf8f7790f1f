package org.larchmq.protocol.edge;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Values;

class TagClaimTest {
    private static ByteWriter properties(Object... namesAndValues) {
        ByteWriter out = new ByteWriter(64).putShort(namesAndValues.length / 2);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            Values.write(out.putShortString((String) namesAndValues[i]), namesAndValues[i + 1]);
        }
        return out;
    }

    private static void check(int claimedHash, ByteWriter properties) {
        ByteWriter out = new ByteWriter(256);
        out.putByte(MessageLayout.CURRENT_VERSION).putByte(MessageLayout.BODY_NONE);
        out.putByte(0).putByte(4);
        for (int i = 0; i < 5; i++) out.putLong(0);
        out.putInt(claimedHash).putInt(1).putInt(properties.size()).putInt(0);
        out.putByte(0).putBytes(properties.toByteArray());
        MessageLayout.check(out.toByteBuffer(), 0, out.size());
        TagClaim.check(ByteBuffer.wrap(out.toByteArray()), 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "", "red", "grün", "\uD83C\uDF32", "\0"})
    void theHashOfTheTagIsTakenAndNoOther(String tag) {
        ByteWriter properties = properties("n", 5, MessageLayout.TAG_PROPERTY, tag, "z", "y");
        assertThatCode(() -> check(MessageLayout.tagHash(tag), properties)).doesNotThrowAnyException();
        assertThatThrownBy(() -> check(MessageLayout.tagHash(tag) + 1, properties))
                .isInstanceOf(ProtocolException.class);
        assertThatThrownBy(() -> check(0, properties)).isInstanceOf(ProtocolException.class);
    }

    @Test
    void withoutATagThereIsNoHash() {
        for (ByteWriter properties : new ByteWriter[] {properties(), properties("a", "b")}) {
            assertThatCode(() -> check(0, properties)).doesNotThrowAnyException();
            assertThatThrownBy(() -> check(7, properties)).isInstanceOf(ProtocolException.class);
        }
        assertThatCode(() -> check(0, properties(MessageLayout.TAG_PROPERTY, 5)))
                .doesNotThrowAnyException();
    }

    /** Whoever reads them says so; here nothing may be read past their end. */
    @Test
    void malformedPropertiesAreNeverReadPastTheirEnd() {
        Random random = new Random(5);
        byte[] whole = properties("n", 5L, "s", "text", MessageLayout.TAG_PROPERTY, "red")
                .toByteArray();
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = java.util.Arrays.copyOf(whole, 2 + random.nextInt(whole.length - 1));
            for (int flips = random.nextInt(4); flips > 0; flips--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                check(random.nextInt(3), new ByteWriter(64).putBytes(bytes));
            } catch (ProtocolException refused) {
                // a hash that cannot be right
            }
        }
    }
}
