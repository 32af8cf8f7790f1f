/**
 * A program for each vendor extension, whose lines are in docs/develop. Unlike the other samples they import {@code
 * org.larchmq.jms} and {@code org.larchmq.jms.extension}. Start reading at {@link
 * org.larchmq.samples.extensions.TaggedOrders}.
 */
package org.larchmq.samples.extensions;
