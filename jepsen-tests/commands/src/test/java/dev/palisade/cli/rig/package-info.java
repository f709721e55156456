/** Tests of {@code dev.palisade.cli.rig}. */
@NullMarked
package dev.palisade.cli.rig;

import org.jspecify.annotations.NullMarked;
