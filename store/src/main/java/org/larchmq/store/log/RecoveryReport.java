package org.larchmq.store.log;

/**
 * Says what recovery found.
 *
 * @param startOffset    physicalOffset of the first retained byte
 * @param endOffset      where appending continues
 * @param entries        how many of the caller's entries were visited
 * @param cutBytes       length of the torn tail that was cut, 0 for none
 * @param cleanlyClosed  whether the log had been closed cleanly
 * @param lostFlushed    whether something is missing that had been flushed, so that the leader may have counted on it; only
 *                       a replica goes on then
 * @param visitedEnd     where the last entry ends that was visited: on a replica those stay unvisited that may be taken back
 * @param lastEpoch      of the last entry that was read, visited or not; 0 when there was none
 */
public record RecoveryReport(
        long startOffset,
        long endOffset,
        long entries,
        long cutBytes,
        boolean cleanlyClosed,
        boolean lostFlushed,
        long visitedEnd,
        int lastEpoch) {}
