/**
 * Adapts each product's client to {@link org.larchmq.peerbench.driver.Driver}. Only one client is present at run time.
 * A sender is confined to one thread; callbacks arrive on the client's threads.
 */
package org.larchmq.peerbench.driver;
