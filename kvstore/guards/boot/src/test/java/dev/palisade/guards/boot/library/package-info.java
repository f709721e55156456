/** Superclasses of beans, for tests that need them in another package. */
@NullMarked
package dev.palisade.guards.boot.library;

import org.jspecify.annotations.NullMarked;
