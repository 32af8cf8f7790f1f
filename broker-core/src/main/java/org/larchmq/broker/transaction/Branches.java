package org.larchmq.broker.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.delivery.Settling;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.redelivery.BranchHoldings;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BranchStart;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.Deliveries;
import org.larchmq.broker.session.Messages;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.state.PreparedBranch;
import org.larchmq.broker.state.PreparedBranch.Outcome;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.BranchId;
import org.larchmq.message.CrossShardId;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.RefusedTransactions;

/**
 * The branches of distributed transactions (XA), as their transaction managers see them. What a branch does is handed over
 * at the end of each piece of work and belongs to the branch from then on, whichever session ends it. What is prepared is
 * in the log until it is decided; what is not, ends with its sessions, see {@link OpenBranches}. Shard thread only.
 */
public final class Branches {
    /** Open, prepared and remembered ones together; see {@link BranchShares}. */
    public static final int LIMIT = 10_000;

    private static final int RECOVERED_AT_ONCE = 500;

    private final Transactions room;
    private final BranchShares shares;
    private final RefusedTransactions refused;
    private final OpenBranches open;
    private final PreparedDecisions decisions;
    private final CrossShardParts parts;
    private final ShardState state;
    private final Journal journal;
    private final CommitCycle cycle;

    public Branches(Transactions room, BranchReturns returns) {
        this.room = room;
        this.refused = returns.refused();
        this.shares = new BranchShares(room.shard.state().branches());
        this.open = new OpenBranches(room, returns, shares);
        this.decisions = new PreparedDecisions(room, returns, shares);
        this.parts = new CrossShardParts(room, returns, shares, decisions);
        this.state = room.shard.state();
        this.journal = room.shard.journal();
        this.cycle = room.shard.cycle();
    }

    /** Those that are at work, and those that are prepared. */
    public int count() {
        return open.size() + state.branches().size();
    }

    CrossShardParts parts() {
        return parts;
    }

    // ---- work

    public void start(SessionTransactions session, int requestId, BranchStart start) {
        Client client = session.client();
        if (session.isOpen(start.transactionId())) {
            String text = "transaction id " + start.transactionId() + " is in use";
            refuse(client, requestId, ErrorCode.ILLEGAL_STATE, text);
            return;
        }
        if (start.isJoin() && session.open().size() >= LIMIT) {
            String text =
                    "this connection has " + LIMIT + " active branch associations; end some before it joins a branch";
            refuse(client, requestId, ErrorCode.LIMIT_REACHED, text);
            return;
        }
        Answer.Refused noMemory = session.tryReserveWork();
        if (noMemory != null) {
            answer(client, requestId, noMemory);
            return;
        }
        OpenBranch branch = start.isJoin()
                ? joined(client, requestId, start.branch())
                : begun(session, requestId, start.branch(), start.timeoutMillis());
        if (branch == null) return;
        if (start.isJoin() && !branch.isWorkedForBy(session)) session.forget(branch.staged); // its earlier numbers
        open.workBegins(branch, session);
        session.workFor(start.transactionId(), branch.staged);
        answer(client, requestId, Answer.DONE);
    }

    /** Returns what an open branch has received; null if the client cannot work for the branch. */
    public BranchHoldings holdingsOf(Client client, BranchId id) {
        OpenBranch branch = visible(client, id);
        return branch == null || branch.isRolledBack() ? null : branch.holdings;
    }

    private OpenBranch joined(Client client, int requestId, BranchId id) {
        OpenBranch branch = visible(client, id);
        if (branch == null) {
            refuse(client, requestId, ErrorCode.XA_UNKNOWN, "there is no branch " + id + " to join");
            return null;
        }
        if (branch.isRolledBack()) {
            refuseRolledBack(client, requestId, branch);
            return null;
        }
        return branch;
    }

    private OpenBranch begun(SessionTransactions session, int requestId, BranchId id, int timeoutMillis) {
        Client client = session.client();
        if (CrossShardId.isPart(id)) {
            refuse(
                    client,
                    requestId,
                    ErrorCode.XA_PROTOCOL,
                    "the format id of branch " + id + " is reserved for cross-shard commits");
            return null;
        }
        if (open.find(id) != null || state.branches().find(id) != null) {
            refuse(client, requestId, ErrorCode.XA_DUPLICATE, "branch " + id + " already exists");
            return null;
        }
        boolean hasPermissions = session.hasPermissions();
        String over = shares.over(client.user(), session.branchShare, hasPermissions);
        if (over != null) {
            refuse(client, requestId, ErrorCode.LIMIT_REACHED, over);
            return null;
        }
        shares.begun(id, client.user(), session.branchShare, hasPermissions);
        return open.begin(id, client.user(), timeoutMillis);
    }

