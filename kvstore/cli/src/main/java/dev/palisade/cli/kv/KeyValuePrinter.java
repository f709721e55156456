package dev.palisade.cli.kv;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.cli.txn.RangeFlags;
import dev.palisade.client.KeyValue;
import dev.palisade.client.RangeResult;
import java.util.List;
import java.util.stream.Collectors;

/** Pairs of keys and values as a table and as JSON. */
final class KeyValuePrinter {
  private final GlobalOptions options;
  private final BytesOptions bytes;

  KeyValuePrinter(GlobalOptions options, BytesOptions bytes) {
    this.options = options;
    this.bytes = bytes;
  }

  /** Long values are cut on a terminal. */
  Table table(List<KeyValue> pairs) {
    Table table = new Table("KEY", "VALUE", "REVISION", "VERSION", "TIME");
    for (KeyValue pair : pairs) {
      table.row(
          bytes.show(pair.key()),
          bytes.show(pair.value()),
          pair.modRevision(),
          pair.version(),
          HlcText.show(pair.hlc().bits()));
    }
    return options.fit(table);
  }

  Json json(KeyValue pair) {
    Json json = Json.object();
    bytes.put(json, "key", pair.key());
    bytes.put(json, "value", pair.value());
    return json.put("create_revision", pair.createRevision())
        .put("mod_revision", pair.modRevision())
        .put("version", pair.version())
        .put("hlc", Long.toUnsignedString(pair.hlc().bits()))
        .put("time", HlcText.show(pair.hlc().bits()))
        .put("lease", pair.lease());
  }

  /** As much of a range as the flags ask for. */
  String text(RangeResult range, RangeFlags flags) {
    if (flags.isCountOnly()) {
      return range.count() + "\n";
    }
    return flags.isKeysOnly()
        ? range.kvs().stream()
            .map(pair -> bytes.show(pair.key()) + "\n")
            .collect(Collectors.joining())
        : table(range.kvs()).toString();
  }

  /** Adds as much of a range as the flags ask for. */
  Json addTo(Json json, RangeResult range, RangeFlags flags) {
    if (!flags.isCountOnly()) {
      List<Json> pairs =
          flags.isKeysOnly()
              ? range.kvs().stream()
                  .map(pair -> bytes.put(Json.object(), "key", pair.key()))
                  .toList()
              : json(range.kvs());
      json.put("kvs", pairs).put("more", range.more());
    }
    return range.count() < 0 ? json : json.put("count", range.count());
  }

  /** The answer to a range outside a transaction. */
  Json json(RangeResult range, RangeFlags flags) {
    return addTo(Json.object(), range, flags)
        .put("revision", range.revision())
        .put("stale", range.stale());
  }

  List<Json> json(List<KeyValue> pairs) {
    return pairs.stream().map(this::json).toList();
  }
}
