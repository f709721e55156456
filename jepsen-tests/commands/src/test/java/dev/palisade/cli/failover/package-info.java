/** Tests of {@code dev.palisade.cli.failover}. */
@NullMarked
package dev.palisade.cli.failover;

import org.jspecify.annotations.NullMarked;
