/**
 * Makes GlassFish's transaction manager wait for a broker that is away, because it does not try again as those of other servers
 * do (docs/internals/decisions/transactions.md). Called by: the adapter, inbound and outbound. Calls: the client. Threads: those of the server.
 */
package org.larchmq.ra.glassfish;
