/**
 * Moves messages between LarchMQ and another Jakarta Messaging broker, as a client of both. The broker never loads this package.
 *
 * <p>Each route has one thread and its own two connections. Other threads only read its status.
 */
package org.larchmq.server.bridge;
