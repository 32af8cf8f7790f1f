/**
 * Watches the broker of this process: its phase, figures, checks, metrics and their history, and asks it on behalf of others.
 *
 * <p>Called by: the job, operation and http packages. Calls: the broker's inspection. Threads: any but the broker's own, since
 * calls wait for its loop. Start reading at {@link org.larchmq.server.monitor.Node}.
 */
package org.larchmq.server.monitor;
