package org.larchmq.server.config;

import static org.larchmq.server.config.SettingType.CERTIFICATES;
import static org.larchmq.server.config.SettingType.COMPRESSIONS;
import static org.larchmq.server.config.SettingType.DURATION;
import static org.larchmq.server.config.SettingType.DURATIONS;
import static org.larchmq.server.config.SettingType.FLUSH;
import static org.larchmq.server.config.SettingType.LIST;
import static org.larchmq.server.config.SettingType.SIZE;
import static org.larchmq.server.config.SettingType.SWITCH;
import static org.larchmq.server.config.SettingType.TEXT;
import static org.larchmq.server.config.SettingType.UNDECIDED;
import static org.larchmq.server.config.SettingType.WHOLE_NUMBER;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.larchmq.broker.settings.BrokerSettings.Limits;
import org.larchmq.broker.settings.BrokerSettings.Network;
import org.larchmq.broker.settings.BrokerSettings.Schedule;
import org.larchmq.broker.settings.BrokerSettings.Store;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.EditDistance;
import org.larchmq.broker.settings.HalfSettings;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.cluster.member.ClusterSettings;

/**
 * The table of all settings, in the order in which they are documented. The commented {@code larchmq.yaml},
 * {@code docs/reference/configuration.md} and the output of {@code larchmq config} come from it; defaults come from broker-core.
 */
public final class SettingKeys {
    private static final List<SettingKey> TABLE = new ArrayList<>();

    static final SettingKey HOST = key(
            "network.host",
            TEXT,
            Network.DEFAULT.host(),
            "Address to listen on. One that other machines reach needs tls.certificate and security.anonymous: false; they"
                    + " connect to network.tlsPort then, and network.port stays on 127.0.0.1.");
    static final SettingKey PORT =
            key("network.port", WHOLE_NUMBER, Network.DEFAULT.port(), "TCP port to listen on; 0 takes any free one.");
    static final SettingKey TLS_PORT = auto(
            "network.tlsPort",
            WHOLE_NUMBER,
            "takes network.port plus 3, or any free one if that is 0",
            "TCP port for clients with TLS, when tls.certificate is set.");
    static final SettingKey INSECURE = key(
            "network.insecure",
            SWITCH,
            false,
            "Whether other machines may connect without TLS, and without a login if security.anonymous is true. Only for a"
                    + " network in which you trust everybody.");
    static final SettingKey IO_THREADS = key(
            "network.ioThreads",
            WHOLE_NUMBER,
            Network.DEFAULT.ioThreads(),
            "Event loops that serve connections; the first of them also runs the shard.");
    static final SettingKey POLL = key(
            "network.poll",
            SWITCH,
            Network.DEFAULT.tuning().poll(),
            "Whether event loops stay awake for up to 50 microseconds while requests follow each other closely. Blocking sends are"
                    + " faster then, and take more processor time.");
    static final SettingKey GATHER_DELIVERIES = key(
            "network.gatherDeliveries",
            SWITCH,
            Network.DEFAULT.tuning().gatherDeliveries(),
            "Whether deliveries wait for up to 500 microseconds to leave together, while several connections get more than"
                    + " 2,000 a second each. That raises the rate of topics and of queues with several consumers. On Linux only.");
    static final SettingKey MAX_CONNECTIONS = key(
            "network.maxConnections",
            WHOLE_NUMBER,
            Network.DEFAULT.maxConnections(),
            "Connections at the same time; the next one is refused with an error.");
    static final SettingKey HANDSHAKE_TIMEOUT = key(
            "network.handshakeTimeout",
            DURATION,
            Network.DEFAULT.handshakeTimeoutMillis(),
            "A connection that has not logged in by then is closed.");
    static final SettingKey HEARTBEAT = key(
            "network.heartbeat",
            DURATION,
            Network.DEFAULT.heartbeatMillis(),
            "Silence after which a client has to give a sign of life; after three of them it is given up."
                    + " At least 100ms; 0 for never.");
    static final SettingKey SEND_WINDOW = key(
            "network.sendWindow",
            SIZE,
            Network.DEFAULT.sendWindowBytes(),
            "Unconfirmed bytes of messages one connection may have under way.");
    static final SettingKey COMPRESSION = key(
            "network.compression",
            COMPRESSIONS,
            Network.DEFAULT.compression(),
            "How clients that ask for it may compress the bodies of messages they send; none: they send them as they are."
                    + " Whoever receives such messages needs the library.");

