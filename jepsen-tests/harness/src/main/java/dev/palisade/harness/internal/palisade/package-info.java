/**
 * Palisade as a system under test, and the clients that workloads use to reach it.
 *
 * <p>Imports {@code cluster}, Palisade's Java client, its CA and, to call one chosen node, the wire
 * contract. Does not depend on the server's code: it starts the server by a command line. {@code
 * PalisadeSystemTest} shows it best.
 */
@NullMarked
package dev.palisade.harness.internal.palisade;

import org.jspecify.annotations.NullMarked;
