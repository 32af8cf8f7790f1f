package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StagedMessagesTest {
    private static StagedMessage any(Random random) {
        boolean isDelayed = random.nextInt(20) == 0;
        return new StagedMessage(
                random.nextInt(),
                random.nextInt(10),
                random.nextBoolean(),
                random.nextBoolean(),
                random.nextLong(),
                random.nextInt(),
                random.nextInt(),
                random.nextInt(),
                isDelayed ? random.nextLong() | 1 : 0,
                isDelayed ? random.nextLong() : 0,
                isDelayed ? random.nextLong() : 0);
    }

    @Test
    void itBehavesLikeAListOfObjects() {
        Predicate<StagedMessage> isUrgent = message -> message.priority() > 6;
        for (int seed = 0; seed < (Boolean.getBoolean("soak") ? 100 : 20); seed++) {
            Random random = new Random(seed);
            List<StagedMessage> packed = new StagedMessages(7);
            List<StagedMessage> model = new ArrayList<>();
            for (int step = 0; step < 200; step++) {
                StagedMessage message = any(random);
                int dice = random.nextInt(100);
                if (dice == 0) {
                    packed.clear();
                    model.clear();
                } else if (dice < 5) {
                    assertThat(packed.removeIf(isUrgent)).isEqualTo(model.removeIf(isUrgent));
                } else if (dice < 25 && !model.isEmpty()) {
                    int index = random.nextInt(model.size());
                    assertThat(packed.set(index, message)).isEqualTo(model.set(index, message));
                } else {
                    packed.add(message);
                    model.add(message);
                }
                assertThat(packed).as("seed %d, step %d", seed, step).isEqualTo(model);
            }
        }
    }

    @Test
    void itsDestinationsFollowEveryChange() {
        Random random = new Random(1);
        List<StagedMessage> candidates =
                Stream.generate(() -> any(random)).limit(8).toList();
        StagedMessages packed = new StagedMessages(7);
        for (int step = 0; step < 500; step++) {
            StagedMessage message = candidates.get(random.nextInt(candidates.size()));
            switch (packed.isEmpty() ? 0 : random.nextInt(3)) {
                case 0 -> packed.add(message);
                case 1 -> packed.set(random.nextInt(packed.size()), message);
                default -> packed.removeIf(message::equals);
            }
            for (StagedMessage each : candidates)
                assertThat(packed.hasMessagesFor(each.destinationId())).isEqualTo(packed.contains(each));
        }
    }

    @Test
    void changesInAnyPieceAreKept() {
        Random random = new Random(1);
        StagedMessages packed = new StagedMessages(7);
        List<StagedMessage> model = new ArrayList<>();
        for (int step = 0; step < 3 * StagedMessages.PIECE_MESSAGES + 5; step++) {
            model.add(any(random));
            packed.add(model.get(step));
            if (random.nextInt(50) > 0) continue;
            int index = random.nextInt(model.size());
            StagedMessage other = any(random);
            assertThat(packed.set(index, other)).isEqualTo(model.set(index, other));
            if (random.nextBoolean()) continue;
            long oldest = model.stream()
                    .mapToLong(StagedMessage::physicalOffset)
                    .min()
                    .orElseThrow();
            assertThat(packed.oldestOffset()).isEqualTo(oldest);
        }
        assertThat(List.copyOf(packed)).isEqualTo(model);
        packed.removeIf(StagedMessage::isVolatile);
        model.removeIf(StagedMessage::isVolatile);
        assertThat(List.copyOf(packed)).isEqualTo(model);
    }

    @Test
    void spareRoomIsNotReadAsAMessage() {
        assertThatThrownBy(() -> new StagedMessages(7).get(0)).isInstanceOf(IndexOutOfBoundsException.class);
    }
}
