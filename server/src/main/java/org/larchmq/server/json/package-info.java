/**
 * Reads and writes JSON as plain maps, lists and values, with Jackson's streaming parser. No class is ever named by the input.
 *
 * <p>Called by: administration, the command line and the log. Calls: Jackson. Threads: any.
 */
package org.larchmq.server.json;
