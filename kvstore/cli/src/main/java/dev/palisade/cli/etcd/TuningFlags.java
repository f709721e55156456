package dev.palisade.cli.etcd;

import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.server.config.ConfigKey;
import java.time.Duration;

/** Translates timeouts, limits, history and logging. What is not given keeps Palisade's default. */
record TuningFlags(GivenFlags given, TranslatedSettings settings) {

  /** etcd compacts by revision this often. */
  private static final long REVISION_ROUND_SECONDS = 300;

  /** It compacts by time once in each retention, but at least this often. */
  private static final long LONGEST_ROUND_SECONDS = 3_600;

  void translate() {
    Findings findings = given.findings();
    findings.check(this::timeouts);
    findings.check(this::quota);
    findings.check(() -> limit("max-request-bytes", ConfigKey.MAX_REQUEST_BYTES));
    findings.check(() -> limit("max-txn-ops", ConfigKey.MAX_TXN_OPS));
    findings.check(this::watchProgress);
    findings.check(
        () ->
            given
                .get("auto-compaction-retention")
                .ifPresentOrElse(this::history, this::wholeHistory));
    findings.check(this::logs);
  }

  private void timeouts() {
    if (!given.has("election-timeout") && !given.has("heartbeat-interval")) {
      return;
    }
    FlagValue election = given.get("election-timeout", "1000");
    FlagValue heartbeat = given.get("heartbeat-interval", "100");
    given.findings().check(heartbeat::number);
    settings.set(ConfigKey.ELECTION_TIMEOUT_MILLIS, election.number(), election);
    settings.set(ConfigKey.HEARTBEAT_MILLIS, heartbeat.number(), heartbeat);
    // Operators raise etcd's timeout so that a slow disk does not cost the leader.
    settings.setDefault(ConfigKey.DISK_DEADLINE_MILLIS, 2 * Math.max(1_000, election.number()));
  }

  private void quota() {
    limit("quota-backend-bytes", ConfigKey.MAX_STATE_BYTES);
    if (given.get("quota-backend-bytes", "0").number() > 0) {
      settings.setDefault(ConfigKey.ETCD_QUOTA, true);
    }
  }

  private void watchProgress() {
    given
        .get("watch-progress-notify-interval")
        .filter(time -> time.duration().isPositive())
        .ifPresent(
            time ->
                settings.setWithin(
                    ConfigKey.WATCH_PROGRESS_MILLIS, time.duration().toMillis(), time));
  }

  private void limit(String flag, ConfigKey key) {
    given
        .get(flag)
        .filter(value -> value.number() > 0)
        .ifPresent(value -> settings.setWithin(key, value.number(), value));
  }

  /** etcd never compacts unless a flag says so. */
  private void wholeHistory() {
    if (!settings.hasVariable(ConfigKey.KEEP_REVISIONS)) {
      settings.setDefault(ConfigKey.KEEP_SECONDS, EdgeSettings.KEEP_ALL);
    }
  }

  /** etcd compacts in rounds. A node always keeps what etcd has just before a round. */
  private void history(FlagValue retention) {
    settings.setDefault(ConfigKey.CUT_HISTORY, false);
    boolean isCount = retention.text().matches("\\d{1,12}");
    if (given
        .get("auto-compaction-mode", "periodic")
        .oneOf("periodic", "revision")
        .equals("revision")) {
      // etcd takes a time for its number of nanoseconds.
      revisions(
          isCount ? Long.parseLong(retention.text()) : retention.duration().toNanos(), retention);
      return;
    }
    Duration time =
        isCount ? Duration.ofHours(Long.parseLong(retention.text())) : retention.duration();
    if (time.isZero()) {
      settings.set(ConfigKey.KEEP_REVISIONS, 0, retention);
      return;
    }
    long seconds = time.plusNanos(999_999_999).toSeconds();
    long round = Math.min(seconds, LONGEST_ROUND_SECONDS);
    // etcd notes its revision ten times a round, and compacts at a note from before the retention.
    settings.setWithin(
        ConfigKey.KEEP_SECONDS, seconds + round + Math.ceilDiv(round, 10), retention);
    // The time decides, so the default of keep-revisions must not keep more.
    settings.setDefault(ConfigKey.KEEP_REVISIONS, Math.clamp(time.toSeconds() / 10, 1, 1_000));
  }

  private void revisions(long count, FlagValue retention) {
    if (count == 0) {
      settings.set(ConfigKey.KEEP_REVISIONS, 0, retention);
      return;
    }
    settings.setWithin(ConfigKey.KEEP_REVISIONS, count, retention);
    settings.setDefault(ConfigKey.KEEP_SECONDS, REVISION_ROUND_SECONDS);
    settings.setDefault(ConfigKey.KEEP_SUM, true);
  }

  private void logs() {
    given
        .get("log-level")
        .ifPresent(
            level ->
                settings.set(
                    ConfigKey.LOG_LEVEL,
                    level.text().replaceFirst("(?i)^(d?panic|fatal)$", "error"),
                    level));
    given
        .get("debug")
        .filter(FlagValue::isTrue)
        .ifPresent(on -> settings.set(ConfigKey.LOG_LEVEL, "debug", on));
    given
        .get("log-format")
        .ifPresent(
            format ->
                settings.set(
                    ConfigKey.LOG_FORMAT,
                    format.oneOf("json", "console").equals("json") ? "json" : "text",
                    format));
  }
}