    static final SettingKey TLS_CERTIFICATE = optional(
            "tls.certificate",
            TEXT,
            "has none, and so no TLS",
            "File of the broker's certificate and those that it is signed with, in PEM or PKCS12; a relative name is one in"
                    + " the data directory, as for the other files of TLS. A file that is replaced counts for new"
                    + " connections within 10 s.");
    static final SettingKey TLS_KEY = auto(
            "tls.key",
            TEXT,
            "looks for it in the file of the certificate",
            "File of the certificate's private key: PKCS#8 in PEM, also encrypted.");
    static final SettingKey TLS_KEY_PASSWORD =
            optional("tls.keyPasswordFile", TEXT, "has none", "File with the password of an encrypted key.");
    static final SettingKey TLS_TRUST = optional(
            "tls.trust",
            TEXT,
            "trusts none",
            "File of the certificates that those of clients and of other brokers must be, or be signed with.");
    static final SettingKey TLS_TRUST_PASSWORD = optional(
            "tls.trustPasswordFile",
            TEXT,
            "no password",
            "File that contains the password of a PKCS12 or JKS trust store.");
    static final SettingKey CLIENT_CERTIFICATES = key(
            "tls.clientCertificates",
            CERTIFICATES,
            TlsSettings.NONE.clientCertificates(),
            "Whether clients show a certificate. One that is shown must be trusted.");
    static final SettingKey PACE_HANDSHAKES = key(
            "tls.paceHandshakes",
            SWITCH,
            TlsSettings.NONE.paceHandshakes(),
            "Whether an address has to wait whose handshakes lead to no login. Switch it off behind a load balancer that"
                    + " hides the addresses of clients and has limits of its own.");
    static final SettingKey USER_FROM_SUBJECT = optional(
            "tls.userFromSubject",
            TEXT,
            "has every client log in with a password",
            "Pattern such as CN=${user},O=Example: a client whose certificate has such a subject is that user, without a"
                    + " password.");

    static final SettingKey STORE_FLUSH = key(
            "store.flush",
            FLUSH,
            Store.DEFAULT.flush(),
            "When a persistent message is confirmed: sync after fdatasync, so that it survives a loss of power; async"
                    + " from the page cache, so that it survives the death of the process only.");
    static final SettingKey FLUSH_INTERVAL = key(
            "store.flushInterval",
            DURATION,
            Store.DEFAULT.flushIntervalMillis(),
            "With store.flush async: longest time until what was written is flushed; in a cluster up to 1s.");
    static final SettingKey SEGMENT_SIZE = auto(
            "store.segmentSize",
            SIZE,
            "chooses by the size of the file system",
            "Size of one commit log file. Up to 16MiB of it are written ahead, so that a full disk shows early.");
    static final SettingKey TAIL_MEMORY = key(
            "store.tailMemory",
            SIZE,
            Store.DEFAULT.tailMemoryBytes(),
            "Newest part of the log kept in direct memory (outside the Java heap), for consumers that keep up.");
    static final SettingKey RESERVED = auto(
            "store.reserved",
            SIZE,
            "or 0 is a twentieth of the file system, at most 512MiB",
            "Free disk space below which messages are refused; consumers go on, and sending resumes by itself.");
    static final SettingKey CHECKPOINT_INTERVAL = key(
            "store.checkpointInterval",
            DURATION,
            Store.DEFAULT.checkpointIntervalMillis(),
            "Time between checkpoints, when there is something new. Shorter ones make a restart faster.");
    static final SettingKey CHECKPOINT_LOG = key(
            "store.checkpointLog",
            SIZE,
            Store.DEFAULT.checkpointLogBytes(),
            "Log written since the last checkpoint that asks for one at once. Four segments do so too.");
    static final SettingKey SCRUB_RATE = key(
            "store.scrubRate",
            SIZE,
            Store.DEFAULT.scrubRateBytes(),
            "Bytes per second at which, after a start, the whole store is read in the background and checked for damage;"
                    + " a disk that is busy or slow is read more slowly. 0 never reads it.");

