/**
 * The one list of administrative operations, each with its parameters, its result, who may call it and whether it destroys. HTTP,
 * its OpenAPI contract, the command line and JMX are generated from the list. No operation loads a class, touches a file that
 * the caller names, connects out or runs a command.
 *
 * <p>Called by: the http and cli packages. Calls: monitor, job, config and the broker's administrator. Threads: any but the
 * broker's own. Start reading at {@link org.larchmq.server.operation.Operations}, then {@link org.larchmq.server.operation.Gateway}.
 */
package org.larchmq.server.operation;
