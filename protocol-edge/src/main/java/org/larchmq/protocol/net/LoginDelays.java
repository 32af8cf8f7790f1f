package org.larchmq.protocol.net;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.larchmq.broker.access.AddressGroup;

/**
 * Slows down an address whose connections keep breaking off. {@link Turns} and the limits of a connection start afresh with each
 * connection, so a client in a loop of connecting and failing could keep the broker busy. The time spent on a connection that
 * ended without CLOSE is therefore charged to its address, and logins from an address in debt wait. No login is refused, and open
 * connections are not affected. An {@link AddressGroup} counts as one address. Safe from any thread.
 */
public final class LoginDelays {
    /** The longest wait of a login: well-behaved clients may share the address. */
    static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Broken connections of one address may take one part in so many of the broker's time. */
    static final int PARTS = 20;

    /** Broken connections in a row that are free, whatever they cost: a crash or a network failure delays nobody. */
    static final int FREE_CONNECTIONS = 10;

    /** An address is forgotten when none of its connections has broken off for so long. */
    static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Addresses that are remembered. */
    public static final int ADDRESS_LIMIT = 4096;

    private final Map<InetAddress, Debt> debts = new LinkedHashMap<>(); // the least recently charged first

    private record Debt(long connections, long paidAtNanos) {}

    /** Charges an address with the time that the broker has spent on a connection that broke off. */
    public synchronized void charge(InetAddress address, long spentNanos, long nowNanos) {
        InetAddress group = AddressGroup.of(address);
        Debt before = debts.remove(group);
        if (before == null || nowNanos - before.paidAtNanos > REMEMBERED_NANOS) before = new Debt(0, nowNanos);
        long owedNanos = Math.max(0, before.paidAtNanos - nowNanos);
        if (before.connections >= FREE_CONNECTIONS) owedNanos += PARTS * Math.min(LONGEST_NANOS, spentNanos);
        debts.put(group, new Debt(before.connections + 1, nowNanos + Math.min(LONGEST_NANOS, owedNanos)));
        if (debts.size() > ADDRESS_LIMIT) debts.remove(debts.keySet().iterator().next());
    }

    /** Returns how long a login from an address has to wait, from 0 to 250 ms. */
    public synchronized long delayMillis(InetAddress address, long nowNanos) {
        Debt debt = debts.get(AddressGroup.of(address));
        return debt == null ? 0 : TimeUnit.NANOSECONDS.toMillis(Math.max(0, debt.paidAtNanos - nowNanos));
    }

    /** Returns the number of addresses whose logins have to wait now. */
    public synchronized int delayedAddresses(long nowNanos) {
        int delayed = 0;
        for (Debt debt : debts.values()) if (debt.paidAtNanos - nowNanos > 0) delayed++;
        return delayed;
    }
}
