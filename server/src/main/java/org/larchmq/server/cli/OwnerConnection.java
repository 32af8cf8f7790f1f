package org.larchmq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.jms.JMSContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import javax.naming.NamingException;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Caller;
import org.larchmq.cluster.link.Addresses;
import org.larchmq.cluster.member.Directory;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.process.RunningBroker;
import org.larchmq.server.security.LocalSecret;
import org.larchmq.server.security.OwnerLogins;
import org.larchmq.store.io.NioDisk;
import org.larchmq.tls.TlsFiles;

/** Connects a messaging client as the owner of a data directory, also to destinations that other brokers serve. */
@NullMarked
final class OwnerConnection {
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(10);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final int PROBE_MILLIS = 2_000;

    private OwnerConnection() {}

    static JMSContext open(Path directory, Map<String, String> options, int sessionMode)
            throws IOException, NamingException {
        RunningBroker local = BrokerTarget.in(directory);
        // A connection to the wildcard address would leave from the machine's external address.
        String host = InetAddress.getByName(local.host()).isAnyLocalAddress() ? "127.0.0.1" : local.host();
        String localUrl = "tcp://" + Addresses.text(host, local.port());
        // The broker accepts its own secret only over loopback, because that is sent unencrypted.
        if (InetAddress.getByName(host).isLoopbackAddress() && !needsOtherBrokers(directory, local))
            return ClientCommands.connectionFactory(localUrl, options)
                    .createContext(Caller.OWNER, local.secret(), sessionMode);
        if (local.adminUrl().isEmpty()) {
            throw new CommandException(
                    ExitCodes.FAILED,
                    "the broker on " + directory + " listens only on " + host + ", where --data needs its admin.port,"
                            + " which is off. Remedy: give --url and --user");
        }
        String id = UUID.randomUUID().toString();
        String password = LocalSecret.random().text();
        // 256 random bits cannot be guessed, so a costly hash would only delay the command
        String verifier =
                ScramVerifier.of(password, ScramVerifier.MIN_ITERATIONS).text();
        Map<String, Object> admission = admit(local, id, verifier);
        Object tlsAddress = admission.get("tlsAddress");
        // with TLS, the other brokers' plaintext ports are on their own loopback
        TlsFiles tls = Directory.tlsOf(directory);
        String url = tls == null || "".equals(tlsAddress) ? localUrl : "tls://" + tlsAddress + options(tls);
        Map<String, String> mapped = new HashMap<>(options);
        mapped.put("addressMap", addressMap(admission));
        return ClientCommands.connectionFactory(url, mapped)
                .createContext(OwnerLogins.PREFIX + id, password, sessionMode);
    }

    /** Bypasses addresses that are advertised for clients outside the brokers' network, such as a container's published ports. */
    private static String addressMap(Map<String, Object> admission) {
        StringJoiner pairs = new StringJoiner(",");
        for (Map<String, Object> leader : Json.objects(admission.getOrDefault("leaders", List.of()))) {
            String advertised = String.valueOf(leader.get("advertised"));
            if (!advertised.equals(leader.get("direct")) && !isReachable(Addresses.parse(advertised)))
                pairs.add(advertised + "=" + leader.get("direct"));
        }
        return pairs.toString();
    }

    /** A loopback address never counts: inside a container, another broker than the advertised one may listen there. */
    private static boolean isReachable(InetSocketAddress advertised) {
        try (Socket probe = new Socket()) {
            InetAddress host = InetAddress.getByName(advertised.getHostString());
            if (host.isLoopbackAddress()) return false;
            probe.connect(new InetSocketAddress(host, advertised.getPort()), PROBE_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Creates the temporary login. That needs a leader, so it waits for an election that is in progress. */
    private static Map<String, Object> admit(RunningBroker local, String id, String verifier) throws IOException {
        AdminClient admin = AdminClient.of(local);
        long deadline = System.nanoTime() + ELECTION_WAIT.toNanos();
        while (true) {
            try {
                return admin.call("connection admit", Map.of("id", id, "verifier", verifier));
            } catch (AdminException e) {
                boolean mayPass = e.error() == AdminError.NOT_LEADER || e.error() == AdminError.NOT_READY;
                if (!mayPass || System.nanoTime() - deadline >= 0) throw e;
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    /** False also if the broker cannot be asked; its own secret is then tried. */
    private static boolean needsOtherBrokers(Path directory, RunningBroker local) {
        if (local.adminUrl().isEmpty() || !Directory.isMember(NioDisk.readOnly(directory))) return false;
        try {
            AdminClient admin = AdminClient.of(local);
            boolean leads = "leader"
                    .equals(Json.object(admin.call("cluster status", Map.of()).get("cluster"))
                            .get("answers"));
            return !leads || admin.call("status", Map.of()).containsKey(ShardFields.SHARD);
        } catch (IOException | AdminException e) {
            return false;
        }
    }

    private static String options(TlsFiles tls) throws IOException {
        StringJoiner query = new StringJoiner("&", "?", "");
        Json.of(
                        "trust",
                        tls.trust(),
                        "trustPassword",
                        tls.trustPassword().read(),
                        "certificate",
                        tls.certificate(),
                        "key",
                        tls.key(),
                        "keyPassword",
                        tls.keyPassword().read())
                .forEach((name, value) -> {
                    if (value != null && !value.equals(""))
                        query.add(name + "="
                                + URLEncoder.encode(value.toString(), UTF_8).replace("+", "%20"));
                });
        return query.toString();
    }
}
