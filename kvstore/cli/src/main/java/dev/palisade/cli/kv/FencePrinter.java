package dev.palisade.cli.kv;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceList;
import dev.palisade.client.FenceState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Fences and protections as tables and as JSON. */
final class FencePrinter {
  /** The lock of keys that protects a prefix. */
  record Lock(Bytes key, boolean requiresRevision) {}

  private FencePrinter() {}

  static Table table(List<FenceState> fences) {
    Table table = new Table("FENCE", "KIND", "TOKEN", "HOLDER", "SINCE", "STATE");
    for (FenceState fence : fences) {
      table.row(
          BytesText.showName(fence.fence()),
          kind(fence),
          fence.currentToken(),
          fence.holder().isEmpty() ? "-" : BytesText.showName(fence.holder()),
          HlcText.show(fence.since().bits()),
          fence.released() ? "released" : "live");
    }
    return table;
  }

  static Json json(FenceState fence) {
    return Json.object()
        .put("fence", fence.fence())
        .put("kind", kind(fence))
        .put("current_token", fence.currentToken())
        .put("holder", fence.holder())
        .put("since", HlcText.show(fence.since().bits()))
        .put("released", fence.released());
  }

  /** The list, with the key of the lock for each prefix that a lock protects. */
  static String text(
      FenceList list, Map<Bytes, Lock> lockKeys, GlobalOptions options, BytesOptions bytes) {
    StringBuilder text = new StringBuilder();
    text.append(list.fences().isEmpty() ? "no fences\n" : options.fit(table(list.fences())));
    if (!list.protections().isEmpty()) {
      Table protections = new Table("PROTECTED PREFIX", "FENCE");
      for (FenceList.Protection protection : list.protections()) {
        Lock lock = lockKeys.get(protection.prefix());
        protections.row(
            bytes.show(protection.prefix()),
            lock == null
                ? BytesText.showName(protection.fence())
                : "(lock key " + bytes.show(lock.key) + ")");
      }
      text.append('\n').append(options.fit(protections));
    }
    return text.toString();
  }

  static Json json(FenceList list, Map<Bytes, Lock> lockKeys, BytesOptions bytes) {
    List<Json> protections = new ArrayList<>();
    for (FenceList.Protection protection : list.protections()) {
      Json json =
          bytes.put(Json.object(), "prefix", protection.prefix()).put("fence", protection.fence());
      Lock lock = lockKeys.get(protection.prefix());
      protections.add(
          lock == null
              ? json
              : bytes
                  .put(json, "lock_key", lock.key)
                  .put("requires_revision", lock.requiresRevision));
    }
    return Json.object()
        .put("fences", list.fences().stream().map(FencePrinter::json).toList())
        .put("protections", protections)
        .put("revision", list.revision())
        .put("stale", list.stale());
  }

  private static String kind(FenceState fence) {
    return fence.kind().name().toLowerCase(Locale.ROOT);
  }
}
