/** Measures a real node against its memory plan. */
@NullMarked
package dev.palisade.system.memory;

import org.jspecify.annotations.NullMarked;
