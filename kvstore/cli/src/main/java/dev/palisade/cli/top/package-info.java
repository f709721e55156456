/**
 * {@code palisade top}: the load of every node, from its status and its metrics, and the views of
 * callers, prefixes, locks and one key.
 *
 * <p>Imports the client, the wire contract, what it shares with the console, {@code cli.base},
 * {@code cli.nodes} and {@code cli.output}. {@code CulpritsIT} shows it best.
 */
@NullMarked
package dev.palisade.cli.top;

import org.jspecify.annotations.NullMarked;
