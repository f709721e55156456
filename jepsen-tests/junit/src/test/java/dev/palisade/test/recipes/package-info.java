/** The recipes on real nodes, through their public API. */
@NullMarked
package dev.palisade.test.recipes;

import org.jspecify.annotations.NullMarked;
