/**
 * Runs one SQL query over a broker's messages, with H2 in the command's process. The broker never loads this package.
 *
 * <p>A query runs on one thread, while its caller watches the time. Start reading at {@link org.larchmq.server.sql.MessageQuery}.
 */
package org.larchmq.server.sql;
