/** Tests of {@code dev.palisade.cli.compare}. */
@NullMarked
package dev.palisade.cli.compare;

import org.jspecify.annotations.NullMarked;
