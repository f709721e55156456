package dev.palisade.kv.backup.archive;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a folder from a log index on. It holds one page of their names. Not thread-safe.
 */
public final class Listing<T> {
  /** What S3 lists in one request. */
  static final int FIRST_PAGE = 1_000;

  /** Pages grow, because a file system reads its whole folder for each. */
  static final int LARGEST_PAGE = 64_000;

  private final Archive archive;
  private final String folder;
  private final Function<Archive.Item, @Nullable T> parser;
  private String after;
  private List<Archive.Item> page = List.of();
  private int asked;
  private int taken;

  /**
   * @param parser gives null for a name to skip, such as that of a draft
   */
  Listing(
      Archive archive, String folder, long fromIndex, Function<Archive.Item, @Nullable T> parser) {
    this.archive = archive;
    this.folder = folder;
    this.parser = parser;
    after = Names.of(folder, fromIndex);
  }

  public static Listing<Base> ofBases(Archive archive, long fromIndex) {
    return new Listing<Base>(archive, Names.BASES, fromIndex, Listing::base);
  }

  /** The pieces that end at or after this index, by their ends. */
  public static Listing<LogPiece> ofPieces(Archive archive, long fromIndex) {
    return new Listing<LogPiece>(archive, Names.LOG, fromIndex, Listing::piece);
  }

  /** Null at the end. */
  public @Nullable T next() throws IOException {
    while (taken < page.size() || turnPage()) {
      Archive.Item item = page.get(taken++);
      after = item.name();
      T parsed = parser.apply(item);
      if (parsed != null) {
        return parsed;
      }
    }
    return null;
  }

  private boolean turnPage() throws IOException {
    if (page.size() < asked) {
      return false;
    }
    asked = Math.clamp(4L * asked, FIRST_PAGE, LARGEST_PAGE);
    page = archive.list(folder, after, asked);
    taken = 0;
    return !page.isEmpty();
  }

  private static @Nullable Base base(Archive.Item item) {
    long[] numbers = Names.numbers(item.name());
    return numbers.length == 2 ? new Base(numbers[0], numbers[1]) : null;
  }

  private static @Nullable LogPiece piece(Archive.Item item) {
    long[] numbers = Names.numbers(item.name());
    return numbers.length == 4
        ? new LogPiece(numbers[1], numbers[0], numbers[2], numbers[3], item.bytes())
        : null;
  }
}
