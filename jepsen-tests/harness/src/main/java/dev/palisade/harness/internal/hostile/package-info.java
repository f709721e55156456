/**
 * Attacks on Palisade's nodes through the public API or the peer port. They need only a network
 * connection.
 *
 * <p>Imports {@code cluster}, {@code net} and the wire contract. {@code UnderAttackTest} shows it
 * best.
 */
@NullMarked
package dev.palisade.harness.internal.hostile;

import org.jspecify.annotations.NullMarked;
