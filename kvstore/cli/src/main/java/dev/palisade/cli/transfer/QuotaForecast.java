package dev.palisade.cli.transfer;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.output.Json;
import dev.palisade.client.Bytes;
import dev.palisade.client.Quota;
import java.util.List;
import java.util.Optional;

/**
 * Works out whether changes fit the quotas, in the transactions that {@link BulkWriter} forms. As
 * in the store, a transaction that adds nothing always fits. Not thread-safe.
 */
final class QuotaForecast {
  private static final class Usage {
    final Quota quota;
    long bytes;
    long bytesBeforeBatch;
    long neededBytes;

    Usage(Quota quota) {
      this.quota = quota;
      bytes = quota.usedBytes();
      bytesBeforeBatch = bytes;
    }
  }

  private final List<Usage> usages;
  private int batchBytes;

  QuotaForecast(List<Quota> quotas) {
    usages = quotas.stream().filter(Quota::counted).map(Usage::new).toList();
  }

  boolean counts(Bytes key) {
    return usages.stream().anyMatch(usage -> key.startsWith(usage.quota.prefix()));
  }

  void add(Change change) {
    if (batchBytes + change.bytes() > BulkWriter.BATCH_BYTES) {
      endBatch();
    }
    batchBytes += change.bytes();
    for (Usage usage : usages) {
      if (change.key().startsWith(usage.quota.prefix())) {
        usage.bytes += change.addedBytes();
      }
    }
  }

  /** The first quota that is too small for all changes. */
  Optional<CommandFailed> refusal() {
    endBatch();
    return usages.stream()
        .filter(usage -> usage.neededBytes > usage.quota.limitBytes())
        .findFirst()
        .map(usage -> refusal(usage.quota, usage.neededBytes));
  }

  private static CommandFailed refusal(Quota quota, long neededBytes) {
    return new CommandFailed(
        ExitCode.ERROR,
        "the keys below '%s' would take up to %,d bytes, but their quota is %,d; delete keys, or raise it with 'palisade quota set'"
            .formatted(quota.prefix(), neededBytes, quota.limitBytes()),
        Optional.of(
            Json.object()
                .put("reason", "over_quota")
                .put("prefix", quota.prefix().toString())
                .put("used_bytes", quota.usedBytes())
                .put("limit_bytes", quota.limitBytes())
                .put("added_bytes", neededBytes - quota.usedBytes())));
  }

  private void endBatch() {
    for (Usage usage : usages) {
      if (usage.bytes > usage.bytesBeforeBatch) {
        usage.neededBytes = Math.max(usage.neededBytes, usage.bytes);
      }
      usage.bytesBeforeBatch = usage.bytes;
    }
    batchBytes = 0;
  }
}
