/**
 * What happened to one key, for {@code palisade top key} and the console: {@link
 * dev.palisade.kv.history.KeyChanges} has its versions, their differences, and the commands that
 * undo them.
 *
 * <p>Imports the public interface alone, and is pure: the caller makes the reads, with its own
 * rights. {@code KeyViewIT} shows it best.
 */
@NullMarked
package dev.palisade.kv.history;

import org.jspecify.annotations.NullMarked;
