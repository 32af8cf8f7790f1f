package org.larchmq.jms.internal.receive;

import org.larchmq.message.ByteWriter;

/** What the application has received and a transaction is to acknowledge. */
public interface UnitOfWork {
    /** Stands for the unit of a transaction that only sends. */
    UnitOfWork NONE = new UnitOfWork() {
        @Override
        public boolean hasUnit() {
            return false;
        }

        @Override
        public boolean takeUnitLost() {
            return false;
        }

        @Override
        public boolean encodeUnit(int epoch, ByteWriter out) {
            return AckGroups.inside(out).end();
        }

        @Override
        public void clearUnit(int epoch) {
            // there is nothing to forget
        }
    };

    /** Whether anything was received, even if it was lost since. */
    boolean hasUnit();

    /** Returns once whether the unit was lost with its transport. */
    boolean takeUnitLost();

    /**
     * Writes the unit's acknowledgements into a frame. Returns whether there are any; none are valid in another epoch.
     */
    boolean encodeUnit(int epoch, ByteWriter out);

    /** Forgets the unit after the broker has taken its acknowledgements. Succeeds also without a connection. */
    void clearUnit(int epoch);
}
