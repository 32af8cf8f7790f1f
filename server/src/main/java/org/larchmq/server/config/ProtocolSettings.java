package org.larchmq.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.TextValues;
import org.larchmq.protocol.amqp.AmqpProtocol;
import org.larchmq.protocol.connection.ClientProtocol;
import org.larchmq.protocol.connection.ProtocolPort;

/** The optional client protocols and their ports. A protocol is registered by one row of {@link #REGISTERED}. */
@NullMarked
final class ProtocolSettings {
    private static final List<Registration> REGISTERED = List.of(new Registration(
            () -> new AmqpProtocol(),
            port("amqp.port", 5672, "Port for AMQP 1.0 without TLS, on the same address as network.port."),
            port("amqp.tlsPort", 5671, "Port for AMQP 1.0 with TLS, when tls.certificate is set.")));

    private static final List<String> NAMES =
            REGISTERED.stream().map(row -> row.plain.key.section()).distinct().toList();
    private static final SettingKey ENABLED = new SettingKey(
            "network.protocols",
            SettingType.LIST,
            "only the native protocol",
            SettingKey.NONE,
            "Further client protocols to serve on their conventional ports: " + String.join(", ", NAMES)
                    + ". Setting one of a protocol's ports also opens that port.");

    /** @param protocol a lambda rather than a constructor reference, which would load the protocol at every start */
    private record Registration(Supplier<ClientProtocol> protocol, Port plain, Port tls) {}

    /** The section of the key is the protocol's name in {@code network.protocols}. */
    private record Port(SettingKey key, int conventional) {}

    private ProtocolSettings() {}

    private static Port port(String name, int conventional, String meaning) {
        String automatic = conventional + " if network.protocols has " + name.substring(0, name.indexOf('.'))
                + ", otherwise closed";
        return new Port(
                new SettingKey(
                        name, SettingType.WHOLE_NUMBER, automatic, SettingKey.AUTO, meaning + " 0 picks a free port."),
                conventional);
    }

    static List<SettingKey> keys() {
        return Stream.concat(
                        Stream.of(ENABLED), REGISTERED.stream().flatMap(row -> Stream.of(row.plain.key, row.tls.key)))
                .toList();
    }

    /** @throws IllegalArgumentException with a text that starts with the name of the wrong setting */
    static List<ProtocolPort> ports(Function<SettingKey, Object> values, boolean hasTls) {
        List<String> enabled = enabled((String) values.apply(ENABLED));
        List<ProtocolPort> ports = new ArrayList<>();
        for (Registration row : REGISTERED) {
            ClientProtocol protocol = null;
            for (Port port : List.of(row.plain, row.tls)) {
                boolean isTls = port.equals(row.tls);
                int number = port.conventional;
                if (values.apply(port.key) instanceof Long given) {

                    number = (int) Math.max(-1, Math.min(Integer.MAX_VALUE, given));
                } else if (!enabled.contains(port.key.section()) || (isTls && !hasTls)) {
                    continue;
                }
                if (protocol == null) protocol = row.protocol.get();
                ports.add(new ProtocolPort(protocol, port.key.name(), number, isTls));
                if (isTls && !hasTls)
                    throw new IllegalArgumentException(port.key.name() + " needs tls.certificate, and that is not set");
            }
        }
        return ports;
    }

    private static List<String> enabled(String text) {
        if (text.equals(SettingKey.AUTO)) return List.of();
        List<String> names = TextValues.list(text.toLowerCase(Locale.ROOT));
        for (String name : names) {
            if (!NAMES.contains(name))
                throw new IllegalArgumentException(
                        ENABLED.name() + " has the unknown protocol '" + name + "'; use " + String.join(", ", NAMES));
        }
        return names;
    }
}
