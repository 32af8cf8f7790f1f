package org.larchmq.jms.internal.options;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Says what to write instead of other providers' options that have no equal here. Those with the same meaning are other
 * names of an {@link Option}.
 */
final class ForeignOptions {
    private static final String TLS =
            "write tls:// for the broker's port for TLS, trust=FILE for the certificates to trust,"
                    + " and certificate=FILE and key=FILE for the client's own; names are always verified, and both ends choose"
                    + " the best protocol that they have";
    private static final String NOTHING = "there is no such setting, and none is needed; leave it out";
    private static final String HEARTBEAT = "write heartbeat=30s to set the heartbeat interval";

    /** The answers by option name, or by the beginning of a name and a star. The first one that fits counts. */
    private static final Map<String, String> ANSWERS = new LinkedHashMap<>();

    static {
        for (String tls : new String[] {
            "ssl*",
            "keyStore*",
            "trustStore*",
            "transport.keyStore*",
            "transport.trustStore*",
            "transport.verifyHost",
            "socket.*",
            "enabledCipherSuites",
            "enabledProtocols",
            "verifyHost"
        }) {
            ANSWERS.put(tls, TLS);
        }
        ANSWERS.put("consumerWindowSize", "write prefetchBytes=8MiB for the bytes, or prefetch=0 for no buffering");
        ANSWERS.put(
                "jms.prefetchPolicy.*",
                "write prefetch=1000, which is valid for every consumer of the connection; for queues and topics that"
                        + " need different numbers, use two connections");
        ANSWERS.put("jms.redeliveryPolicy.*", "set redelivery.maxDeliveries and redelivery.delays on the broker");
        for (String async : new String[] {
            "jms.useAsyncSend",
            "jms.alwaysSyncSend",
            "jms.forceSyncSend",
            "jms.forceAsyncSend",
            "blockOnNonDurableSend",
            "blockOnDurableSend",
            "blockOnAcknowledge"
        }) {
            ANSWERS.put(
                    async,
                    "write sendNonPersistentAsync=true, so that send() does not wait for NON_PERSISTENT messages; send"
                            + " PERSISTENT ones with a CompletionListener");
        }
        ANSWERS.put("jms.optimizeAcknowledge", "write autoAckWindow, or use DUPS_OK_ACKNOWLEDGE");

        ANSWERS.put("wireFormat.maxInactivityDuration", HEARTBEAT);
        ANSWERS.put("connectionTTL", HEARTBEAT);
        ANSWERS.put("clientFailureCheckPeriod", HEARTBEAT);
        ANSWERS.put("amqp.idleTimeout", HEARTBEAT);
        ANSWERS.put("callTimeout", "write requestTimeout=30s and sendTimeout=1min");
        ANSWERS.put("soTimeout", "write requestTimeout=30s and sendTimeout=1min");
        ANSWERS.put("producerWindowSize", "set network.sendWindow on the broker");
        ANSWERS.put("confirmationWindowSize", "set network.sendWindow on the broker");
        ANSWERS.put("jms.compressMessages", "write compression=lz4");
        ANSWERS.put("compressLargeMessage", "write compression=lz4");
        for (String nothing : new String[] {
            "wireFormat.*",
            "tcpNoDelay",
            "keepAlive",
            "socketBufferSize",
            "minLargeMessageSize",
            "trace",
            "useInactivityMonitor",
            "useTopologyForLoadBalancing",
            "nested.*",
            "failover.*",
            "transport.*",
            "amqp.*",
            "jms.*"
        }) {
            ANSWERS.put(nothing, NOTHING);
        }
    }

    private ForeignOptions() {}

    /** Returns null for an option that no other provider is known to have. */
    static String answer(String key) {
        for (Map.Entry<String, String> known : ANSWERS.entrySet()) {
            if (matches(key, known.getKey())) return known.getValue();
        }
        return null;
    }

    private static boolean matches(String key, String known) {
        return known.endsWith("*") ? key.startsWith(known.substring(0, known.length() - 1)) : key.equals(known);
    }
}
