package dev.palisade.cli.kv;

import dev.palisade.client.FenceToken;
import dev.palisade.client.ReadOptions;
import dev.palisade.client.WatchOptions;
import dev.palisade.client.WriteOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
   * gave its command is valid only in the cluster that granted it.
   */
  public record TokenText(Map<String, String> variables) implements ITypeConverter<FenceToken> {
    @Override
    public FenceToken convert(String text) {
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
