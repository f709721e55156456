/**
 * Runs a command so that it cannot outlive a lock, whatever happens to the process that holds it.
 *
 * <pre>
 *   palisade lock (GuardedCommand)   in the caller's process group; renews the lock
 *     Watchdog                       in a session of its own; ends the command at a deadline
 *       the command                  in the caller's process group, with the caller's terminal
 *       Witness                      in the caller's process group; a shell
 * </pre>
 *
 * <p>{@link dev.palisade.cli.watchdog.Libc} also makes the other calls of C for the command.
 *
 * <p>Imports the client, and the packages that all commands use. {@code CommandUnderALockIT} shows
 * it with real processes.
 */
@NullMarked
package dev.palisade.cli.watchdog;

import org.jspecify.annotations.NullMarked;
