/**
 * Typed values that follow the store, and keys that exist as long as their process.
 *
 * <p>Imports the client's public API. {@code ConfigIT} shows it.
 */
@NullMarked
package dev.palisade.recipes.config;

import org.jspecify.annotations.NullMarked;