    static final SettingKey RETENTION_MAX = auto(
            "store.retentionMax",
            SIZE,
            "or 0 is a quarter of the file system",
            "Maximum size of the retained messages of all destinations; the largest are trimmed first. They take up to"
                    + " twice as much disk space, and are trimmed earlier when a disk fills up.");
    static final SettingKey RETENTION_MAX_MESSAGES = auto(
            "store.retentionMaxMessages",
            WHOLE_NUMBER,
            "is one per 40 bytes of heap, at most 50 million",
            "Maximum number of retained messages of all destinations. Rebuilding the catalog takes up to 24 bytes of heap"
                    + " for each.");

    static final SettingKey MAX_MESSAGE = key(
            "limits.maxMessage",
            SIZE,
            Limits.DEFAULT.maxMessageBytes(),
            "Encoded size of one message, headers and properties included. Large bodies go in parts and are never in"
                    + " memory as a whole.");
    static final SettingKey MAX_TRANSACTION = key(
            "limits.maxTransaction",
            SIZE,
            Limits.DEFAULT.maxTransactionBytes(),
            "Encoded size of all messages of one transaction. All transactions that are not decided may together have"
                    + " ten times as much, those of one user five times, those of one connection twice.");
    static final SettingKey MAX_TRANSACTION_MESSAGES = key(
            "limits.maxTransactionMessages",
            WHOLE_NUMBER,
            Limits.DEFAULT.maxTransactionMessages(),
            "Sends of one transaction. All transactions that are not decided may together"
                    + " have sent ten times as many messages, those of one user five times, those of one connection"
                    + " twice.");
    static final SettingKey MEMORY_BUDGET = auto(
            "limits.memoryBudget",
            SIZE,
            "takes a quarter of the Java heap, at least 16MiB",
            "Non-persistent messages kept in memory, a quarter of it for one priority of a queue or topic; beyond it"
                    + " they go through the log.");
    static final SettingKey MAX_DESTINATIONS = key(
            "limits.maxDestinations", WHOLE_NUMBER, Limits.DEFAULT.maxDestinations(), "Queues and topics together.");
    static final SettingKey MAX_CONSUMERS = key(
            "limits.maxConsumersPerConnection",
            WHOLE_NUMBER,
            Limits.DEFAULT.maxConsumersPerConnection(),
            "Consumers one connection may have open.");
    static final SettingKey MAX_UNSETTLED = key(
            "limits.maxUnsettledPerConsumer",
            WHOLE_NUMBER,
            Limits.DEFAULT.maxUnsettledPerConsumer(),
            "Messages one consumer may hold without acknowledging them; then it gets no more.");

    static final SettingKey MAX_DELIVERIES = ofDestinations(DestinationSettings.MAX_DELIVERIES, WHOLE_NUMBER);
    static final SettingKey REDELIVERY_DELAYS = ofDestinations(DestinationSettings.REDELIVERY_DELAYS, DURATIONS);
    static final SettingKey DEAD_LETTER_QUEUE = ofDestinations(DestinationSettings.DEAD_LETTER_QUEUE, TEXT);
    static final SettingKey EXPIRY_QUEUE = ofDestinations(DestinationSettings.EXPIRY_QUEUE, TEXT);

    static final SettingKey MAX_DELAYED = key(
            "schedule.max",
            WHOLE_NUMBER,
            Schedule.DEFAULT.max(),
            "Messages that may wait for their delivery time; the next one is refused with an error. Each takes 13 bytes of"
                    + " memory. Beyond it a tenth more is kept for destinations that have less than a thousandth of it.");

