/**
 * Takes or refuses what clients send. A message is refused here when it is too large, when its destination is gone, or
 * when the disk is full; otherwise it goes into the log, or into memory when it need not survive.
 *
 * <p>Called by: the door and transactions. Calls: topology, journal, state, commit. Threads: the shard's loop only.
 * Start reading at {@link org.larchmq.broker.send.SessionSends#send}. {@link
 * org.larchmq.broker.send.Admission} has the rules for every message, also those of transactions, half messages and imports.
 * The guard package decides about permissions and the limits of users and destinations.
 */
package org.larchmq.broker.send;
