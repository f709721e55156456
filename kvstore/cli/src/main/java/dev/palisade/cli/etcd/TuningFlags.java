package dev.palisade.cli.etcd;

import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.state.command.RequestLimits;
import java.time.Duration;
import java.util.Optional;

/** Translates timeouts, limits, history and logging. What is not given keeps Palisade's default. */
record TuningFlags(GivenFlags given, TranslatedSettings settings) {
  private static final long MOST_KEEP_SECONDS = Duration.ofDays(365).toSeconds();

  void translate() {
    timeouts();
    limits();
    given.get("auto-compaction-retention").ifPresent(this::history);
    logs();
  }

  private void timeouts() {
    if (!given.has("election-timeout") && !given.has("heartbeat-interval")) {
      return;
    }
    FlagValue election = given.get("election-timeout", "1000");
    FlagValue heartbeat = given.get("heartbeat-interval", "100");
    settings.set(ConfigKey.ELECTION_TIMEOUT_MILLIS, election.number(), election);
    settings.set(ConfigKey.HEARTBEAT_MILLIS, heartbeat.number(), heartbeat);
    // Operators raise etcd's timeout so that a slow disk does not cost the leader.
    settings.setDefault(ConfigKey.DISK_DEADLINE_MILLIS, 2 * Math.max(1_000, election.number()));
  }

  private void limits() {
    positive("quota-backend-bytes")
        .ifPresent(
            quota ->
                settings.setWithin(ConfigKey.MAX_STATE_BYTES, quota.number(), 1, 1L << 50, quota));
    positive("max-request-bytes")
        .ifPresent(
            bytes ->
                settings.setWithin(
                    ConfigKey.MAX_REQUEST_BYTES,
                    bytes.number(),
                    RequestLimits.LEAST_BYTES,
                    RequestLimits.CEILING.valueBytes(),
                    bytes));
    positive("max-txn-ops")
        .ifPresent(
            count ->
                settings.setWithin(
                    ConfigKey.MAX_TXN_OPS,
                    count.number(),
                    RequestLimits.ORIGINAL.operations(),
                    RequestLimits.CEILING.operations(),
                    count));
    given
        .get("watch-progress-notify-interval")
        .filter(time -> time.duration().isPositive())
        .ifPresent(
            time ->
                settings.setWithin(
                    ConfigKey.WATCH_PROGRESS_MILLIS,
                    time.duration().toMillis(),
                    100,
                    86_400_000,
                    time));
  }

  private Optional<FlagValue> positive(String name) {
    return given.get(name).filter(value -> value.number() > 0);
  }

  private void history(FlagValue retention) {
    boolean isCount = retention.text().matches("\\d{1,12}");
    if (given
        .get("auto-compaction-mode", "periodic")
        .oneOf("periodic", "revision")
        .equals("revision")) {
      if (!isCount) {
        throw retention.invalid("a number of revisions, or auto-compaction-mode=periodic");
      }
      settings.set(ConfigKey.KEEP_REVISIONS, retention);
      return;
    }
    Duration time =
        isCount ? Duration.ofHours(Long.parseLong(retention.text())) : retention.duration();
    if (time.isZero()) {
      settings.set(ConfigKey.KEEP_REVISIONS, 0, retention);
      return;
    }
    settings.setWithin(ConfigKey.KEEP_SECONDS, time.toSeconds(), 1, MOST_KEEP_SECONDS, retention);
    // A node that runs short of room keeps only this many, and lists in pages need some history.
    settings.setDefault(ConfigKey.KEEP_REVISIONS, Math.clamp(time.toSeconds() / 10, 1, 1_000));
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