    /** Hands over the work done since the start, or the last end. */
    public void end(
            SessionTransactions session,
            int requestId,
            BranchId id,
            BranchStart.End how,
            Deliveries acknowledged,
            Messages messages) {
        Settling collected = session.collect(acknowledged);
        Client client = session.client();
        OpenBranch branch = visible(client, id);
        boolean isUnderWay = branch != null && branch.isWorkedForBy(session);
        if (!isUnderWay && how != BranchStart.End.SUSPENDED) session.lateWork.end(id);
        if (branch == null || !branch.hasParticipant(session)) {
            refuse(client, requestId, ErrorCode.XA_UNKNOWN, "there is no branch " + id + " on this connection");
            return;
        }
        if (!isUnderWay) {
            refuse(client, requestId, ErrorCode.XA_PROTOCOL, "branch " + id + " has no active association");
            return;
        }
        if (how != BranchStart.End.SUSPENDED) branch.workEnds(session);
        if (session.lateWork.isUnderWay(id)) open.rollBack(branch, "an earlier branch with this id is still active");
        String late = session.timeouts().whyLate(acknowledged);
        if (late != null) open.timeOut(branch, late);
        else open.limit(branch, session.timeouts().deadline(acknowledged));
        if (!branch.isRolledBack()) add(branch, session, messages);
        if (!branch.isRolledBack())
            open.received(
                    branch, session.handOver(acknowledged, collected, branch.holdings, () -> isUndecided(branch)));
        if (!branch.isRolledBack() && !fitsOneEntry(branch)) open.rollBack(branch, Transactions.TOO_LARGE);
        if (branch.isRolledBack()) {
            if (refused.includes(id)) session.excuse(acknowledged);
            refuseRolledBack(client, requestId, branch);
            return;
        }
        if (how == BranchStart.End.FAILED) open.rollBack(branch, "the application's work failed");
        answer(client, requestId, Answer.DONE);
    }

    /** Whether a branch is still open or prepared. A later one may have the same id. */
    private boolean isUndecided(OpenBranch branch) {
        if (open.find(branch.id) == branch) return !branch.isRolledBack();
        PreparedBranch prepared = state.branches().find(branch.id);
        return prepared != null
                && prepared.outcome() == Outcome.PREPARED
                && prepared.transactionId() == branch.staged.logId(room.numbers);
    }

    /** See {@link org.larchmq.broker.session.BrokerSession#excuse}. */
    public void excuse(BranchId id) {
        refused.add(id);
    }

    private void add(OpenBranch branch, SessionTransactions session, Messages sent) {
        if (sent.count() == 0) return;
        Answer.Refused refusal = session.firstWrong(branch.staged.messages(), sent);
        Messages messages = room.admission.takeRouted(sent);
        if (refusal == null) refusal = whyNotTaken(branch, session, messages);
        if (refusal != null) {
            if (RefusedTransactions.isTemporary(refusal.code())) excuse(branch.id);
            open.rollBack(branch, refusal.why());
            return;
        }
        Client client = session.client();
        long transactionId = branch.staged.logId(room.numbers);
        room.shares().staged(client.user(), session.share(), transactionId, messages.count(), messages.bytes());
        messages.forEach((destination, message) -> room.writer.stage(client, transactionId, destination, message));
        room.staged();
    }

    /** Null when the messages can be staged for the branch. */
    private Answer.Refused whyNotTaken(OpenBranch branch, SessionTransactions session, Messages messages) {

        branch.staged.add(messages.count(), messages.bytes(), room.shard.clock().nanoTime());
        String over = room.overLimit(branch.staged.bytes(), branch.staged.messages());
        if (over != null) return new Answer.Refused(ErrorCode.MESSAGE_TOO_LARGE, over);
        over = room.shares().over(session.client().user(), session.share(), messages.count(), messages.bytes());
        if (over != null) return new Answer.Refused(ErrorCode.LIMIT_REACHED, over);
        return room.admission.hasRoom() ? null : new Answer.Refused(ErrorCode.DISK_FULL, room.admission.whyNoRoom());
    }

    /** So that it can be prepared and committed, whichever way. */
    private boolean fitsOneEntry(OpenBranch branch) {
        AckList acknowledged = branch.holdings.logged();
        if (journal.fitsOneEntry(branch.staged.messages(), acknowledged)) return true;
        int destinations = state.openTransactions().destinationsOf(branch.staged.logId(room.numbers));
        return journal.fitsOneEntry(2 * destinations, acknowledged); // a first offset and an end each
    }

    // ---- ends

