/**
 * Finds keys within the values of a history, for the command; no program may rely on it. Imports
 * the histories. {@code CheckFilesTest} shows it best.
 */
@NullMarked
package dev.palisade.checker.history.internal;

import org.jspecify.annotations.NullMarked;
