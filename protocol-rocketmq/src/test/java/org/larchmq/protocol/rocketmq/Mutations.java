package org.larchmq.protocol.rocketmq;

import java.util.Arrays;
import java.util.Random;
import java.util.function.Consumer;

/** Seeded damage to valid input. */
public final class Mutations {
    private Mutations() {}

    public static void forEach(byte[] valid, int count, Consumer<byte[]> check) {
        for (int seed = 0; seed < (Boolean.getBoolean("soak") ? 20 * count : count); seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            byte[] damaged =
                    Arrays.copyOf(valid, random.nextInt(8) == 0 ? 1 + random.nextInt(valid.length) : valid.length);
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                int at = random.nextInt(damaged.length);
                damaged[at] = (byte) (random.nextBoolean() ? random.nextInt() : damaged[at] ^ (1 << random.nextInt(8)));
            }
            try {
                check.accept(damaged);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed=" + seed, e);
            }
        }
    }
}
