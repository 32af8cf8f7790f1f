package org.larchmq.protocol.net;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.larchmq.broker.access.AddressGroup;

/**
 * Bounds the TLS handshakes of an address that do not lead to a login. A handshake costs the broker milliseconds, and a peer that
 * repeats a recorded first message nothing. Each handshake takes one from the allowance of its address, and each login gives two,
 * so clients behind one address that all connect at once double their pace with every round of logins. Safe from any thread.
 */
final class HandshakePace {
    /** The time between two calls of {@link #tick}; an address earns one handshake in it. */
    static final long TICK_MILLIS = 50;

    /** The allowance of an address that has been quiet. */
    static final int FREE = 16;

    /** The allowance that logins can save up. */
    static final int LARGEST_ALLOWANCE = 256;

    /** Ticks until an address earns its next handshake by time after {@link Use#ABUSED}: a second. */
    static final int TICKS_AFTER_ABUSE = 20;

    /** What has shown whether a handshake was worth its time. */
    enum Use {
        /** The connection was cut off for a flood that no honest client sends. */
        ABUSED(0),
        /** A broker of a cluster has sent the client on, without knowing who it is. */
        SENT_ON(1),
        LOGGED_IN(2);

        private final int earnedHandshakes;

        Use(int earnedHandshakes) {
            this.earnedHandshakes = earnedHandshakes;
        }
    }

    /** Only addresses whose allowance is not {@link #FREE}. */
    private final Map<InetAddress, Account> accounts = new HashMap<>();

    private static final class Account {
        /** The newest first: a client must not wait behind a flood that came from its address before it. */
        final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

        int allowance = FREE;
        int pausedTicks;

        void tick() {
            if (pausedTicks > 0) pausedTicks--;
            if (allowance > FREE) allowance--;
            else if (allowance < FREE && pausedTicks == 0) earn();
        }

        void earn() {
            if (waiting.isEmpty()) allowance = Math.min(LARGEST_ALLOWANCE, allowance + 1);
            else waiting.pop().run();
        }
    }

    /**
     * Returns whether a handshake may begin now.
     *
     * @param later otherwise run when it may, on any thread; must neither wait nor throw
     */
    synchronized boolean mayBegin(InetAddress address, Runnable later) {
        Account account = accountOf(address);
        if (account.allowance == 0) {
            account.waiting.push(later);
            return false;
        }
        account.allowance--;
        return true;
    }

    /** Forgets a handshake that waits, because its connection has ended. */
    synchronized void withdraw(InetAddress address, Runnable later) {
        Account account = accounts.get(AddressGroup.of(address));
        if (account != null) account.waiting.removeLastOccurrence(later); // the oldest end first, by their timeout
    }

    synchronized void used(InetAddress address, Use use) {
        Account account = accountOf(address);
        // a pause is never prolonged, since honest clients may share the address
        if (use == Use.ABUSED && account.pausedTicks == 0) account.pausedTicks = TICKS_AFTER_ABUSE;
        for (int i = 0; i < use.earnedHandshakes; i++) account.earn();
    }

    /** Moves every allowance one step towards {@link #FREE}. Returns the number of handshakes that still wait. */
    synchronized int tick() {
        int waiting = 0;
        for (Account account : accounts.values()) {
            account.tick();
            waiting += account.waiting.size();
        }
        accounts.values().removeIf(account -> account.allowance == FREE);
        return waiting;
    }

    private Account accountOf(InetAddress address) {
        return accounts.computeIfAbsent(AddressGroup.of(address), absent -> new Account());
    }
}
