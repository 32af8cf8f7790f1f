/**
 * Compares brokers: starts each target, runs the load JVM against it and reports the results.
 *
 * <p>Single-threaded. Start reading at {@link org.larchmq.peerbench.PeerBench}.
 */
package org.larchmq.peerbench;
