package org.larchmq.cluster.group;

import java.io.IOException;
import java.net.InetAddress;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.NAKACK4;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UNICAST4;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.dns.DNS_PING;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.larchmq.cluster.link.MutualTls;

/**
 * Builds the protocol stack. The transport reports closed connections itself, in place of FD_SOCK2, whose own port has no TLS.
 * Messages are few and small, so there is no fragmentation. The timers are slow: the quorum notices a silent leader by itself,
 * and {@link Group} hastens a merge while one is likely.
 *
 * @param tls null for none
 */
record Protocols(GroupSettings settings, String boundHost, String advertisedHost, MutualTls tls) {
    /** Returns new protocols, from the transport up. Times are in milliseconds. {@link KnownHeaders} lists their headers. */
    List<Protocol> stack(Consumer<Exception> failures) throws IOException, SQLException {
        return List.of(
                transport(),
                discovery(failures),
                new MERGE3().setMinInterval(10_000).setMaxInterval(30_000),
                new FD_ALL3().setTimeout(30_000).setInterval(10_000),
                new VERIFY_SUSPECT2().setTimeout(500),
                new NAKACK4().capacity(256).useMcastXmit(false).setXmitInterval(5_000),
                new UNICAST4().capacity(256).setXmitInterval(5_000),
                new GMS().printLocalAddress(false).setJoinTimeout(1_000).setMaxJoinAttempts(3));
    }

    private TCP transport() throws IOException {
        TCP tcp = new GuardedTransport();
        InetAddress bound = InetAddress.getByName(boundHost);
        tcp.setBindAddress(bound);
        tcp.setExternalAddr(InetAddress.getByName(advertisedHost));
        tcp.setBindPort(settings.port());
        tcp.setPortRange(0);
        tcp.setBundlerType("transfer-queue"); // the default keeps large buffers for each address that a peer invents
        tcp.setPeerAddrReadTimeout(3_000);
        tcp.setTimeServiceInterval(5_000);
        tcp.enableSuspectEvents(true);
        tcp.getThreadPool().setMaxThreads(16);
        if (tls != null) tcp.setSocketFactory(new TlsSockets(tls));
        return tcp;
    }

    private Protocol discovery(Consumer<Exception> failures) throws IOException, SQLException {
        String how = settings.discovery();
        if (how.equals(GroupSettings.SEEDS)) return new Seeds();
        if (how.startsWith(GroupSettings.DNS))
            return new DNS_PING().setValue("dns_query", how.substring(GroupSettings.DNS.length()));
        String user = settings.user().isEmpty() ? null : settings.user();
        String password = user == null ? null : settings.password().read();
        return JdbcDiscovery.open(how, user, password, failures);
    }

    /** Asks the brokers that the links have found. They say their ports, so that any free one will do. */
    private static final class Seeds extends TCPPING {
        Seeds() {
            setId(ClassConfigurator.getProtocolId(TCPPING.class));
            setPortRange(0);
        }

        @Override
        public boolean isDynamic() {
            return true;
        }
    }
}
