/** Tests of {@code dev.palisade.cli.storm}. */
@NullMarked
package dev.palisade.cli.storm;

import org.jspecify.annotations.NullMarked;
