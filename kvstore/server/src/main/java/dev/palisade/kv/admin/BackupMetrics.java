package dev.palisade.kv.admin;

import dev.palisade.proto.kv.BackupState;
import dev.palisade.proto.kv.RehearsalState;

/** The metrics of the continuous backup. */
final class BackupMetrics {
  private BackupMetrics() {}

  static void add(BackupState backup, Exposition into) {
    into.gauge(
        "palisade_backup_age_seconds",
        "The age of the newest moment that the continuous backup can restore. Absent without"
            + " backup-to.",
        backup.getAgeMillis() / 1e3);
    long from = backup.getRestorableFromHlc();
    into.gauge(
        "palisade_backup_checked_seconds",
        "How far back from its newest moment this node has checked the backup; ask the leader.",
        from == 0 ? 0 : Math.max(0, (backup.getRestorableHlc() - from) >> 16) / 1e3);
    into.gauge(
        "palisade_backup_problems",
        "Current problems and warnings of the continuous backup; health shows them.",
        backup.getWarningsCount() + (backup.getProblem().isEmpty() ? 0 : 1));
    into.counter(
        "palisade_backup_repairs_total",
        "How often this node has replaced what the target of the backup lost or spoiled.",
        backup.getRepairs());
    if (backup.hasRehearsal()) {
      add(backup.getRehearsal(), into);
    }
  }

  private static void add(RehearsalState last, Exposition into) {
    into.gauge(
        "palisade_backup_rehearsal_failing",
        "1 if the last rehearsal of a restore failed, or one is overdue.",
        !last.getProblem().isEmpty());
    if (last.getIndex() > 0) {
      into.gauge(
          "palisade_backup_rehearsal_age_seconds",
          "The time since the last successful rehearsal. Absent before the first.",
          last.getAgeMillis() / 1e3);
      into.gauge(
          "palisade_backup_rehearsal_duration_seconds",
          "How long the last successful rehearsal took. Absent before the first.",
          last.getTookMillis() / 1e3);
    }
  }
}
