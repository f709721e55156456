package dev.palisade.cli.transfer;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.transfer.PairFields.Encoding;
import dev.palisade.kv.state.command.Limits;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** Streams the keys in the JSON of {@code palisade export}, etcdctl or Consul. Not thread-safe. */
final class PairReader {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(2 * Limits.LARGEST_VALUE_BYTES)
                  .build())
          .build();
  private static final Set<String> TEXTS = Set.of("key", "key_base64", "value", "value_base64");

  /** Releases up to 0.5.0 end an export that failed midway with a line that has this field. */
  private static final String EXPORT_FAILED = "export_failed";

  private static final Set<String> MARKS =
      Set.of(
          "lease",
          "flags",
          "more",
          "namespace",
          "partition",
          "hlc",
          "create_revision",
          "mod_revision",
          "createRevision",
          "modRevision",
          ExportMark.FIELD,
          EXPORT_FAILED);

  private final String source;
  private final JsonParser parser;
  private final @Nullable Encoding encoding;
  private final Consumer<Pair> each;
  private final Consumer<String> warnings;

  /** The pairs with etcd's fields that a filter took out of their dump. */
  private final EtcdDump filtered;

  /** Where the current object begins. */
  private int line = 1;

  private long pairs;
  private boolean isBlank = true;

  /** The first lines of exports, less their last lines. Lines may be reordered. */
  private long unfinishedExports;

  private PairReader(
      String source,
      JsonParser parser,
      @Nullable Encoding encoding,
      Consumer<Pair> each,
      Consumer<String> warnings) {
    this.source = source;
    this.parser = parser;
    this.encoding = encoding;
    this.each = each;
    this.warnings = warnings;
    filtered = new EtcdDump(encoding, each, warnings);
  }

  /**
   * Passes on every key, up to the first bad one.
   *
   * @param source names the input in messages
   * @param encoding of keys and values; null if the input must show it
   * @param warnings is told, maybe repeatedly, what the input lacks or what of it is dropped
   * @return false if the input is blank, as the output of a failed export is
   * @throws CommandFailed with the number of the bad line
   */
  static boolean read(
      InputStream in,
      String source,
      @Nullable Encoding encoding,
      Consumer<Pair> each,
      Consumer<String> warnings)
      throws IOException {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), unpacked(in))) {
      PairReader reader = new PairReader(source, parser, encoding, each, warnings);
      reader.readAll();
      if (reader.pairs == 0 && !reader.isBlank) {
        warnings.accept(source + " has no keys");
      }
      return !reader.isBlank;
    } catch (EOFException e) {
      throw new IOException("cannot read " + source + ": it is cut off", e);
    } catch (JacksonException e) {
      throw new IOException("cannot read " + source + ": " + e.getOriginalMessage());
    }
  }

  private static InputStream unpacked(InputStream raw) throws IOException {
    PushbackInputStream in = new PushbackInputStream(raw, 2);
    byte[] first = in.readNBytes(2);
    in.unread(first);
    return Arrays.equals(first, new byte[] {0x1f, (byte) 0x8b})
        ? new GZIPInputStream(in, 1 << 16)
        : in;
  }

  private void readAll() {
    try {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        isBlank = false;
        if (token == JsonToken.START_ARRAY) {
          readArray(this::addElement);
        } else {
          readLineOrDump();
        }
      }
      filtered.flush();
      if (unfinishedExports != 0) {
        throw new PairFields(source, line, pairs, Map.of())
            .bad(
                "the export is cut off, because its %s line is missing; copy or export it again, or if a filter drops that key on purpose, add jq's del(.export) to it"
                    .formatted(unfinishedExports > 0 ? "last" : "first"));
      }
    } catch (JacksonException e) {
      if (!parser.streamReadContext().inObject()) {
        line = (e.getLocation() == null ? parser.currentLocation() : e.getLocation()).getLineNr();
      }
      if (e.getCause() instanceof IOException broken) {
        throw bad("it is cut off or unreadable: " + Reasons.of(broken));
      }
      if (e.getOriginalMessage().contains("end-of-input")) {
        throw bad("it is cut off; copy or export it again");
      }
      throw bad(
          "invalid JSON"
              + (pairs == 0 ? " (etcdctl needs -w json): " : ": ")
              + e.getOriginalMessage().replaceFirst(" \\((start marker|for ).*", ""));
    }
  }

  private void readArray(Consumer<PairFields> element) {
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      PairFields fields = beginObject();
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        readField(name, parser.nextToken(), fields);
      }
      if (countMark(fields)) {
        element.accept(fields);
        pairs++;
      }
    }
  }

  private void readLineOrDump() {
    PairFields fields = beginObject();
    EtcdDump dump = new EtcdDump(encoding, each, warnings);
    boolean hasHeader = false;
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      JsonToken token = parser.nextToken();
      if (name.equals("header")) {
        hasHeader = true;
        dump.sawHeader();
      }
      if (name.equals("kvs") && token == JsonToken.START_ARRAY) {
        filtered.flush();
        readArray(hasHeader ? dump::add : pair -> dump.add(requireOfEtcd(pair)));
      } else {
        readField(name, token, fields);
      }
    }
    boolean isDump = hasHeader || pairs >= fields.number();
    if (isDump && fields.isSet("more")) {
      warnings.accept("etcd has more keys than etcdctl printed; leave out its --limit");
    }
    dump.flush();
    if ((!isDump || TEXTS.stream().anyMatch(fields::has)) && countMark(fields)) {
      addLine(fields);
      pairs++;
    }
  }

  /** Counts the mark of an export, if the object has one. Returns whether the object is a pair. */
  private boolean countMark(PairFields fields) {
    ExportMark mark = ExportMark.parse(fields.text(ExportMark.FIELD)).orElse(null);
    if (mark == ExportMark.FIRST) {
      unfinishedExports++;
    } else if (mark == ExportMark.LAST) {
      unfinishedExports--;
    }
    return mark != ExportMark.EMPTY;
  }

  private PairFields beginObject() {
    line = parser.currentTokenLocation().getLineNr();
    if (!parser.isExpectedStartObjectToken()) {
      throw bad("expected an object, such as {\"key\": \"a\", \"value\": \"1\"}");
    }
    return new PairFields(source, line, pairs + 1, new HashMap<>());
  }

  private void readField(String name, JsonToken token, PairFields into) {
    if (name.equals("kvs")) {
      throw bad("unexpected kvs; expected the output of 'etcdctl get -w json'");
    }
    if (TEXTS.contains(name) && token != JsonToken.VALUE_STRING) {
      throw bad(name + " is not a string; put it in quotes, or convert it with jq's tojson");
    }
    if (TEXTS.contains(name) || (MARKS.contains(name) && token.isScalarValue())) {
      if (into.texts().put(name, parser.getString()) != null) {
        throw bad(name + " occurs twice");
      }
    } else {
      parser.skipChildren();
    }
  }

  private PairFields requireOfEtcd(PairFields fields) {
    if (encoding == null && fields.has("hlc")) {
      throw bad(
          "these kvs are not etcd's; expected the output of 'etcdctl get -w json' or 'palisade export'");
    }
    return fields;
  }

  private void addLine(PairFields fields) {
    if (fields.has(EXPORT_FAILED)) {
      throw bad("it is cut off, because its export failed; export it again");
    }
    if (fields.has("flags")) {
      throw bad("a line with Consul's flags; make the lines an array again, with jq -s .");
    }
    if (fields.hasFieldsOfEtcd() || (encoding == Encoding.base64 && !fields.has("value_base64"))) {
      filtered.add(fields);
      return;
    }
    if (pairs == 0
        && encoding == null
        && fields.looksLikeBase64("key")
        && fields.canBeBase64("value")) {
      warnings.accept(
          "the first key and its value look like base64, but are taken as text; --encoding base64 decodes them");
    }
    filtered.flush();
    each.accept(fields.pair(Objects.requireNonNullElse(encoding, Encoding.text), Encoding.text));
  }

  private void addElement(PairFields fields) {
    if (fields.has("flags")) {
      addOfConsul(fields);
    } else if (fields.hasFieldsOfEtcd() || encoding != null) {
      addLine(fields);
    } else {
      throw bad(
          "the array has neither Consul's flags nor etcd's revisions; say how its keys and values are written, with --encoding text or --encoding base64");
    }
  }

  private void addOfConsul(PairFields fields) {
    if (fields.isSet("flags") && !fields.isLockOfConsul()) {
      warnings.accept("Consul's flags are dropped");
    }
    for (String scope : List.of("namespace", "partition")) {
      if (fields.isSet(scope)) {
        warnings.accept(
            "Consul's %ss are dropped, so equal keys of two become one; jq can put .%s into the key"
                .formatted(scope, scope));
      }
    }
    filtered.flush();
    each.accept(fields.pair(Encoding.text, Objects.requireNonNullElse(encoding, Encoding.base64)));
  }

  private CommandFailed bad(String what) {
    return new PairFields(source, line, pairs + 1, Map.of()).bad(what);
  }
}
