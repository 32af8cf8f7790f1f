/**
 * The load JVM, which has one target's client on its class path. Each producer has a thread; consumers run on the
 * client's threads. Start reading at {@link org.larchmq.peerbench.load.LoadMain}.
 */
package org.larchmq.peerbench.load;
