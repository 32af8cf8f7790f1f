package org.larchmq.store.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DraftDiskTest {
    private static final List<String> PATHS = List.of("d/a", "d/b", "d/c");

    @Test
    void aDraftBehavesLikeADiskAndLeavesTheOriginalAlone() {
        for (long seed = 1; seed <= 30; seed++) {
            Disk original = filled(seed), model = filled(seed), draft = new DraftDisk(original);
            Random steps = new Random(seed);
            for (int step = 0; step < 20; step++) {
                long change = steps.nextLong();
                change(model, new Random(change));
                change(draft, new Random(change));
                assertThat(contents(draft)).as("seed %d, step %d", seed, step).isEqualTo(contents(model));
            }
            assertThat(contents(original)).as("seed %d", seed).isEqualTo(contents(filled(seed)));
        }
    }

    private static Disk filled(long seed) {
        Disk disk = new MemoryDisk(16L << 20);
        disk.createDirectories("d");
        Random random = new Random(seed);
        for (String path : PATHS) write(disk, path, random);
        return disk;
    }

    private static void change(Disk disk, Random random) {
        int which = random.nextInt(PATHS.size());
        String path = PATHS.get(which);
        switch (disk.exists(path) ? random.nextInt(8) : -1) {
            case 0 -> disk.delete(path);
            case 1 -> disk.rename(path, PATHS.get((which + 1) % PATHS.size()));
            case 2, 3 -> {
                try (DiskFile file = disk.open(path, false)) {
                    file.truncate(random.nextInt(64) << 10);
                }
            }
            default -> write(disk, path, random);
        }
    }

    private static void write(Disk disk, String path, Random random) {
        byte[] bytes = new byte[1 + random.nextInt(40_000)];
        if (random.nextInt(4) > 0) random.nextBytes(bytes);
        try (DiskFile file = disk.open(path, true)) {
            file.write(ByteBuffer.wrap(bytes), random.nextInt(40_000));
        }
    }

    private static Map<String, ByteBuffer> contents(Disk disk) {
        Map<String, ByteBuffer> contents = new TreeMap<>();
        for (String name : disk.list("d")) {
            try (DiskFile file = disk.open("d/" + name, false)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size() + 1);
                file.read(bytes, 0);
                contents.put(name, bytes.flip());
            }
        }
        return contents;
    }
}
