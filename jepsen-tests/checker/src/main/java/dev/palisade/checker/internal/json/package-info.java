/**
 * Converts plain data to JSON and back; no program may rely on it. Imports the values and the
 * histories. {@code HistoryFormatTest} shows it best.
 */
@NullMarked
package dev.palisade.checker.internal.json;

import org.jspecify.annotations.NullMarked;
