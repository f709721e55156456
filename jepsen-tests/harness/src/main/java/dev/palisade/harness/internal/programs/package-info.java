/**
 * Finds programs on this machine; no program may rely on it. Imports no other package of the
 * harness. {@code SameAsEtcdIT} uses it.
 */
@NullMarked
package dev.palisade.harness.internal.programs;

import org.jspecify.annotations.NullMarked;
