package dev.palisade.kv.etcd.call;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.Guard;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How a client of etcd names a fence: by a key that is never stored, or in a header. */
public final class FenceKeys {
  /** The key of a fence is this text and its name. */
  public static final String PREFIX = "palisade/fences/";

  /**
   * Carries tokens as {@code NAME:TOKEN} or {@code NAME=TOKEN}; several are separated by commas.
   */
  public static final String HEADER = "palisade-fence";

  /** Why such a key cannot be watched. */
  public static final String NO_WATCH =
      "palisade: keys below "
          + PREFIX
          + " stand for fences and have no events; to see the holder, get the key";

  private static final ByteString PREFIX_BYTES = ByteString.copyFromUtf8(PREFIX);
  private static final Pattern TOKEN = Pattern.compile("(.+)[:=]([1-9][0-9]{0,17})");

  private FenceKeys() {}

  public static boolean isFence(ByteString key) {
    return key.startsWith(PREFIX_BYTES);
  }

  /**
   * The fence that this key stands for.
   *
   * @throws StatusRuntimeException if the request is about a range, or the key has no valid name
   */
  public static String nameOf(ByteString key, ByteString rangeEnd) {
    if (!rangeEnd.isEmpty()) {
      throw misuse(key, "it cannot begin a range; name one fence, or run 'palisade fence list'");
    }
    ByteString name = key.substring(PREFIX_BYTES.size());
    if (name.isEmpty() || !name.isValidUtf8()) {
      throw misuse(key, "a name in UTF-8 must follow " + PREFIX);
    }
    return name.toStringUtf8();
  }

  /** Refuses a use of this key that has no meaning for a fence. */
  public static StatusRuntimeException misuse(ByteString key, String why) {
    return EtcdErrors.own(
        Status.INVALID_ARGUMENT,
        "key %s stands for a fence: %s".formatted(EtcdErrors.show(key), why));
  }

  /**
   * The compare that carries a token of this fence, as {@code etcdctl txn} takes it, and whose
   * token.
   */
  public static String compareOf(String fence) {
    return "mod(\""
        + PREFIX
        + fence
        + "\") = \"TOKEN\", with the revision that your own put of that key returned";
  }

  /**
   * The tokens in these values of the header.
   *
   * @throws StatusRuntimeException if one is malformed
   */
  public static List<Guard> guardsOf(List<String> headers) {
    List<Guard> guards = new ArrayList<>(headers.size());
    for (String header : headers) {
      for (String part : header.split(",", -1)) {
        Matcher token = TOKEN.matcher(part.strip());
        if (!token.matches()) {
          throw EtcdErrors.own(
              Status.INVALID_ARGUMENT,
              "invalid header %s '%s'; expected NAME:TOKEN, with a token of at least 1"
                  .formatted(HEADER, part));
        }
        guards.add(
            Guard.newBuilder()
                .setFence(token.group(1))
                .setToken(Long.parseLong(token.group(2)))
                .build());
      }
    }
    return guards;
  }
}
