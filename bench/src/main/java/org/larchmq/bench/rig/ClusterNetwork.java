package org.larchmq.bench.rig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A network namespace for each broker, joined by a bridge in the rig's own. Packets are lost without a word, in one direction
 * between two ends, by giving the sender a wrong hardware address. That needs no packet filter, and no root under {@code unshare -rn}.
 */
final class ClusterNetwork {
    /** The number of the end where the rig and its clients are. */
    static final int CLIENTS = -1;

    private static final String DEVICE = "lan", NOBODY = "02:00:00:00:de:ad";

    /** Columns of /proc/net/dev. */
    private static final int RECEIVED_BYTES = 1, RECEIVED_PACKETS = 2;

    private static final int ETHERNET_HEADER_BYTES = 14;

    private final List<Process> holders = new ArrayList<>();

    static void checkMachine() throws InterruptedException {
        for (String tool : List.of("ip", "unshare", "nsenter")) {
            if (Shell.find(tool).isEmpty()) throw new RigSkipped(tool + " is not installed");
        }
        if (Shell.isRoot() && Shell.mustRun(ipPath(), "link", "show", "up").isBlank()) return;
        throw new RigSkipped(
                "faults of the network need a network of their own; begin the command with 'unshare -rn', or"
                        + " as root with 'unshare -n'");
    }

    private static String ipPath() {
        return Shell.find("ip").orElseThrow().toString();
    }

    ClusterNetwork(Rig rig, int brokers) throws IOException, InterruptedException {
        ip(CLIENTS, "link add " + DEVICE + " type bridge");
        bringUp(CLIENTS);
        for (int end = 0; end < brokers; end++) {
            Process holder = new ProcessBuilder("unshare", "-n", "sh", "-c", "echo; exec cat").start();
            rig.atEnd(holder::destroy);
            if (holder.getInputStream().read() < 0) throw new RigSkipped("no network namespace can be made");
            holders.add(holder);
            ip(CLIENTS, "link add port" + end + " type veth peer name " + DEVICE + " netns " + holder.pid());
            ip(CLIENTS, "link set port" + end + " master " + DEVICE + " up");
            bringUp(end);
        }
    }

    private void bringUp(int end) throws InterruptedException {
        ip(end, "link set lo up");
        ip(end, "address add " + host(end) + "/24 dev " + DEVICE);
        ip(end, "link set " + DEVICE + " up");
    }

    static String host(int end) {
        return "192.0.2." + (10 + end);
    }

    /** What a command begins with that is to run at an end. */
    List<String> enter(int end) {
        return end == CLIENTS
                ? List.of()
                : List.of("nsenter", "-n", "-t", Long.toString(holders.get(end).pid()));
    }

    void drop(int from, int to) throws InterruptedException {
        ip(from, "neighbour replace " + host(to) + " lladdr " + NOBODY + " dev " + DEVICE + " nud permanent");
    }

    void heal() throws InterruptedException {
        for (int end = CLIENTS; end < holders.size(); end++)
            ip(end, "neighbour flush dev " + DEVICE + " nud permanent");
    }

    /** Caps each broker's bandwidth in both directions. The queue is long enough to drop nothing. */
    void cap(int megabitsPerSecond) throws InterruptedException {
        shape("replace", " tbf rate " + megabitsPerSecond + "mbit burst 32kb limit 8mb");
    }

    void removeCap() throws InterruptedException {
        shape("delete", "");
    }

    private void shape(String action, String discipline) throws InterruptedException {
        for (int end = 0; end < holders.size(); end++) {
            run(CLIENTS, "tc", "qdisc " + action + " dev port" + end + " root" + discipline);
            run(end, "tc", "qdisc " + action + " dev " + DEVICE + " root" + discipline);
        }
    }

    /** Bytes that the bridge has received from brokers, less those for clients, which it counts without Ethernet headers. */
    static long bytesBetweenBrokers() throws IOException {
        long bytes = 0;
        for (String line : Files.readAllLines(Path.of("/proc/net/dev"))) {
            String[] fields = line.strip().split("[:\\s]+");
            if (fields[0].startsWith("port"))
                bytes += Long.parseLong(fields[RECEIVED_BYTES])
                        - ETHERNET_HEADER_BYTES * Long.parseLong(fields[RECEIVED_PACKETS]);
            else if (fields[0].equals(DEVICE)) bytes -= Long.parseLong(fields[RECEIVED_BYTES]);
        }
        return bytes;
    }

    private void ip(int end, String arguments) throws InterruptedException {
        run(end, "ip", arguments);
    }

    private void run(int end, String tool, String arguments) throws InterruptedException {
        List<String> command = new ArrayList<>(enter(end));
        command.add(Shell.find(tool).orElseThrow().toString());
        command.addAll(List.of(arguments.split(" ")));
        Shell.mustRun(command.toArray(String[]::new));
    }
}
