/**
 * Half messages: stores them, tells the broker how their local transactions have ended, and asks the application when the
 * broker wants to know.
 *
 * <p>Called by: sessions and the extension package. Calls: sending, the link, messages. Threads: any; listeners are called
 * in threads that live only as long as there are questions. Start reading at {@link
 * org.larchmq.jms.internal.half.Halves}.
 */
package org.larchmq.jms.internal.half;
