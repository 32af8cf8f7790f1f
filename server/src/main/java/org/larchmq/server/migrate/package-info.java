/**
 * Translates the configuration of Artemis or ActiveMQ Classic. Readers turn the files into a tree of items, translators fill a plan
 * and record a verdict on each item, and the plan and the verdicts are written out. The broker never loads this package.
 *
 * <p>A migration runs on one thread. Start reading at {@link org.larchmq.server.migrate.Migration}.
 */
package org.larchmq.server.migrate;
