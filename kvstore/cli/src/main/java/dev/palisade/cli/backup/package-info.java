/**
 * {@code palisade snapshot}, {@code recover} and {@code convert}: save the state to files, check
 * it, and start clusters from it.
 *
 * <p>May import the state in RocksDB, the log, the migration, the settings of the server, the
 * client, the generated stubs, {@code cli.base}, {@code cli.local}, {@code cli.nodes} and {@code
 * cli.output}. {@code SnapshotIT} shows it best.
 */
@NullMarked
package dev.palisade.cli.backup;

import org.jspecify.annotations.NullMarked;
