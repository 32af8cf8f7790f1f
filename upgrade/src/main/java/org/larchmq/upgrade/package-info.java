/**
 * Converts a data directory of format 1 to the current format. No running broker uses this package.
 *
 * <p>{@code Format1Log} reads the old commit log, {@code Format1Replay} reduces it to a {@code Format1State}, and
 * {@code StoreWriter} appends what is still pending to a new store through the broker's own journal, so the converter
 * knows nothing about the layout of the current format.
 *
 * <p>Single-threaded. Start reading at {@link org.larchmq.upgrade.DirectoryUpgrade}.
 */
package org.larchmq.upgrade;
