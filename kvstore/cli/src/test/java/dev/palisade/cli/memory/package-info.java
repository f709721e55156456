/** Measures a real node against its memory plan. */
@NullMarked
package dev.palisade.cli.memory;

import org.jspecify.annotations.NullMarked;
