package dev.palisade.cli.kv;

import dev.palisade.client.FenceToken;
import dev.palisade.client.Hlc;
import dev.palisade.client.ReadOptions;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** What a read may see. */
final class ReadFlags {
  @Option(
      names = "--stale",
      description =
          "Read what one node has applied, even without a quorum; the answer is labelled stale.")
  private boolean stale;

  @Option(
      names = {"--at-revision", "--rev"},
      paramLabel = "REVISION",
      description = "Read the state at this revision.")
  private @Nullable Long revision;

  @Option(
      names = "--at-time",
      paramLabel = "TIME",
      converter = TimeText.class,
      description = "Read the state at this time, for example 2026-02-03T04:05:06.789Z.")
  private @Nullable Hlc time;

  @Option(
      names = "--as-of-token",
      paramLabel = "NAME:TOKEN",
      description =
          "Read the state that the holder of this token left; for the newest 16 tokens of a fence.")
  private @Nullable FenceToken token;

  ReadOptions readOptions() {
    ReadOptions options = stale ? ReadOptions.stale() : ReadOptions.linearizable();
    if (Stream.of(revision, time, token).filter(Objects::nonNull).count() > 1) {
      throw new IllegalArgumentException(
          "--at-revision, --at-time and --as-of-token cannot be combined; give one of them");
    }
    if (token != null) {
      return options.asOfToken(token);
    }
    if (revision != null) {
      options = options.atRevision(revision);
    }
    return time == null ? options : options.atHlc(time);
  }

  /**
   * A time in milliseconds means the end of that millisecond, so a read sees everything that
   * happened in it.
   */
  static final class TimeText implements ITypeConverter<Hlc> {
    @Override
    public Hlc convert(String text) {
      int plus = text.indexOf('+', text.indexOf('T') + 1);
      try {
        if (plus < 0 || text.indexOf(':', plus) > 0) { // The offset of a time zone has a colon.
          return Hlc.endOf(Instant.parse(text));
        }
        int counter = Integer.parseInt(text.substring(plus + 1));
        Hlc start = Hlc.startOf(Instant.parse(text.substring(0, plus)));
        return new Hlc(start.bits() | (counter & 0xffff));
      } catch (DateTimeParseException | NumberFormatException e) {
        throw new TypeConversionException(
            "invalid time '"
                + text
                + "'; expected 2026-02-03T04:05:06.789Z, optionally with +COUNTER");
      }
    }
  }
}
