package org.larchmq.jms.internal.session;

import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.link.ProducerIdentity;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.options.ClientOptions;
import org.larchmq.jms.internal.receive.AckMode;
import org.larchmq.jms.internal.receive.Credits;
import org.larchmq.jms.internal.receive.Expiry;
import org.larchmq.jms.internal.receive.GroupClaimer;
import org.larchmq.jms.internal.receive.LentMessages;
import org.larchmq.jms.internal.receive.ListenerFeed;
import org.larchmq.jms.internal.receive.Receiver;
import org.larchmq.jms.internal.receive.Redelivery;
import org.larchmq.jms.internal.receive.SessionBrowsers;
import org.larchmq.jms.internal.receive.SessionInbox;
import org.larchmq.jms.internal.receive.UnitOfWork;
import org.larchmq.jms.internal.send.CompletionQueue;
import org.larchmq.jms.internal.send.MessageSender;
import org.larchmq.jms.internal.send.TransactedSends;
import org.larchmq.jms.internal.transaction.BatchSender;
import org.larchmq.jms.internal.transaction.BranchWork;
import org.larchmq.jms.internal.transaction.Transaction;
import org.larchmq.jms.internal.transaction.TransactionMessages;

/** Puts the mechanisms of one session together. Decides nothing else. */
final class SessionParts {
    private final String name;
    private final AckMode mode;
    private final Binding binding;
    private final Expiry expiry;
    private final SessionInbox inbox;
    private final Receiver receiver;
    private final ListenerFeed feed;
    private final Credits credits;
    private final Redelivery redelivery;
    private final GroupClaimer groups;
    private final OpenConsumers consumers;
    private final SessionBrowsers browsers;
    private final LentMessages lent;
    private final CompletionQueue completions;
    private final Transaction transaction;
    private final BranchWork branchWork;
    private final MessageSender sender;
    private final BatchSender batches;

    /** @param forBranches whether the session works for branches of distributed transactions when it is told to */
    SessionParts(ConnectionCore connection, Transport first, AckMode mode, boolean forBranches) {
        ClientOptions options = connection.options();
        this.mode = mode;
        name = connection.nextSessionName();
        binding = new Binding(connection.link(), first);
        expiry = new Expiry(options.discardExpired(), connection.clock());
        inbox = new SessionInbox(binding, mode);
        redelivery = new Redelivery(inbox, options.requestTimeoutMillis());
        groups = new GroupClaimer(inbox, redelivery);
        receiver = new Receiver(inbox, expiry, redelivery);
        feed = new ListenerFeed(inbox, expiry);
        credits = new Credits(inbox, options.requestTimeoutMillis());
        consumers = new OpenConsumers(connection, binding, inbox, credits, feed);
        browsers = new SessionBrowsers(options.closeTimeoutMillis(), connection.clock());
        lent = new LentMessages(inbox);
        completions =
                new CompletionQueue(name + "-completions", patience(connection), connection.destinations()::mayBeGone);
        ProducerIdentity producer = connection.nextProducer(binding);
        boolean isTransacted = mode instanceof AckMode.ByTransaction;
        TransactionMessages messages = isTransacted || forBranches
                ? new TransactionMessages(
                        binding, connection.destinations(), producer, connection::nextTransactionId, options)
                : null;
        transaction = isTransacted ? new Transaction(binding, inbox, messages, producer, options) : null;
        branchWork = forBranches ? new BranchWork(binding, inbox, redelivery, groups, messages) : null;
        TransactedSends sends = isTransacted ? transaction : forBranches ? branchWork : TransactedSends.NONE;
        sender = new MessageSender(binding, connection.destinations(), producer, sends, completions, options);
        batches = new BatchSender(sender, sends, () -> ofBatches(connection, producer), options.requestTimeoutMillis());
    }

    private Transaction ofBatches(ConnectionCore connection, ProducerIdentity producer) {
        ClientOptions options = connection.options();
        TransactionMessages messages = new TransactionMessages(
                binding, connection.destinations(), producer, connection::nextTransactionId, options);
        return new Transaction(binding, UnitOfWork.NONE, messages, producer, options);
    }

    private static CompletionQueue.Patience patience(ConnectionCore connection) {
        Link link = connection.link();
        ClientOptions options = connection.options();
        int restoreMillis = link.failsOver() ? options.failoverTimeoutMillis() : 0;
        return new CompletionQueue.Patience(
                options.sendTimeoutMillis(), restoreMillis, link::isDown, connection.clock());
    }

    /** Names the session's threads. */
    String name() {
        return name;
    }

    AckMode mode() {
        return mode;
    }

    Binding binding() {
        return binding;
    }

    Expiry expiry() {
        return expiry;
    }

    SessionInbox inbox() {
        return inbox;
    }

    Receiver receiver() {
        return receiver;
    }

    ListenerFeed feed() {
        return feed;
    }

    Credits credits() {
        return credits;
    }

    Redelivery redelivery() {
        return redelivery;
    }

    OpenConsumers consumers() {
        return consumers;
    }

    SessionBrowsers browsers() {
        return browsers;
    }

    /** What connection consumers have lent to the session. */
    LentMessages lent() {
        return lent;
    }

    CompletionQueue completions() {
        return completions;
    }

    /** Null when the session has no local transactions. */
    Transaction transaction() {
        return transaction;
    }

    /** Null when the session does not work for branches. */
    BranchWork branchWork() {
        return branchWork;
    }

    MessageSender sender() {
        return sender;
    }

    BatchSender batches() {
        return batches;
    }

    GroupClaimer groups() {
        return groups;
    }
}
