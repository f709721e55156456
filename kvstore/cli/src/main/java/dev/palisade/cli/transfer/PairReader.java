package dev.palisade.cli.transfer;

import com.google.common.base.Utf8;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.Reasons;
import dev.palisade.client.Bytes;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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
  private static final Set<String> MARKS = Set.of("lease", "flags", "more");

  private enum Dialect {
    OWN,
    ETCD,
    CONSUL
  }

  private final String source;
  private final JsonParser parser;
  private final Consumer<Pair> each;

  /** Where the current object begins. */
  private int line = 1;

  private long pairs;
  private boolean hasValues;
  private final Set<String> warnings = new TreeSet<>();

  private PairReader(String source, JsonParser parser, Consumer<Pair> each) {
    this.source = source;
    this.parser = parser;
    this.each = each;
  }

  /**
   * Passes on every key, up to the first bad one.
   *
   * @param source names the input in messages
   * @return warnings about what the input lacks, or what of it is dropped
   * @throws CommandFailed with the number of the bad line
   */
  static List<String> read(InputStream in, String source, Consumer<Pair> each) throws IOException {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), unpacked(in))) {
      PairReader reader = new PairReader(source, parser, each);
      reader.readAll();
      if (reader.pairs > 0 && !reader.hasValues) {
        reader.warnings.add("all values are empty, as with etcdctl's --keys-only");
      }
      return List.copyOf(reader.warnings);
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
        if (token == JsonToken.START_ARRAY) {
          readArray(Dialect.CONSUL);
        } else {
          readObject(Dialect.OWN);
        }
      }
    } catch (JacksonException e) {
      if (!parser.streamReadContext().inObject()) {
        line = (e.getLocation() == null ? parser.currentLocation() : e.getLocation()).getLineNr();
      }
      if (e.getCause() instanceof IOException broken) {
        throw bad("it is cut off or unreadable: " + Reasons.of(broken));
      }
      throw bad(
          "invalid JSON"
              + (pairs == 0 ? " (etcdctl needs -w json): " : ": ")
              + e.getOriginalMessage().replaceFirst(" \\((start marker|for ).*", ""));
    }
  }

  private void readArray(Dialect dialect) {
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      readObject(dialect);
    }
  }

  private void readObject(Dialect dialect) {
    line = parser.currentTokenLocation().getLineNr();
    if (!parser.isExpectedStartObjectToken()) {
      throw bad("expected an object, such as {\"key\": \"a\", \"value\": \"1\"}");
    }
    Map<String, String> fields = new HashMap<>();
    boolean isOfEtcd = false;
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      JsonToken token = parser.nextToken();
      isOfEtcd |= dialect == Dialect.OWN && name.equals("header");
      if (isOfEtcd && name.equals("kvs") && token == JsonToken.START_ARRAY) {
        readArray(Dialect.ETCD);
      } else if (name.equals("kvs")) {
        throw bad("kvs without etcd's header before it; expected all of 'etcdctl get -w json'");
      } else if (TEXTS.contains(name) && token != JsonToken.VALUE_STRING) {
        throw bad(name + " is not a string; put it in quotes, or convert it with jq's tojson");
      } else if (TEXTS.contains(name) || (MARKS.contains(name) && token.isScalarValue())) {
        if (fields.put(name, parser.getString()) != null) {
          throw bad(name + " occurs twice");
        }
      } else {
        parser.skipChildren();
      }
    }
    if (isOfEtcd && isSet(fields.get("more"))) {
      warnings.add("etcd has more keys than etcdctl printed; leave out its --limit");
    }
    if (!isOfEtcd || fields.keySet().stream().anyMatch(TEXTS::contains)) {
      each.accept(pairOf(fields, dialect));
      pairs++;
    }
  }

  private Pair pairOf(Map<String, String> fields, Dialect dialect) {
    // Otherwise text could be decoded as base64, or base64 be stored as text.
    if (fields.containsKey("flags") != (dialect == Dialect.CONSUL)) {
      throw bad(
          "only the array of 'consul kv export' has flags, and any other array must become lines: jq -c '.[]'");
    }
    if (dialect == Dialect.ETCD) {
      fields.putIfAbsent("value", "");
    }
    byte[] key = bytesOf("key", fields, dialect == Dialect.ETCD);
    byte[] value = bytesOf("value", fields, dialect != Dialect.OWN);
    if (key.length == 0 || key.length > Limits.KEY_BYTES) {
      throw bad("the key has %,d bytes; expected 1 to %,d".formatted(key.length, Limits.KEY_BYTES));
    }
    if (value.length > Limits.LARGEST_VALUE_BYTES) {
      throw bad(
          "the value of %s has %,d bytes; the limit is %,d"
              .formatted(Keys.show(key), value.length, Limits.LARGEST_VALUE_BYTES));
    }
    hasValues |= value.length > 0;
    if (isSet(fields.get("flags"))) {
      warnings.add("Consul's flags are dropped");
    }
    return new Pair(Bytes.wrap(key), Bytes.wrap(value), isSet(fields.get("lease")));
  }

  private static boolean isSet(@Nullable String number) {
    return number != null && !List.of("", "0", "null", "false").contains(number);
  }

  private byte[] bytesOf(String name, Map<String, String> fields, boolean isEncoded) {
    String plain = fields.get(name);
    String encoded = fields.get(name + "_base64");
    if ((plain == null) == (encoded == null)) {
      throw bad("expected either " + name + " or " + name + "_base64");
    }
    try {
      if (plain == null || isEncoded) {
        return Base64.getDecoder().decode(plain == null ? encoded : plain);
      }
      var _ = Utf8.encodedLength(plain); // Refuses half a surrogate pair, which would become a '?'.
      return plain.getBytes(StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw bad(
          "the " + name + " is not valid " + (plain == null || isEncoded ? "base64" : "Unicode"));
    }
  }

  private CommandFailed bad(String what) {
    String entry = pairs >= line ? ", key number " + (pairs + 1) : ""; // etcdctl prints one line.
    return new CommandFailed(
        ExitCode.ERROR, "%s, line %d%s: %s".formatted(source, line, entry, what));
  }
}
