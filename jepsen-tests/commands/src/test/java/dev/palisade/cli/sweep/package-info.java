/** Tests of {@code dev.palisade.cli.sweep}. */
@NullMarked
package dev.palisade.cli.sweep;

import org.jspecify.annotations.NullMarked;
