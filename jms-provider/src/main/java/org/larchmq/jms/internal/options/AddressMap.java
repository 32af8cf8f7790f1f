package org.larchmq.jms.internal.options;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ProtocolException;
import org.larchmq.wire.BrokerAddress;

/** The option {@code addressMap}: where to connect instead of addresses that this client cannot reach. */
@NullMarked
public record AddressMap(Map<LarchUri.Address, LarchUri.Address> replacements) {
    /** @throws IllegalArgumentException unless the text is empty or a comma-separated list of HOST:PORT=HOST:PORT */
    public static AddressMap parse(String text) {
        if (text.isBlank()) return new AddressMap(Map.of());
        Map<LarchUri.Address, LarchUri.Address> replacements = new HashMap<>();
        for (String pair : text.split(",", -1)) {
            String[] sides = pair.split("=", -1);
            if (sides.length != 2) throw invalid("'" + pair + "' is not such a pair");
            if (replacements.put(address(sides[0]), address(sides[1])) != null)
                throw invalid(sides[0].strip() + " is mapped twice");
        }
        return new AddressMap(Map.copyOf(replacements));
    }

    public LarchUri.Address apply(LarchUri.Address address) {
        return replacements.getOrDefault(address, address);
    }

    private static LarchUri.Address address(String text) {
        try {
            BrokerAddress address = BrokerAddress.parse(text.strip());
            return new LarchUri.Address(address.host(), address.port());
        } catch (ProtocolException e) {
            throw invalid("'" + text + "' is not an address");
        }
    }

    private static IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException(
                "option 'addressMap' must be a comma-separated list of HOST:PORT=HOST:PORT, but " + reason);
    }
}
