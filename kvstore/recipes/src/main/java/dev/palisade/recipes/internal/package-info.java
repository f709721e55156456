/**
 * What the recipes share: their threads, their reports and the form of their keys.
 *
 * <p>Imports the client's public API and Gson. {@code StoredFormTest} shows the form.
 */
@NullMarked
package dev.palisade.recipes.internal;

import org.jspecify.annotations.NullMarked;
