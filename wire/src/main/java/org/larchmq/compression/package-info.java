/**
 * The codecs of compressed message bodies. Their libraries are optional and load on first use. Thread safe. Start reading at
 * {@link org.larchmq.compression.LoadedCodec}.
 */
package org.larchmq.compression;
