/**
 * What fills the store: the keys, bytes, history and growth of prefixes. All of it is read from
 * views while somebody asks; applying an entry does nothing for it. Start with {@code PrefixTree}.
 *
 * <p>Imports {@code keys}, {@code command} and {@code store}. {@code PrefixTreeTest} compares the
 * figures with exact ones.
 */
@NullMarked
package dev.palisade.kv.state.prefixes;

import org.jspecify.annotations.NullMarked;
