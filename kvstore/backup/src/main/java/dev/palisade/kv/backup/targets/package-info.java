/**
 * Keeps archives in folders and S3 buckets.
 *
 * <p>May import the archive, the files of backups and TLS. Start with {@code BucketTargetTest}.
 */
@NullMarked
package dev.palisade.kv.backup.targets;

import org.jspecify.annotations.NullMarked;
