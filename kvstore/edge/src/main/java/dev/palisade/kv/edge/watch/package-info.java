/**
 * Watches, from a client's {@code WatchStream} to its events. {@code Watches} takes new revisions
 * from the state, finds in a {@code WatchIndex} whom they concern, and lets watches that are behind
 * catch up. {@code WideRevisions} delivers in pieces what is too wide for that.
 *
 * <p>Imports {@code read}, {@code call}, {@code admission}, {@code observe}, {@code node} and
 * {@code wire}. {@code WatchesTest} shows watches from their start to their end.
 */
@NullMarked
package dev.palisade.kv.edge.watch;

import org.jspecify.annotations.NullMarked;
