package dev.palisade.cli.kv;

import dev.palisade.client.FenceToken;
import dev.palisade.client.LockHandle;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The tokens that a write, a read or a watch carries. */
public final class FenceOptions {
  @Option(
      names = "--fence",
      paramLabel = "NAME:TOKEN",
      description = "Only if this token of the fence is live. May be repeated.")
  private List<FenceToken> tokens = new ArrayList<>();

  public List<FenceToken> tokens() {
    return tokens;
  }

  WriteOptions writeOptions() {
    WriteOptions options = WriteOptions.none();
    for (FenceToken token : tokens) {
      options = options.andFencedBy(token);
    }
    return options;
  }

  ReadOptions guard(ReadOptions read) {
    ReadOptions options = read;
    for (FenceToken token : tokens) {
      options = options.andFencedBy(token);
    }
    return options;
  }

  WatchOptions guard(WatchOptions watch) {
    WatchOptions options = watch;
    for (FenceToken token : tokens) {
      options = options.untilFenced(token);
    }
    return options;
  }

  /**
   * {@code NAME:TOKEN}; the name itself may contain colons. The token that {@code palisade lock}
   * gave its command is valid only in the cluster that granted it. That of an etcd lock is {@code
   * NAME:TOKEN@LEASE}, with the lease in hexadecimal, as in the lock's key.
   */
  public record TokenText(Map<String, String> variables) implements ITypeConverter<FenceToken> {
    private static final Pattern OF_ETCD_LOCK =
        Pattern.compile("(?s)(.+):([1-9][0-9]{0,17})@([1-9a-f][0-9a-f]{0,14})");

    /** The token of this lock, as {@link #convert} reads it. */
    public static String of(LockHandle held) {
      String text = held.name() + ":" + held.token().token();
      return held.token().isOfEtcdLock() ? text + "@" + Long.toHexString(held.lease()) : text;
    }

    @Override
    public FenceToken convert(String text) {
      Matcher etcd = OF_ETCD_LOCK.matcher(text);
      if (etcd.matches()) {
        return FenceToken.ofEtcdLock(
            etcd.group(1), Long.parseLong(etcd.group(3), 16), Long.parseLong(etcd.group(2)));
      }
      int colon = text.lastIndexOf(':');
      if (colon < 1 || !text.substring(colon + 1).matches("[0-9]{1,18}")) {
        throw new TypeConversionException(
            "invalid token '" + text + "'; expected NAME:TOKEN, for example shard-7:42");
      }
      try {
        return new FenceToken(
            text.substring(0, colon), Long.parseLong(text.substring(colon + 1)), clusterOf(text));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }

    private long clusterOf(String token) {
      String cluster = variables.getOrDefault("PALISADE_CLUSTER", "0");
      if (!token.equals(variables.get("PALISADE_FENCE"))) {
        return 0;
      }
      try {
        return Long.parseUnsignedLong(cluster);
      } catch (NumberFormatException e) {
        throw new TypeConversionException(
            "invalid PALISADE_CLUSTER '" + cluster + "'; expected the number that 'lock' set");
      }
    }
  }
}
