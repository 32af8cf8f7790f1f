package org.larchmq.jms.options;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.wire.Compression;

/**
 * An immutable set of option values.
 *
 * @deprecated set options in the URI string, or with the setters of the connection factory
 */
@Deprecated
@NullMarked
public final class ClientOptions {
    public static final ClientOptions DEFAULTS =
            new ClientOptions(org.larchmq.jms.internal.options.ClientOptions.DEFAULTS);

    final org.larchmq.jms.internal.options.ClientOptions current;

    ClientOptions(org.larchmq.jms.internal.options.ClientOptions current) {
        this.current = current;
    }

    public ClientOptions with(Option option, String text) {
        return new ClientOptions(current.with(option.current(), text));
    }

    public ClientOptions with(Map<String, String> texts) {
        return new ClientOptions(current.with(texts));
    }

    public boolean isSet(Option option) {
        return current.isSet(option.current());
    }

    public String user() {
        return current.user();
    }

    public String password() {
        return current.password();
    }

    public String clientId() {
        return current.clientId();
    }

    public int prefetch() {
        return current.prefetch();
    }

    public int prefetchBytes() {
        return current.prefetchBytes();
    }

    public int autoAckWindow() {
        return current.autoAckWindow();
    }

    public int connectTimeoutMillis() {
        return current.connectTimeoutMillis();
    }

    public int requestTimeoutMillis() {
        return current.requestTimeoutMillis();
    }

    public int sendTimeoutMillis() {
        return current.sendTimeoutMillis();
    }

    public int closeTimeoutMillis() {
        return current.closeTimeoutMillis();
    }

    public int heartbeatMillis() {
        return current.heartbeatMillis();
    }

    public boolean sendNonPersistentAsync() {
        return current.sendNonPersistentAsync();
    }

    public int compressionMinBytes() {
        return current.compressionMinBytes();
    }

    public int initialReconnectDelayMillis() {
        return current.initialReconnectDelayMillis();
    }

    public int maxReconnectDelayMillis() {
        return current.maxReconnectDelayMillis();
    }

    public double backOffMultiplier() {
        return current.backOffMultiplier();
    }

    public double configuredBackOffMultiplier() {
        return current.configuredBackOffMultiplier();
    }

    public boolean useExponentialBackOff() {
        return current.useExponentialBackOff();
    }

    public int maxReconnectAttempts() {
        return current.maxReconnectAttempts();
    }

    public int startupMaxReconnectAttempts() {
        return current.startupMaxReconnectAttempts();
    }

    public int failoverTimeoutMillis() {
        return current.failoverTimeoutMillis();
    }

    public boolean randomize() {
        return current.randomize();
    }

    public List<String> trustedPackages() {
        return current.trustedPackages();
    }

    public @Nullable Compression compression() {
        return current.compression() == null
                ? null
                : Compression.valueOf(current.compression().name());
    }

    public String query(boolean withPassword) {
        return current.query(withPassword);
    }

    @Override
    public String toString() {
        return current.toString();
    }
}
