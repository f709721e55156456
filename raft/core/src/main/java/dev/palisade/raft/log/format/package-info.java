/**
 * The bytes of the log: segment headers and every kind of record. Entries have the same bytes on
 * disk and on the wire ({@code EntryCodec}). docs/internals/formats.md describes each byte.
 *
 * <p>Imports {@code dev.palisade.raft} alone. {@code EntryCodecTest} and {@code LogExampleTest}
 * show it.
 */
@NullMarked
package dev.palisade.raft.log.format;

import org.jspecify.annotations.NullMarked;
