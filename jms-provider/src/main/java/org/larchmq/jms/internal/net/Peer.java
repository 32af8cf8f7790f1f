package org.larchmq.jms.internal.net;

/**
 * The broker at the other end of a connection.
 *
 * @param address host and port, for people
 */
record Peer(String address, Lease lease) {}
