/**
 * {@code palisade chaos evacuate}: how long a real leader with a failing disk stays, and what its
 * clients see.
 *
 * <p>Imports {@code cli.rig}, {@code cli.bench} and the harness' cluster. {@code PartialFailuresIT}
 * shows the command.
 */
@NullMarked
package dev.palisade.cli.evacuate;

import org.jspecify.annotations.NullMarked;
