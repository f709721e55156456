/**
 * {@code palisade top}: the load of every node, from its status and its metrics.
 *
 * <p>Imports the client, the events of the wire contract, {@code cli.base}, {@code cli.nodes} and
 * {@code cli.output}. {@code HoldingCommandsIT} shows it best.
 */
@NullMarked
package dev.palisade.cli.top;

import org.jspecify.annotations.NullMarked;
