package org.larchmq.jms.internal.options;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleasedOptionsTest {
    /** Each line has a URI option of releases 0.2 and 0.3, then its aliases. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "user userName username jms.userName jms.username",
                "password jms.password",
                "requireScram",
                "clientId clientID jms.clientID",
                "tls sslEnabled",
                "trust trustStorePath transport.trustStoreLocation",
                "trustPassword trustStorePassword transport.trustStorePassword",
                "certificate keyStorePath transport.keyStoreLocation",
                "key",
                "keyPassword keyStorePassword transport.keyStorePassword",
                "prefetch jms.prefetchPolicy.all",
                "prefetchBytes",
                "autoAckWindow",
                "connectTimeout",
                "requestTimeout",
                "sendTimeout",
                "closeTimeout",
                "heartbeat",
                "discardExpired",
                "deliveryDetails",
                "sendNonPersistentAsync",
                "trustedPackages",
                "keepAlive",
                "compression",
                "compressionMinSize",
                "initialReconnectDelay retryInterval",
                "maxReconnectDelay maxRetryInterval",
                "backOffMultiplier reconnectDelayExponent retryIntervalMultiplier",
                "useExponentialBackOff",
                "maxReconnectAttempts reconnectAttempts",
                "startupMaxReconnectAttempts initialConnectAttempts",
                "timeout",
                "randomize"
            })
    void optionAndItsAliasesAreStillAccepted(String line) {
        String[] names = line.split(" ");
        for (String name : names) assertThat(Option.named(name).key()).isEqualTo(names[0]);
    }
}