    static final SettingKey CHECK_AFTER = key(
            "transactional.checkAfter",
            DURATION,
            HalfSettings.DEFAULT.checkAfterMillis(),
            "Half messages: time after which somebody is asked how the local transaction has ended; it doubles with each"
                    + " answer that does not decide.");
    static final SettingKey EXECUTE_TIMEOUT = key(
            "transactional.executeTimeout",
            DURATION,
            HalfSettings.DEFAULT.executeTimeoutMillis(),
            "How long a local transaction may run before its sender is asked, too, while the sender's connection lives.");
    static final SettingKey MAX_CHECKS = key(
            "transactional.maxChecks",
            WHOLE_NUMBER,
            HalfSettings.DEFAULT.maxChecks(),
            "Answers that did not decide a half message, after which transactional.undecided does.");
    static final SettingKey UNDECIDED_HALVES = key(
            "transactional.undecided",
            UNDECIDED,
            HalfSettings.DEFAULT.undecided(),
            "What becomes of a half message that nobody could decide: deadLetter sends it to the dead-letter queue, keep"
                    + " leaves it to an operator, rollback forgets it.");
    static final SettingKey MAX_HALVES = key(
            "transactional.max",
            WHOLE_NUMBER,
            HalfSettings.DEFAULT.max(),
            "Half messages that may wait for a decision; the next one is refused with an error."
                    + " Beyond it a tenth more is kept for destinations that have less than a thousandth of it.");

    static final SettingKey CLUSTER_NAME = optional(
            "cluster.name",
            TEXT,
            "is for a broker that stands alone",
            "Name of the cluster that the broker belongs to, the same on all of its brokers. How a cluster is begun and"
                    + " joined stands in docs/operate/cluster.md.");
    static final SettingKey CLUSTER_SEEDS = optional(
            "cluster.seeds",
            LIST,
            "names none",
            "Addresses of brokers of the cluster, as host:port with commas between them: where this one asks for the"
                    + " others.");
    static final SettingKey CLUSTER_PORT = auto(
            "cluster.port",
            WHOLE_NUMBER,
            "takes network.port plus 2, or any free one if that is 0",
            "TCP port for the other brokers of the cluster, on the address network.host; 0 takes any free one.");
    static final SettingKey ADVERTISE = auto(
            "cluster.advertise",
            TEXT,
            "takes network.host",
            "HOST or HOST:PORT where the other brokers reach this one. Needed when network.host is 0.0.0.0.");
    static final SettingKey ADVERTISE_TO_CLIENTS = auto(
            "cluster.advertiseToClients",
            TEXT,
            "takes the host of cluster.advertise",
            "HOST or HOST:PORT where clients are sent when this broker leads; with TLS, the port is that for TLS.");
    static final SettingKey CLUSTER_MEMBERS = auto(
            "cluster.members",
            LIST,
            "asks for exactly the names of this broker's own certificate",
            "Host names and addresses, with commas between them, of which the certificate of a broker or of a cluster command"
                    + " needs one; *.example.com stands for one label.");
    static final SettingKey GROUP_PORT = auto(
            "cluster.groupPort",
            WHOLE_NUMBER,
            "takes network.port plus 4, or any free one if that is 0",
            "TCP port on which JGroups finds and watches the other brokers.");
    static final SettingKey DISCOVERY = key(
            "cluster.discovery",
            TEXT,
            "seeds",
            "How brokers are found beside cluster.seeds: seeds for no other way, dns:NAME for the addresses of a name, or the"
                    + " JDBC URL of a database whose driver is in lib/.");
    static final SettingKey DISCOVERY_USER =
            optional("cluster.discoveryUser", TEXT, "has none", "User of the database of cluster.discovery.");
    static final SettingKey DISCOVERY_PASSWORD =
            optional("cluster.discoveryPasswordFile", TEXT, "has none", "File with the password of that user.");
    static final SettingKey CLUSTER_REPLICAS = key(
            "cluster.replicas",
            WHOLE_NUMBER,
            ClusterSettings.DEFAULT_REPLICAS,
            "How many brokers have the log and decide together what is committed: 1, 3 or 5. Brokers become replicas by"
                    + " themselves until there are so many; further ones only copy the log.");
    static final SettingKey KEEP_FOR_REPLICAS = key(
            "cluster.keepForReplicas",
            WHOLE_NUMBER,
            ClusterSettings.DEFAULT_KEPT_SEGMENTS,
            "Files of the commit log that are kept for a replica that is behind; one that lacks more begins anew.");
    static final SettingKey CATCH_UP_RATE = key(
            "cluster.catchUpRate",
            SIZE,
            ClusterSettings.DEFAULT_CATCH_UP_RATE_BYTES,
            "Bytes per second that a leader sends a replica that is far behind, beyond what clients add to the log."
                    + " There is no limit with 0, or while clients wait for that replica.");