    /**
     * Whether the session has worked for the branch, and may therefore end it without having seen the answer to the start
     * of its work. If not, the request is refused: the branch of this id is another's, which must not notice.
     */
    public boolean isOfSession(SessionTransactions session, int requestId, BranchId id) {
        OpenBranch branch = open.find(id);
        if (branch != null && branch.hasParticipant(session)) return true;
        refuse(
                session.client(),
                requestId,
                ErrorCode.XA_UNKNOWN,
                "this connection was never associated with branch " + id);
        return false;
    }

    public void prepare(Client client, int requestId, BranchId id) {
        OpenBranch branch = endable(client, requestId, id);
        if (branch == null) return;
        if (branch.staged.isEmpty() && branch.holdings.isEmpty()) {
            open.forget(branch);
            answer(client, requestId, Answer.Fact.READ_ONLY);
            return;
        }
        decisions.prepare(branch);
        open.forget(branch);
        doneWhenCommitted(client, requestId);
    }

    /** Turns a branch into the parts of a cross-shard transaction. Returns false if the request was refused. */
    boolean prepareAs(SessionTransactions session, int requestId, BranchId id, CrossShardId transaction) {
        OpenBranch branch = endable(session.client(), requestId, id);
        if (branch == null) return false;
        try {
            parts.prepare(session, transaction, branch.staged, branch.holdings);
        } finally {
            open.forget(branch);
        }
        return true;
    }

    public void commit(Client client, int requestId, BranchId id, boolean isOnePhase) {
        PreparedBranch prepared = prepared(client, id);
        if (prepared == null && isOnePhase) {
            commitUnprepared(client, requestId, id);
        } else if (prepared == null) {
            refuseUndecidable(client, requestId, id);
        } else if (prepared.outcome() != Outcome.PREPARED) {
            refuseDecided(client, requestId, prepared);
        } else if (isOnePhase) {
            refuse(client, requestId, ErrorCode.XA_PROTOCOL, "branch " + id + " is prepared");
        } else {
            decisions.commit(prepared, false); // XA has no way to report duplicates
            doneWhenCommitted(client, requestId);
        }
    }

    private void commitUnprepared(Client client, int requestId, BranchId id) {
        OpenBranch branch = endable(client, requestId, id);
        if (branch == null) return;
        if (!branch.staged.isEmpty()) room.writer.dropDuplicates(branch.staged.logId(room.numbers));
        if (!branch.staged.isEmpty() || !branch.holdings.isEmpty())
            branch.holdings.commit(branch.staged.logId(room.numbers));
        room.writer.committed();
        open.forget(branch);
        doneWhenCommitted(client, requestId);
    }

    /** Does not wait for work that is under way: GlassFish ends joined sessions only after its rollback. */
    public void rollback(Client client, int requestId, BranchId id) {
        PreparedBranch prepared = prepared(client, id);
        OpenBranch branch = visible(client, id);
        if (prepared != null && prepared.outcome() != Outcome.PREPARED) {
            refuseDecided(client, requestId, prepared);
        } else if (prepared != null) {
            decisions.rollBack(prepared, false);
            doneWhenCommitted(client, requestId);
        } else if (branch == null) {
            refuseUndecidable(client, requestId, id);
        } else {
            open.rollBack(branch, "it is rolled back");
            open.forget(branch);
            answer(client, requestId, Answer.DONE);
        }
    }

    /** An administrator's decision is known now; a branch that is not there, also no more, is unknown (JTA). */
    public void forget(Client client, int requestId, BranchId id) {
        PreparedBranch prepared = prepared(client, id);
        boolean undecided = prepared != null && prepared.outcome() == Outcome.PREPARED;
        if (undecided || visible(client, id) != null) {
            refuse(client, requestId, ErrorCode.XA_PROTOCOL, "branch " + id + " has not been heuristically completed");
        } else if (prepared == null) {
            refuse(client, requestId, ErrorCode.XA_UNKNOWN, "there is no branch " + id + " to forget");
        } else {
            decisions.forget(prepared);
            doneWhenCommitted(client, requestId);
        }
    }

    /** An administrator decides in place of the transaction manager, which is told when it asks. */
    public void decide(Client client, int requestId, BranchId id, boolean commits) {
        PreparedBranch branch = state.branches().find(id);
        if (branch == null || branch.outcome() != Outcome.PREPARED) {
            String text =
                    branch == null ? "there is no prepared branch " + id : "branch " + id + " is already completed";
            refuse(client, requestId, ErrorCode.XA_UNKNOWN, text);
            return;
        }
        if (commits) decisions.commit(branch, true);
        else decisions.rollBack(branch, true);
        doneWhenCommitted(client, requestId);
    }

