/**
 * SCRAM-SHA-256 (RFC 5802, RFC 7677) without channel binding: a login in which both sides prove that they know the password,
 * and neither sends it. Written here because the client takes no further library.
 *
 * <p>Called by: the client and the broker. Calls: the JDK's cryptography. Threads: an exchange belongs to one thread at a
 * time; everything else is safe from any. Start reading at {@link org.larchmq.scram.ScramVerifier}.
 */
package org.larchmq.scram;
