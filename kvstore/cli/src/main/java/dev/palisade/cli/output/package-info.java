/**
 * Formats results: aligned tables, JSON, and bytes as text. Pure: writes only to the streams that
 * it is given.
 *
 * <p>Imports nothing of the project. {@code JsonTest} and {@code TableTest} show what comes out.
 */
@NullMarked
package dev.palisade.cli.output;

import org.jspecify.annotations.NullMarked;
