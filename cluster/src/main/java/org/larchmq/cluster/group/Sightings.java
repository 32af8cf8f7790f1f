package org.larchmq.cluster.group;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.larchmq.cluster.link.Addresses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which brokers are in the view. Each greets the others with the address of its links, host:port in ASCII; there is no
 * other payload. Safe from any thread.
 */
final class Sightings implements Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(Group.class);
    private static final int MOST_MEMBERS = 64, LONGEST_BYTES = 263;

    private final Consumer<String> suspected;
    private final Map<Address, String> addresses = new ConcurrentHashMap<>();
    private List<Address> view = List.of();

    Sightings(Consumer<String> suspected) {
        this.suspected = suspected;
    }

    static Message greeting(String address) {
        return new BytesMessage(null, address.getBytes(StandardCharsets.US_ASCII));
    }

    Set<String> addresses() {
        return Set.copyOf(addresses.values());
    }

    @Override
    public synchronized void viewAccepted(View next) {
        view = next.getMembers();
        for (Address member : addresses.keySet()) {
            if (!view.contains(member)) suspected.accept(addresses.remove(member));
        }
    }

    @Override
    public synchronized void receive(Message message) {
        boolean isGreeting =
                message instanceof BytesMessage && message.getLength() > 0 && message.getLength() <= LONGEST_BYTES;
        if (!isGreeting || !view.contains(message.getSrc()) || addresses.size() >= MOST_MEMBERS) return;
        String address =
                new String(message.getArray(), message.getOffset(), message.getLength(), StandardCharsets.US_ASCII);
        try {
            Addresses.parse(address);
            addresses.put(message.getSrc(), address);
        } catch (IllegalArgumentException e) {
            LOG.debug("A greeting of {} is no address", message.getSrc(), e);
        }
    }
}
