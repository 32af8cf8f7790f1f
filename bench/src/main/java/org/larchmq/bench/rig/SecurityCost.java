package org.larchmq.bench.rig;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.larchmq.bench.perf.Traffic;
import org.larchmq.bench.support.DurationConverter;
import org.larchmq.bench.support.Jndi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the rates of neighbouring turns, so that a machine whose speed drifts cancels out. */
@Command(name = "security-cost", description = "Measure the cost of authorization and of TLS.")
final class SecurityCost extends Rig {
    private static final double LEAST_WITH_PERMISSIONS = 0.99, LEAST_WITH_TLS = 0.7;
    private static final int OTHER_GRANTS = 99; // a role has at most 100
    private static final String USER = "shop";
    private static final Duration RUN_UP = Duration.ofMillis(200);

    enum Part {
        BLOCKING_1(new Traffic.Shape(1, 2, 0, 0)),
        BLOCKING_8(new Traffic.Shape(8, 2, 0, 0)),
        ASYNC(new Traffic.Shape(2, 2, 1000, 0)),
        TRANSACTIONS(new Traffic.Shape(2, 2, 0, 0, 100));

        private final Traffic.Shape shape;

        Part(Traffic.Shape shape) {
            this.shape = shape;
        }
    }

    @Option(names = "--parts", split = ",", description = "${COMPLETION-CANDIDATES}")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--rounds", defaultValue = "31", description = "of each part, with one turn for each broker")
    private int rounds;

    @Option(names = "--warm-up-rounds", defaultValue = "12", description = "unmeasured rounds before those")
    private int warmUpRounds;

    @Option(names = "--time", defaultValue = "500ms", converter = DurationConverter.class, description = "of one turn")
    private Duration time;

    @Mixin
    private final Goals goals = new Goals();

    private record Side(BrokerProcess broker, ConnectionFactory factory) {}

    @Override
    void run() throws Exception {
        Path files = work.resolve("certificates");
        Path certificate = files.resolve("certificate.pem");
        larchmq("tls", "self-signed", files.toString(), "--name", "localhost");
        BrokerProcess.Spec open = broker(work.resolve("open"));
        BrokerProcess.Spec guarded = broker(work.resolve("permissions")).at(port + 10);
        BrokerProcess.Spec encrypted = broker(work.resolve("tls"))
                .at(port + 20)
                .with("tls.certificate=" + certificate, "tls.key=" + files.resolve("key.pem"));
        List<Side> sides = List.of(
                side(startBroker(open), open.url()),
                startGuarded(guarded, guarded.url() + "?"),
                startGuarded(encrypted, "tls://localhost:" + (encrypted.port() + 3) + "?trust=" + certificate + "&"));
        for (Part part : parts) {
            progress(parts.indexOf(part), parts.size());
            compare(part, sides);
        }
        for (Side side : sides) checkAndStop(side.broker);
    }

    private Side side(BrokerProcess broker, String url) {
        return new Side(broker, Jndi.connectionFactory(jndiFactory, url, "ConnectionFactory"));
    }

    /** @param url ends where a further option can follow */
    private Side startGuarded(BrokerProcess.Spec brokerSpec, String url) throws IOException, InterruptedException {
        BrokerProcess broker = startBroker(brokerSpec.with("security.anonymous=false"));
        String password = UUID.randomUUID().toString();
        var api = new AdminApi(brokerSpec.data());
        api.post("role/add", Map.of("role", USER));
        for (int i = 0; i < OTHER_GRANTS; i++) api.post("permission/grant", everything(USER, "other" + i + ".#"));
        api.post("permission/grant", everything(USER, Traffic.QUEUE + ".#"));
        api.post("permission/revoke", everything("loopback", "#"));
        api.post("user/set", Map.of("user", USER, "password", password, "roles", List.of(USER)));
        return side(broker, url + "user=" + USER + "&password=" + password);
    }

    private static Map<String, String> everything(String role, String pattern) {
        return Map.of("role", role, "permissions", "all", "pattern", pattern);
    }

    /** @param sides the open broker, the one with permissions, and the one with TLS */
    private void compare(Part part, List<Side> sides) throws InterruptedException, JMSException {
        List<Double> withPermissions = new ArrayList<>();
        List<Double> withTls = new ArrayList<>();
        List<Side> order = new ArrayList<>(sides);
        for (int round = 1 - warmUpRounds; round <= rounds; round++) {
            Collections.shuffle(order, random); // what a broker still does after its turn must hit the others alike
            Map<Side, Double> rates = new HashMap<>();
            for (Side side : order) rates.put(side, sentPerSecond(side, part));
            if (round < 1) continue;
            double open = rates.get(sides.get(0));
            double guarded = rates.get(sides.get(1));
            double tls = rates.get(sides.get(2));
            withPermissions.add(guarded / open);
            withTls.add(tls / guarded);
            say("%s round %2d   open %,7.0f/s   permissions %,7.0f/s   TLS %,7.0f/s", part, round, open, guarded, tls);
        }
        goals.judge(
                this,
                Goals.ratio(part + " with permissions, compared with none", withPermissions, LEAST_WITH_PERMISSIONS));
        goals.judge(this, Goals.ratio(part + " with TLS, compared with none", withTls, LEAST_WITH_TLS));
    }

    private double sentPerSecond(Side side, Part part) throws InterruptedException, JMSException {
        try (var traffic = new Traffic(side.factory, part.shape)) {
            Thread.sleep(RUN_UP.toMillis());
            traffic.take();
            Thread.sleep(time.toMillis());
            double perSecond = traffic.take().sentPerSecond();
            String wrong = traffic.finish();
            if (wrong.isEmpty()) return perSecond;
            throw new RigException("the load on " + side.broker.spec().data() + " has failed: " + wrong);
        }
    }
}
