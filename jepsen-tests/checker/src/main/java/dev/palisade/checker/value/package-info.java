/**
 * Values of histories for which Java has no class: keywords, symbols, ratios, tagged elements, and
 * values that a reader did not understand. Equality is Clojure's, see {@code
 * docs/internals/checker.md}.
 *
 * <p>Imports nothing but the JDK. {@code ExactTest} shows it best.
 */
@NullMarked
package dev.palisade.checker.value;

import org.jspecify.annotations.NullMarked;
