package org.larchmq.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamesTest {
    private final long seed = Long.getLong("larchmq.seed", System.nanoTime());
    private final Random random = new Random(seed);

    /** Otherwise a client would open one destination and the broker another. */
    @Test
    void aNameThatIsAcceptedArrivesAsItWasSent() {
        int accepted = 0;
        for (int i = 0; i < 20_000; i++) {
            String name = randomName();
            try {
                Names.checkName(name);
            } catch (ProtocolException refused) {
                continue;
            }
            accepted++;
            ByteWriter out = new ByteWriter(16).putShortString(name);
            assertThat(new ByteReader(out.toByteBuffer()).getShortString())
                    .as("seed=%d", seed)
                    .isEqualTo(name);
        }
        assertThat(accepted).isGreaterThan(1000);
    }

    private String randomName() {
        StringBuilder name = new StringBuilder();
        for (int left = random.nextInt(8); left >= 0; left--) {
            switch (random.nextInt(8)) {
                case 0 -> name.append((char) random.nextInt(0x10000));
                case 1 -> name.appendCodePoint(0x10000 + random.nextInt(0x100000));
                default -> name.append((char) (' ' + random.nextInt(95)));
            }
        }
        return name.toString();
    }

    @Test
    void aNameAsLongAsPossibleIsTakenAndOneByteMoreIsNot() {
        for (String character : new String[] {"x", "ö", "日", "😀"}) {
            int bytes = character.getBytes(java.nio.charset.StandardCharsets.UTF_8).length;
            String longest = character.repeat(Names.MAX_NAME_BYTES / bytes) + "x".repeat(Names.MAX_NAME_BYTES % bytes);
            assertThat(Names.checkName(longest)).isSameAs(longest);
            assertThat(Names.checkClientId(longest)).isSameAs(longest);
            refused(longest + "x", "is longer than 1024 encoded bytes");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 9, 10, 13, 27, 31, 127, 128, 133, 159})
    void controlCharactersAreNamedWithTheirPlace(int control) {
        refused("ab" + (char) control + "c", "has a control character at 2");
    }

    @Test
    void halfACharacterIsRefusedWhereverItStands() {
        for (String name : new String[] {"\uD83D", "a\uDE00", "\uDE00\uD83D", "\uD83D\uDE00\uD83D"}) {
            assertThat(Names.isText(name)).isFalse();
            refused(name, "an unpaired surrogate");
        }
        assertThat(Names.isText("a\uD83D\uDE00b")).isTrue();
        assertThat(Names.isText("")).isTrue();
    }

    /** An empty client id says that there is none; a destination needs a name. */
    @Test
    void onlyADestinationMustHaveAName() {
        assertThat(Names.checkClientId("")).isEmpty();
        assertThatThrownBy(() -> Names.checkName("")).hasMessage("a destination name is empty");
    }

    private static void refused(String name, String why) {
        assertThatThrownBy(() -> Names.checkName(name))
                .isInstanceOfSatisfying(
                        ProtocolException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_DESTINATION))
                .hasMessageStartingWith("a destination name ")
                .hasMessageContaining(why);
        assertThatThrownBy(() -> Names.checkClientId(name))
                .isInstanceOfSatisfying(
                        ProtocolException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CLIENT_ID))
                .hasMessageStartingWith("a client id ")
                .hasMessageContaining(why);
    }
}
