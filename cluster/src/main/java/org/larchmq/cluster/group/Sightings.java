package org.larchmq.cluster.group;

import java.nio.ByteBuffer;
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
import org.larchmq.cluster.link.Registration;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which brokers are in the view. A greeting is a zero byte and a {@link Registration}; brokers of main also send their
 * address, host:port in ASCII, which older releases read. Safe from any thread.
 */
final class Sightings implements Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(Group.class);
    private static final int MOST_MEMBERS = 64, LONGEST_BYTES = 1024;

    private final Consumer<String> suspected;
    private final Map<Address, String> addresses = new ConcurrentHashMap<>();
    private final Map<Address, Registration> registrations = new ConcurrentHashMap<>();
    private volatile Runnable listener = () -> {};
    private List<Address> view = List.of();

    Sightings(Consumer<String> suspected) {
        this.suspected = suspected;
    }

    static Message greeting(String address) {
        return new BytesMessage(null, address.getBytes(StandardCharsets.US_ASCII));
    }

    static Message greeting(Registration registration) {
        return new BytesMessage(
                null, registration.encode(new ByteWriter(128).putByte(0)).toByteArray());
    }

    List<Registration> registrations() {
        return List.copyOf(registrations.values());
    }

    void onRegistration(Runnable changed) {
        listener = changed;
    }

    private void register(Address member, ByteReader in) {
        try {
            Registration registration = Registration.decode(in);
            Registration before = registrations.put(member, registration);
            addresses.put(member, registration.address());
            if (!registration.equals(before)) listener.run();
        } catch (ProtocolException e) {
            LOG.debug("A registration of {} is malformed", member, e);
        }
    }

    Set<String> addresses() {
        return Set.copyOf(addresses.values());
    }

    @Override
    public synchronized void viewAccepted(View next) {
        view = next.getMembers();
        registrations.keySet().retainAll(view);
        for (Address member : addresses.keySet()) {
            if (!view.contains(member)) suspected.accept(addresses.remove(member));
        }
    }

    @Override
    public synchronized void receive(Message message) {
        boolean isGreeting =
                message instanceof BytesMessage && message.getLength() > 0 && message.getLength() <= LONGEST_BYTES;
        if (!isGreeting || !view.contains(message.getSrc())) return;
        if (addresses.size() >= MOST_MEMBERS && !addresses.containsKey(message.getSrc())) return;
        ByteReader in = new ByteReader(ByteBuffer.wrap(message.getArray(), message.getOffset(), message.getLength()));
        if (in.getByte() == 0) {
            register(message.getSrc(), in);
            return;
        }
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
