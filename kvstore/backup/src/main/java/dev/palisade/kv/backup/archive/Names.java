package dev.palisade.kv.backup.archive;

import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Each name in a folder of an archive begins with a log index or a timestamp, so that listings are
 * in order.
 */
public final class Names {
  public static final String BASES = "bases/";
  public static final String CLOCK = "clock/";
  public static final String FILES = "files/";
  public static final String LOG = "log/";
  public static final String TERMS = "terms/";

  private static final HexFormat HEX = HexFormat.of();
  private static final Pattern NUMBERS = Pattern.compile("[0-9a-f]{16}(-[0-9a-f]{16})*");

  private Names() {}

  public static String of(String folder, long... numbers) {
    return folder
        + LongStream.of(numbers).mapToObj(HEX::toHexDigits).collect(Collectors.joining("-"));
  }

  /** The numbers of a name; none if it is not one of {@link #of}, such as that of a draft. */
  public static long[] numbers(String name) {
    String rest = name.substring(name.indexOf('/') + 1);
    return NUMBERS.matcher(rest).matches()
        ? Stream.of(rest.split("-")).mapToLong(HexFormat::fromHexDigitsToLong).toArray()
        : new long[0];
  }
}
