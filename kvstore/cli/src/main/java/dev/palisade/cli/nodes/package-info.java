/**
 * What the nodes of a cluster report, for people: who leads, and what is wrong. Starts local
 * clusters and waits for their leader. Reads the pages of admin ports.
 *
 * <p>Imports the client, TLS, {@code cli.base} and {@code cli.local}. {@code NodeViewTest} shows it
 * best.
 */
@NullMarked
package dev.palisade.cli.nodes;

import org.jspecify.annotations.NullMarked;
