/** Tests of {@code dev.palisade.cli.growth}. */
@NullMarked
package dev.palisade.cli.growth;

import org.jspecify.annotations.NullMarked;
