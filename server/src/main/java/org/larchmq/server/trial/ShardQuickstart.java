package org.larchmq.server.trial;

import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.naming.NamingException;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.json.Json;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.process.RunningBroker;

/** Adds a shard under ordered load, kills its leader, and checks that no order was lost, duplicated or reordered. */
@NullMarked
public record ShardQuickstart(Path home, PrintWriter out, Clients clients) {
    public interface Clients {
        ConnectionFactory connectTo(String url) throws NamingException;
    }

    /** @throws TrialException if a check fails */
    public void run() throws InterruptedException, IOException, NamingException {
        try (Sandbox sandbox = new Sandbox(home, "quickstart")) {
            out.println("What happens to ordered messages when a cluster gains a shard:\n");
            ClusterBroker main = ClusterBroker.launch(sandbox, "main", "--bootstrap", "--set", "cluster.replicas=1");
            main.awaitReady();
            OrderedLoad load = new OrderedLoad(clients.connectTo("failover:(" + main.url() + ")"));
            load.awaitTraffic();
            out.println("1. The shard 'main' serves the queue 'orders'. A producer sends the orders of "
                    + OrderedLoad.CUSTOMERS
                    + " customers,\n   each a message group, and a transacted consumer checks their order.");

            List<ClusterBroker> replicas = addShard(sandbox, main);
            out.println(
                    "2. Three more brokers have joined as the shard 'b':\n   larchmq start --cluster quickstart --shard b --seed "
                            + main.address() + " [--bootstrap]");

            AdminClient admin = AdminClient.of(RunningBroker.read(main.data()).orElseThrow());
            admin.call("placement set", Map.of("pattern", OrderedLoad.QUEUE, "shards", "main,b", "by", "key"));
            load.awaitTraffic();
            out.println(
                    "3. larchmq placement set orders --shards main,b --by key\n   The clients kept running, and 'b' has taken "
                            + ordersOnNewShard(admin) + " orders so far.");

            ClusterBroker killed = ClusterQuickstart.leader(replicas);
            killed.process().kill();
            ClusterBroker next = ClusterQuickstart.leader(
                    replicas.stream().filter(broker -> !broker.equals(killed)).toList());
            load.awaitTraffic();
            out.println("4. The leader of 'b', broker " + killed.name() + ", was killed (kill -9), and " + next.name()
                    + " took over.");

            out.println("\nAll " + load.finish()
                    + " orders arrived once, and each customer's in order. Next: docs/operate/scale-out.md.");
        }
    }

    private static List<ClusterBroker> addShard(Sandbox sandbox, ClusterBroker main) throws InterruptedException {
        ClusterBroker first =
                ClusterBroker.launch(sandbox, "b1", "--shard", "b", "--seed", main.address(), "--bootstrap");
        first.awaitReady();
        List<ClusterBroker> replicas = new ArrayList<>(List.of(first));
        for (String name : List.of("b2", "b3"))
            replicas.add(ClusterBroker.launch(sandbox, name, "--shard", "b", "--seed", main.address()));
        for (ClusterBroker replica : replicas) replica.awaitReady();
        ClusterBroker.awaitInStep(replicas);
        return replicas;
    }

    private static long ordersOnNewShard(AdminClient admin) throws IOException, InterruptedException {
        for (int second = 0; second < Sandbox.PATIENCE_SECONDS; second++) {
            if (Json.object(admin.call("overview", Map.of("shard", "b")).get("counts"))
                                    .get("in")
                            instanceof Long orders
                    && orders > 0) return orders;
            TimeUnit.SECONDS.sleep(1);
        }
        throw new TrialException("the shard 'b' has received no orders");
    }
}
