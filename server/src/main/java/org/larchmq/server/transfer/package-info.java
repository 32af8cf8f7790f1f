/**
 * Streams messages out of and into a broker over its HTTP API. Runs in the command's process, on one thread.
 *
 * <p>Start reading at {@link org.larchmq.server.transfer.Exporter} and {@link org.larchmq.server.transfer.FileImport}.
 */
package org.larchmq.server.transfer;
