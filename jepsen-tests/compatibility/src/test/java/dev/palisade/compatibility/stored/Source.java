package dev.palisade.compatibility.stored;

import java.time.Instant;

/** The frozen files from which a node can start. */
enum Source {
  DATA_FOLDER("data-folder", ""),
  BACKUP("backup", "backup"),

  /** Its node also uses the frozen certificates. */
  ENCRYPTED_BACKUP("encrypted-backup", "backup.encrypted --key-file backup.key"),

  /** The continuous backup of the first cluster. From 0.2.0 on, as the next. */
  ARCHIVE("archive", "archive"),

  /** That of the restored cluster. */
  ENCRYPTED_ARCHIVE("encrypted-archive", "archive.encrypted --key-file backup.key"),

  /** The backup in etcd's format. From 0.3.0 on, as all that follow. */
  ETCD_SNAPSHOT("etcd-snapshot", "snapshot.db"),

  /** This and the next two are the {@link MemberFolders}. */
  FOUNDED("founded", ""),
  CONVERTED("converted", ""),
  UNFINISHED_TAKEOVER("unfinished-takeover", "");

  private final String label;
  private final String backupArguments;

  Source(String label, String backupArguments) {
    this.label = label;
    this.backupArguments = backupArguments;
  }

  /**
   * The file with the release's answers. Its first line is the last frozen timestamp. Every other
   * line has a login, a question and the answer, with tabs between them.
   */
  String answersFile() {
    return label + ".answers.gz";
  }

  /** Whether it is a data folder of {@code palisade etcd}, which has the name {@link #label}. */
  boolean isMemberFolder() {
    return this == FOUNDED || this == CONVERTED || this == UNFINISHED_TAKEOVER;
  }

  String label() {
    return label;
  }

  /** The login of its administrator. */
  String admin() {
    return isMemberFolder() ? Wire.ROOT : Wire.ADMIN;
  }

  /** What names the backup for the {@code snapshot} commands. */
  String backupArguments() {
    return backupArguments;
  }

  /** The same for a restore, which takes this moment from an archive. */
  String restoreArguments(long hlc) {
    return this == ARCHIVE || this == ENCRYPTED_ARCHIVE
        ? backupArguments + " --at-time " + Instant.ofEpochMilli(hlc >>> 16) + "+" + (hlc & 0xffff)
        : backupArguments;
  }
}
