/**
 * Runs Error Prone and NullAway on all modules, in one JVM. As a plugin of Maven's compiler, Error
 * Prone would be loaded again for each of sixty compilations, which takes longer than its checks.
 */
@NullMarked
package dev.palisade.lint;

import org.jspecify.annotations.NullMarked;
