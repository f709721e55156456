/**
 * {@code palisade bench watch}: how long a change takes to reach many watchers of a running
 * cluster.
 *
 * <p>Imports {@code cli.bench}, {@code cli.nodes}, {@code cli.base}, {@code cli.output} and the
 * client. {@code SecureClusterIT} shows a run.
 */
@NullMarked
package dev.palisade.cli.watchers;

import org.jspecify.annotations.NullMarked;
