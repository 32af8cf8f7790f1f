package org.larchmq.broker.transaction;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.state.PreparedBranch;
import org.larchmq.broker.state.ShardState;

/**
 * Counts what transactions have staged that are not decided, prepared branches included: all together, of each user, of
 * each connection. Each has its share, so that one client cannot use up what all have together: the log, its heads and
 * the memory keep what is staged. Shard thread only.
 *
 * <p>A message counts from {@link #staged} until the log says how its transaction has ended, whichever way that comes
 * about ({@link #ended}).
 */
public final class StagedShares {
    /** How many of the largest transactions all, a user and a session may have staged. */
    public static final int OF_ALL = 10, OF_USER = 5, OF_SESSION = 2;

    private final BrokerSettings.Limits limits;
    private final Share all = new Share();
    private final Map<String, Share> ofUsers = new HashMap<>();
    private final Map<Long, List<Part>> open = new HashMap<>();
    private Part last;

    /** What somebody has staged. */
    public static final class Share {
        private long messages;
        private long bytes;
        private String refusal; // null: it has changed since the last

        public long messages() {
            return messages;
        }

        /** Encoded, with the bodies of large messages. */
        public long bytes() {
            return bytes;
        }

        private void add(long moreMessages, long moreBytes) {
            messages += moreMessages;
            bytes += moreBytes;
            refusal = null;
        }
    }

    /** What one session has staged for one transaction. */
    private static final class Part {
        final long transactionId;
        final String user;
        final Share ofUser;
        final Share ofSession;
        final Share own = new Share();

        Part(long transactionId, String user, Share ofUser, Share ofSession) {
            this.transactionId = transactionId;
            this.user = user;
            this.ofUser = ofUser;
            this.ofSession = ofSession;
        }
    }

    StagedShares(BrokerSettings.Limits limits) {
        this.limits = limits;
    }

    /** Begins with the prepared branches that recovery found, whose sessions are no more. */
    static StagedShares recovered(BrokerSettings.Limits limits, ShardState state) {
        StagedShares shares = new StagedShares(limits);
        for (PreparedBranch branch : state.branches().all()) {
            if (branch.outcome() != PreparedBranch.Outcome.PREPARED) continue;
            shares.staged(branch.user(), new Share(), branch.transactionId(), branch.messages(), branch.messageBytes());
        }
        state.whenTransactionEnds(shares::ended);
        return shares;
    }

    /** Null when a session may stage so much more; otherwise what is wrong. */
    String over(String user, Share ofSession, int messages, long bytes) {
        if (!fits(ofSession, OF_SESSION, messages, bytes)) {
            return text("the open transactions of this connection", ofSession, OF_SESSION);
        }
        if (!user.isEmpty()) {
            Share ofUser = last != null && last.user.equals(user) ? last.ofUser : ofUsers.get(user);
            if (ofUser != null && !fits(ofUser, OF_USER, messages, bytes)) {
                return text("the open transactions of user '" + user + "'", ofUser, OF_USER);
            }
        }
        return fits(all, OF_ALL, messages, bytes) ? null : text("all open transactions together", all, OF_ALL);
    }

    private boolean fits(Share share, int transactions, int messages, long bytes) {
        return share.messages + messages <= limitMessages(transactions)
                && share.bytes + bytes <= limitBytes(transactions);
    }

    /** Made once for all messages that are refused one after the other. */
    private static String text(String whose, Share share, int transactions) {
        if (share.refusal != null) return share.refusal;
        return share.refusal =
                whose + " have " + share.messages + " messages of " + share.bytes + " bytes; at most " + transactions
                        + " times limits.maxTransactionMessages and limits.maxTransaction are allowed; commit or roll"
                        + " back some, or raise these limits";
    }

    /** Of so many of the largest transactions. */
    public long limitMessages(int transactions) {
        return (long) transactions * limits.maxTransactionMessages();
    }

    /** Of so many of the largest transactions. */
    public long limitBytes(int transactions) {
        return transactions * limits.maxTransactionBytes();
    }

    /** A session stages messages for a transaction. To be called before they are written. */
    void staged(String user, Share ofSession, long transactionId, int messages, long bytes) {
        add(part(transactionId, user, ofSession), messages, bytes);
    }

    private void add(Part part, int messages, long bytes) {
        part.own.add(messages, bytes);
        part.ofSession.add(messages, bytes);
        part.ofUser.add(messages, bytes);
        all.add(messages, bytes);
    }

    private Part part(long transactionId, String user, Share ofSession) {
        if (last != null && last.transactionId == transactionId && last.ofSession == ofSession) return last;
        List<Part> parts = open.computeIfAbsent(transactionId, id -> new ArrayList<>(1));
        for (Part part : parts) {
            if (part.ofSession == ofSession) return last = part;
        }
        Share ofUser = ofUsers.computeIfAbsent(user, name -> new Share());
        last = new Part(transactionId, user, ofUser, ofSession);
        parts.add(last);
        return last;
    }

    /** The log says that a transaction is committed or rolled back. */
    void ended(long transactionId) {
        if (open.isEmpty()) return;
        List<Part> parts = open.remove(transactionId);
        if (parts == null) return;
        for (Part part : parts) {
            long messages = part.own.messages;
            long bytes = part.own.bytes;
            part.ofSession.add(-messages, -bytes);
            part.ofUser.add(-messages, -bytes);
            all.add(-messages, -bytes);
            if (part.ofUser.messages == 0) ofUsers.remove(part.user, part.ofUser);
        }
        last = null;
    }

    public Share all() {
        return all;
    }

    /** The one that has most messages; one without any when nobody has. */
    public Share largestOfAUser() {
        return largest(ofUsers.entrySet().stream()
                .filter(user -> !user.getKey().isEmpty())
                .map(Map.Entry::getValue)
                .toList());
    }

    /** The one that has most messages, of those given; one without any for none. */
    public static Share largest(Iterable<Share> shares) {
        Share largest = new Share();
        for (Share share : shares) if (share.messages > largest.messages) largest = share;
        return largest;
    }
}
