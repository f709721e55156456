package dev.palisade.kv.server.config;

import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.S3Address;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where and how a cluster keeps its archive.
 *
 * @param target a folder or a bucket
 * @param isInsecure whether the bucket may be at http:// on another machine
 * @param keyFile null for no encryption
 * @param backlogBytes how much log a node keeps while the archive lacks it
 * @param checkSeconds how often the leader reads every object; 0 for never
 * @param rehearseSeconds how often the leader restores the newest moment; 0 for never
 * @param restoreFrom the archive that empty founders restore; empty for none
 */
public record BackupSettings(
    String target,
    boolean isInsecure,
    @Nullable Path keyFile,
    long keepSeconds,
    long backlogBytes,
    long checkSeconds,
    long rehearseSeconds,
    String restoreFrom) {

  /** Null for no continuous backup. */
  static @Nullable BackupSettings read(GivenSettings given) {
    String target = given.get(ConfigKey.BACKUP_TO).value().strip();
    if (ArchiveTarget.isAddress(target)) {
      try {
        S3Address.parse(target);
      } catch (IllegalArgumentException e) {
        throw given.wrong(ConfigKey.BACKUP_TO, "is invalid: " + e.getMessage());
      }
    } else if (!target.isEmpty() && !given.path(ConfigKey.BACKUP_TO).isAbsolute()) {
      throw given.wrong(ConfigKey.BACKUP_TO, "is neither a full path nor a bucket");
    }
    BackupSettings settings =
        new BackupSettings(
            target,
            // 'palisade etcd' sets it for the URLs in etcd's flags, which say nothing of a bucket.
            given.isTrue(ConfigKey.INSECURE)
                && !given.get(ConfigKey.INSECURE).source().endsWith(ServerConfig.DEFAULTS_OF_ETCD),
            given.get(ConfigKey.BACKUP_KEY_FILE).value().isBlank()
                ? null
                : given.path(ConfigKey.BACKUP_KEY_FILE),
            given.number(ConfigKey.BACKUP_KEEP_SECONDS),
            given.number(ConfigKey.BACKUP_BACKLOG_BYTES),
            given.number(ConfigKey.BACKUP_CHECK_SECONDS),
            given.number(ConfigKey.BACKUP_REHEARSE_SECONDS),
            given.text(ConfigKey.RESTORE_FROM));
    if (!settings.restoreFrom().isEmpty()
        && (target.isEmpty() || !given.isTrue(ConfigKey.REPLACE_LOST_MEMBERS))) {
      throw given.wrong(ConfigKey.RESTORE_FROM, "needs backup-to and replace-lost-members=true");
    }
    return target.isEmpty() ? null : settings;
  }
}