    static final SettingKey CREATE_ON_FIRST_USE = key(
            "destinations.createOnFirstUse",
            SWITCH,
            true,
            "Whether a queue or topic that a client names for the first time is created; otherwise the client gets an"
                    + " InvalidDestinationException.");

    static final SettingKey ANONYMOUS = key(
            "security.anonymous",
            SWITCH,
            true,
            "Whether clients that give no user name are let in. Clients that give one always need its password.");
    static final SettingKey USERS_FILE = auto(
            "security.usersFile",
            TEXT,
            "takes users.yaml in the data directory",
            "File of users, roles and permissions; a relative name is one in the data directory. A change is in force"
                    + " within a second. A cluster reads it once, and then keeps them in its log.");
    static final SettingKey MECHANISMS = key(
            "security.mechanisms",
            LIST,
            "SCRAM-SHA-256,PLAIN",
            "How messaging clients may prove their passwords. PLAIN sends the password, and is taken only over TLS or"
                    + " loopback.");
    static final SettingKey AUDIT_FILE = key(
            "security.auditFile",
            TEXT,
            "audit.jsonl",
            "File that records logins, refusals, changes and looks at messages; a relative name is one in the data"
                    + " directory.");
    static final SettingKey AUDIT_SIZE =
            key("security.auditSize", SIZE, 64L << 20, "Size of the audit file and its seven predecessors together.");

    static {
        TABLE.addAll(AdminSettings.KEYS);
    }

    /** What would have no effect without tls.certificate. */
    static final List<SettingKey> ONLY_WITH_CERTIFICATE = List.of(
            TLS_PORT,
            TLS_KEY,
            TLS_KEY_PASSWORD,
            TLS_TRUST,
            TLS_TRUST_PASSWORD,
            CLIENT_CERTIFICATES,
            PACE_HANDSHAKES,
            CLUSTER_MEMBERS);

    private static final List<SettingKey> ALL = Collections.unmodifiableList(TABLE);

    private SettingKeys() {}

    /** Every setting, in the order of the documentation. */
    public static List<SettingKey> all() {
        return ALL;
    }

    public static Optional<SettingKey> find(String name) {
        return ALL.stream().filter(key -> key.name().equals(name)).findFirst();
    }

    /** The setting an operator most likely meant. A name without a section is compared with the short names too. */
    public static SettingKey nearest(String name) {
        return ALL.stream()
                .min(Comparator.comparingInt(key -> distance(name, key)))
                .orElseThrow();
    }

    /** A message for a name that is not in the table. */
    static ConfigException unknown(String name, Origin origin) {
        return new ConfigException("%s: unknown setting '%s'; did you mean '%s'? `larchmq config` lists all of them"
                .formatted(origin, name, nearest(name).name()));
    }

    private static int distance(String name, SettingKey key) {
        int whole = EditDistance.of(name, key.name());
        if (name.contains(".")) return whole;
        return Math.min(whole, EditDistance.of(name, key.shortName()));
    }

    /** Of all destinations for which nothing more special is set. */
    private static SettingKey ofDestinations(DestinationSetting<?> setting, SettingType type) {
        return key(setting.name(), type, setting.defaultText(), setting.meaning());
    }

    private static SettingKey key(String name, SettingType type, Object defaultValue, String meaning) {
        return add(new SettingKey(name, type, "", type.format(defaultValue), meaning));
    }

    private static SettingKey auto(String name, SettingType type, String automatic, String meaning) {
        return add(new SettingKey(name, type, automatic, SettingKey.AUTO, meaning));
    }

    private static SettingKey optional(String name, SettingType type, String ifNone, String meaning) {
        return add(new SettingKey(name, type, ifNone, SettingKey.NONE, meaning));
    }

    private static SettingKey add(SettingKey key) {
        TABLE.add(key);
        return key;
    }
}
