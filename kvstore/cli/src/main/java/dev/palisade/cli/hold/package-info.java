/**
 * The commands that hold something for a while: leases, locks and leadership.
 *
 * <p>Imports the client, the watchdog, {@code cli.kv}, and the packages that all commands use.
 * {@code HoldingCommandsIT} shows them against a cluster.
 */
@NullMarked
package dev.palisade.cli.hold;

import org.jspecify.annotations.NullMarked;
