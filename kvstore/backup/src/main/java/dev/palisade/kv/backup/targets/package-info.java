/**
 * Keeps archives in folders and S3 buckets.
 *
 * <p>May import the archive and the files of backups. Start with {@code ArchiveCommandsTest}.
 */
@NullMarked
package dev.palisade.kv.backup.targets;

import org.jspecify.annotations.NullMarked;
