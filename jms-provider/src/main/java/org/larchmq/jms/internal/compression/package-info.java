/**
 * Compressed bodies: compresses what is sent, if that is asked for, and decompresses what was received. The libraries
 * are optional; their absence shows when one is needed.
 *
 * <p>Called by: the session package (sending, hand-over) and the message package (reading a body). Calls: wire, error.
 * Threads: a {@link org.larchmq.jms.internal.compression.BodyCompressor} belongs to one thread at a
 * time, the rest is safe from any. Start reading at {@link org.larchmq.jms.internal.compression.BodyCompressor}, then
 * {@link org.larchmq.jms.internal.compression.CompressedBody}.
 */
package org.larchmq.jms.internal.compression;
