package org.larchmq.jms.options;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.wire.Protocol;

/**
 * A parsed broker URI.
 *
 * @deprecated pass the URI to the connection factory as a string
 */
@Deprecated
@NullMarked
public record LarchUri(List<Address> brokers, boolean failover, ClientOptions options) {
    /** The address of one broker. */
    public record Address(String host, int port) {
        public Address {
            host = new org.larchmq.jms.internal.options.LarchUri.Address(host, port).host();
        }

        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    public LarchUri {
        brokers = List.copyOf(brokers);
        if (brokers.isEmpty()) throw new IllegalArgumentException("a broker URI has no broker");
    }

    public LarchUri(String host, int port, ClientOptions options) {
        this(List.of(new Address(host, port)), false, options);
    }

    public static LarchUri local() {
        return new LarchUri("localhost", Protocol.DEFAULT_PORT, ClientOptions.DEFAULTS);
    }

    public static LarchUri parse(String text) {
        var parsed = org.larchmq.jms.internal.options.LarchUri.parse(text);
        List<Address> brokers = parsed.brokers().stream()
                .map(broker -> new Address(broker.host(), broker.port()))
                .toList();
        return new LarchUri(brokers, parsed.failover(), new ClientOptions(parsed.options()));
    }

    public String host() {
        return brokers.get(0).host();
    }

    public int port() {
        return brokers.get(0).port();
    }

    public LarchUri withOptions(ClientOptions changed) {
        return new LarchUri(brokers, failover, changed);
    }

    public String text(boolean withPassword) {
        return current().text(withPassword);
    }

    @Override
    public String toString() {
        return current().toString();
    }

    private org.larchmq.jms.internal.options.LarchUri current() {
        var addresses = brokers.stream()
                .map(broker -> new org.larchmq.jms.internal.options.LarchUri.Address(broker.host(), broker.port()))
                .toList();
        return new org.larchmq.jms.internal.options.LarchUri(addresses, failover, options.current);
    }
}
