/**
 * Finds messages and their trace events by id, key or correlation id. The log index yields candidate entries, and only
 * those that the state still points at count.
 *
 * <p>The index is used on the checkpoint thread; all else is confined to the shard's event loop. Start reading at {@link
 * org.larchmq.broker.find.Finder}.
 */
package org.larchmq.broker.find;
