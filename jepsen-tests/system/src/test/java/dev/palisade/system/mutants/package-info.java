/** Real servers and tests with one mechanism removed, which the checks must notice. */
@NullMarked
package dev.palisade.system.mutants;

import org.jspecify.annotations.NullMarked;
