package dev.palisade.cli.transfer;

import com.google.common.base.Utf8;
import com.google.common.primitives.Doubles;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.client.Bytes;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The fields of one JSON object, before they are decoded.
 *
 * @param number of the pair in its input, from 1
 */
record PairFields(String source, int line, long number, Map<String, String> texts) {
  /** How the field {@code key} or {@code value} is written. */
  enum Encoding {
    text,
    base64
  }

  /** The flags of Consul's locks and semaphores, rounded as jq may have done. */
  private static final Set<Double> LOCK_FLAGS = Set.of(0x2ddccbc058a50c18p0, 0xe0f69a2baa414de0p0);

  private static final Pattern UNSET = Pattern.compile("|0(\\.0+)?|null|false");

  boolean has(String name) {
    return texts.containsKey(name);
  }

  String text(String name) {
    return texts.getOrDefault(name, "");
  }

  boolean isSet(String name) {
    return has(name) && !UNSET.matcher(text(name)).matches();
  }

  /** Palisade's own commands print revisions too, but with a timestamp, and their keys as text. */
  boolean hasFieldsOfEtcd() {
    return (has("create_revision")
            || has("mod_revision")
            || has("createRevision")
            || has("modRevision"))
        && !has("hlc")
        && !has("key_base64")
        && !has("value_base64");
  }

  boolean isLockOfConsul() {
    Double flags = isSet("flags") ? Doubles.tryParse(text("flags")) : null;
    return flags != null && LOCK_FLAGS.contains(flags);
  }

  /** Whether an encoder of base64 can have written the field. */
  boolean canBeBase64(String name) {
    return decoded(name).isPresent();
  }

  /** A word such as "fast" is base64 too, but it has no padding and does not decode to text. */
  boolean looksLikeBase64(String name) {
    return decoded(name).filter(bytes -> text(name).endsWith("=") || isText(bytes)).isPresent();
  }

  Pair pair(Encoding ofKey, Encoding ofValue) {
    return checked(bytesOf("key", ofKey), bytesOf("value", ofValue), false);
  }

  /** etcd leaves out an empty value, and with --keys-only every value. */
  Pair pairOfEtcd(Encoding encoding, boolean dumpHasValues) {
    byte[] value = has("value") || has("value_base64") ? bytesOf("value", encoding) : new byte[0];
    return checked(bytesOf("key", encoding), value, value.length == 0 && !dumpHasValues);
  }

  CommandFailed bad(String what) {
    String entry = number > line ? ", key number " + number : ""; // etcdctl prints one line.
    return new CommandFailed(
        ExitCode.ERROR, "%s, line %d%s: %s".formatted(source, line, entry, what));
  }

  private Pair checked(byte[] key, byte[] value, boolean lacksValue) {
    if (key.length == 0 || key.length > Limits.KEY_BYTES) {
      throw bad("the key has %,d bytes; expected 1 to %,d".formatted(key.length, Limits.KEY_BYTES));
    }
    if (value.length > Limits.LARGEST_VALUE_BYTES) {
      throw bad(
          "the value of %s has %,d bytes; the limit is %,d"
              .formatted(Keys.show(key), value.length, Limits.LARGEST_VALUE_BYTES));
    }
    return new Pair(
        Bytes.wrap(key), Bytes.wrap(value), isSet("lease") || isLockOfConsul(), lacksValue);
  }

  private byte[] bytesOf(String name, Encoding encoding) {
    if (has(name) == has(name + "_base64")) {
      throw bad("expected either " + name + " or " + name + "_base64");
    }
    String text = text(has(name) ? name : name + "_base64");
    boolean isEncoded = !has(name) || encoding == Encoding.base64;
    try {
      if (isEncoded) {
        return Base64.getDecoder().decode(text);
      }
      var _ = Utf8.encodedLength(text); // Refuses half a surrogate pair, which would become a '?'.
      return text.getBytes(StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw bad("the " + name + " is not valid " + (isEncoded ? "base64" : "Unicode"));
    }
  }

  private Optional<byte[]> decoded(String name) {
    try {
      return Optional.of(Base64.getDecoder().decode(text(name)))
          .filter(bytes -> Base64.getEncoder().encodeToString(bytes).equals(text(name)));
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  private static boolean isText(byte[] bytes) {
    return bytes.length > 0
        && Utf8.isWellFormed(bytes)
        && new String(bytes, StandardCharsets.UTF_8).chars().noneMatch(Character::isISOControl);
  }
}
