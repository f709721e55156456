/**
 * Commands that read or write many keys: export, import and rewind.
 *
 * <p>May import the client, the commands for keys and backups, and the state. Start with {@code
 * PairReaderTest}.
 */
@NullMarked
package dev.palisade.cli.transfer;

import org.jspecify.annotations.NullMarked;