    /** Answers with the branches that a transaction manager of this user may decide. */
    public void recover(Client client, int requestId, long after) {
        List<BranchId> found = new ArrayList<>();
        long last = 0;
        boolean isAll = true;
        for (PreparedBranch branch : state.branches().all()) {
            if (branch.transactionId() <= after || !mayDecide(client, branch.user())) continue;
            if (CrossShardId.isPart(branch.id())) continue;
            isAll = found.size() < RECOVERED_AT_ONCE;
            if (!isAll) break;
            found.add(branch.id());
            last = branch.transactionId();
        }
        Answer branches = new Answer.PreparedBranches(found, isAll ? 0 : last);
        answerWhenCommitted(client, requestId, branches);
    }

    /** See {@link OpenBranches#rollBackForbidden}. */
    public void rollBackForbidden(SessionTransactions session) {
        open.rollBackForbidden(session);
    }

    /** A session ends in order. To be called before {@link #ended}. */
    public void left(SessionTransactions session) {
        open.left(session);
    }

    /** A session is over: so are its branches that are not prepared. */
    public void ended(SessionTransactions session) {
        open.ended(session);
    }

    /** See {@link OpenBranches#rollBackWhere}. */
    public boolean rollBackWhere(Predicate<OpenTransaction> keepsLogTooLong, String because) {
        return open.rollBackWhere(keepsLogTooLong, because);
    }

    /** At a stop in order: a non-persistent message moves from memory to the log, also for the branch that holds it. */
    public void spooled(
            BranchPlaces places, Subscription subscription, int priority, long memoryOffset, long loggedOffset) {
        decisions.spooled(places, subscription, priority, memoryOffset, loggedOffset);
    }

    // ---- answers

    private static boolean mayDecide(Client client, String owner) {
        return client.user().equals(owner) || client.user().equals(Authenticator.OPERATOR);
    }

    private OpenBranch visible(Client client, BranchId id) {
        OpenBranch branch = open.find(id);
        return branch != null && mayDecide(client, branch.user) ? branch : null;
    }

    private PreparedBranch prepared(Client client, BranchId id) {
        if (CrossShardId.isPart(id) && !client.user().equals(Authenticator.OPERATOR)) return null;
        PreparedBranch branch = state.branches().find(id);
        return branch != null && mayDecide(client, branch.user()) ? branch : null;
    }

    /** The branch if its work is done and nothing is wrong with it; otherwise null, and the request is answered. */
    private OpenBranch endable(Client client, int requestId, BranchId id) {
        OpenBranch branch = visible(client, id);
        if (branch == null) {
            boolean isPrepared = prepared(client, id) != null;
            if (isPrepared) refuse(client, requestId, ErrorCode.XA_PROTOCOL, "branch " + id + " is already prepared");
            else refuseUndecidable(client, requestId, id);
            return null;
        }
        if (branch.isRolledBack()) {
            open.forget(branch);
            refuseRolledBack(client, requestId, branch);
            return null;
        }
        if (branch.isWorkedFor()) {
            refuse(client, requestId, ErrorCode.XA_PROTOCOL, "branch " + id + " is still active");
            return null;
        }
        return branch;
    }

    private void answer(Client client, int requestId, Answer answer) {
        client.output().answered(requestId, answer);
        cycle.schedule();
    }

    private void doneWhenCommitted(Client client, int requestId) {
        cycle.doneWhenCommitted(client.output(), requestId);
        cycle.schedule();
    }

    /** What was decided just now could be taken back by a crash: nobody is told of it before it is committed. */
    private void answerWhenCommitted(Client client, int requestId, Answer answer) {
        cycle.whenCommitted(client.output(), () -> client.output().answered(requestId, answer));
        cycle.schedule();
    }

    private static void refuse(Client client, int requestId, ErrorCode code, String why) {
        client.output().answered(requestId, new Answer.Refused(code, why));
    }

    private void refuseRolledBack(Client client, int requestId, OpenBranch branch) {
        Answer answer =
                new Answer.BranchRolledBack(branch.rolledBackBecause, branch.isTimedOut, refused.includes(branch.id));
        client.output().answered(requestId, answer);
    }

    private void refuseUndecidable(Client client, int requestId, BranchId id) {
        boolean isOpen = visible(client, id) != null;
        ErrorCode code = isOpen ? ErrorCode.XA_PROTOCOL : ErrorCode.XA_UNKNOWN;
        String why = isOpen ? "branch " + id + " is not prepared" : "there is no branch " + id;
        answerWhenCommitted(client, requestId, new Answer.Refused(code, why));
    }

    private void refuseDecided(Client client, int requestId, PreparedBranch branch) {
        boolean committed = branch.outcome() == Outcome.HEURISTICALLY_COMMITTED;
        String text = "an administrator has " + (committed ? "committed" : "rolled back") + " branch " + branch.id();
        answerWhenCommitted(client, requestId, new Answer.BranchDecided(text, committed));
    }
}
