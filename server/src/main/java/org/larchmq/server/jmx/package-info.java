/**
 * Shows the broker's figures as one read-only MBean. It opens no port: reach it as any other MBean of a JVM.
 *
 * <p>Called by: the process package. Calls: operation. Threads: those of JMX.
 */
package org.larchmq.server.jmx;
