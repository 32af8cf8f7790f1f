/**
 * Serves the operations, health, metrics and the console's files over HTTP, with Jetty's core.
 *
 * <p>Called by: the process package. Calls: operation and monitor. Threads: Jetty's. Start reading at {@link
 * org.larchmq.server.http.Routes}.
 */
package org.larchmq.server.http;
