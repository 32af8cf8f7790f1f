package org.larchmq.bench.rig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import org.larchmq.bench.rig.ClusterProcesses.Node;

/** A disk for each broker that can fill up, hang and lose power: ext4 in a file on XFS, as in {@link PowerCut}. Needs root. */
final class ClusterDisks {
    private static final long DISK_BYTES = 1L << 30;
    /** Shows one broker a boot id of its own, which is how it learns that its machine has stopped. */
    private static final String WITH_BOOT_ID = "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && exec \"$@\"";

    private final Path images;

    static void checkMachine() throws InterruptedException {
        LoopDisk.checkMachine("mkfs.xfs", "mkfs.ext4", "losetup", "fsfreeze", "fallocate", "unshare");
    }

    ClusterDisks(Rig rig, List<Node> nodes) throws IOException, InterruptedException {
        images = rig.work.resolve("xfs");
        LoopDisk.format(
                rig.work.resolve("xfs.img"), 4 * nodes.size() * DISK_BYTES, "mkfs.xfs", "-q", "-f", "-m", "reflink=1");
        rig.atEnd(() -> LoopDisk.unmount(images));
        LoopDisk.mount(rig.work.resolve("xfs.img"), images);
        for (Node node : nodes) {
            LoopDisk.format(image(node), DISK_BYTES, "mkfs.ext4", "-q", "-F", "-m", "0");
            LoopDisk.mount(image(node), mount(node));
            rig.atEnd(() -> {
                heal(node);
                LoopDisk.unmount(mount(node));
            });
            String bootId = newBootId(node).toString();
            node.spec =
                    node.spec.under("unshare", "--mount", "--propagation=private", "sh", "-c", WITH_BOOT_ID, bootId);
        }
    }

    private static Path newBootId(Node node) throws IOException {
        return Files.writeString(node.spec.log().resolveSibling("boot-id"), UUID.randomUUID() + "\n");
    }

    private Path image(Node node) {
        return images.resolve(node.number + ".img");
    }

    private static Path mount(Node node) {
        return node.spec.data().getParent();
    }

    void fill(Node node) throws InterruptedException {
        // fails when it has taken everything
        Shell.run(
                "fallocate",
                "-l",
                Long.toString(DISK_BYTES),
                mount(node).resolve("filler").toString());
    }

    void hang(Node node) throws InterruptedException {
        Shell.mustRun("mountpoint", "-q", mount(node).toString()); // never the machine's own file system
        Shell.mustRun("fsfreeze", "-f", mount(node).toString());
    }

    void heal(Node node) throws InterruptedException {
        Shell.run("fsfreeze", "-u", mount(node).toString());
        Shell.run("rm", "-f", mount(node).resolve("filler").toString());
    }

    /** Takes from the disks of brokers that were just killed what the kernel had not written yet, and changes their boot ids. */
    void losePower(List<Node> nodes) throws IOException, InterruptedException {
        for (Node node : nodes)
            Shell.mustRun("cp", "--reflink=always", image(node).toString(), image(node) + ".cut");
        for (Node node : nodes) {
            LoopDisk.unmount(mount(node));
            Files.move(Path.of(image(node) + ".cut"), image(node), StandardCopyOption.REPLACE_EXISTING);
            LoopDisk.mount(image(node), mount(node));
            newBootId(node);
        }
    }
}
