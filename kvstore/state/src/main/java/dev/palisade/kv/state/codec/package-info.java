/**
 * The bytes of requests in the log, and of the outcomes that sessions keep.
 *
 * <p>Imports {@code legacy} and {@code command}. {@code CodecsTest} shows the bytes.
 */
@NullMarked
package dev.palisade.kv.state.codec;

import org.jspecify.annotations.NullMarked;
