/** Tests of {@code dev.palisade.cli.driver}. */
@NullMarked
package dev.palisade.cli.driver;

import org.jspecify.annotations.NullMarked;
