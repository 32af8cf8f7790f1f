/**
 * Runs long changes step by step beside the broker, at a rate, and keeps a record of each that outlives the process.
 *
 * <p>Called by: the operation package. Calls: the steps it is given. Threads: one for each running job. Start reading at {@link
 * org.larchmq.server.job.Jobs}.
 */
package org.larchmq.server.job;
