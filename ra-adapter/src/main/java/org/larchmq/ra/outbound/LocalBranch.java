package org.larchmq.ra.outbound;

import jakarta.resource.ResourceException;
import jakarta.resource.spi.LocalTransaction;
import jakarta.resource.spi.LocalTransactionException;
import java.nio.ByteBuffer;
import java.util.UUID;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * A transaction that the server begins and ends without a transaction manager: a branch of its own, which is committed in
 * one phase and so never in doubt. Used by one thread at a time.
 */
final class LocalBranch implements LocalTransaction {
    private final XAResource resource;
    private Xid branch;

    LocalBranch(XAResource resource) {
        this.resource = resource;
    }

    private record LocalXid(UUID id) implements Xid {
        private static final int FORMAT = 0x4C4D5152;

        @Override
        public int getFormatId() {
            return FORMAT;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return ByteBuffer.allocate(16)
                    .putLong(id.getMostSignificantBits())
                    .putLong(id.getLeastSignificantBits())
                    .array();
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }

    /** A request to the broker about the branch. */
    private interface Step {
        void run(Xid branch) throws XAException;
    }

    @Override
    public void begin() throws ResourceException {
        if (branch != null) throw new LocalTransactionException("a local transaction has already begun");
        Xid next = new LocalXid(UUID.randomUUID());
        run("begin", next, xid -> resource.start(xid, XAResource.TMNOFLAGS));
        branch = next;
    }

    @Override
    public void commit() throws ResourceException {
        run("commit", take(), xid -> {
            try {
                resource.end(xid, XAResource.TMSUCCESS);
            } catch (XAException e) {
                throw rollBackAfter(e, xid);
            }
            resource.commit(xid, true);
        });
    }

    @Override
    public void rollback() throws ResourceException {
        run("roll back", take(), xid -> {
            try {
                resource.end(xid, XAResource.TMFAIL);
            } catch (XAException e) { // a branch that the broker has rolled back is remembered until this rollback
                boolean isRolledBack = e.errorCode >= XAException.XA_RBBASE && e.errorCode <= XAException.XA_RBEND;
                if (!isRolledBack) throw rollBackAfter(e, xid);
            }
            resource.rollback(xid);
        });
    }

    /** Rolls back a branch whose end has failed, since it would keep its connection open. Returns the failure. */
    private XAException rollBackAfter(XAException failure, Xid xid) {
        try {
            resource.rollback(xid);
        } catch (XAException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    private Xid take() throws ResourceException {
        if (branch == null) throw new LocalTransactionException("no local transaction has begun");
        Xid current = branch;
        branch = null;
        return current;
    }

    private static void run(String what, Xid branch, Step step) throws ResourceException {
        try {
            step.run(branch);
        } catch (XAException e) {
            throw new LocalTransactionException(
                    "the broker did not " + what + " the local transaction (XA error " + e.errorCode + "): "
                            + e.getMessage(),
                    e);
        }
    }
}
