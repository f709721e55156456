package dev.palisade.raft.log;

import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.HardState;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.log.format.SegmentHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of a log that is not in use, damaged or not, and reports what is readable and
 * where it is not. It never writes and does not open the log. Only people use the result.
 */
public final class LogInspection {
  /** The content of a record. */
  public sealed interface Content {
    record Stored(Entry entry) implements Content {}

    record Voted(HardState hardState) implements Content {}

    /** Everything up to this byte of this segment was durable. */
    record Marked(long segment, long offset) implements Content {}

    record TruncatedAfter(EntryId last) implements Content {}

    record ResetTo(EntryId base) implements Content {}

    /** Damage took the entries after {@code after}, up to {@code lostUpTo}. */
    record Loss(EntryId after, EntryId lostUpTo) implements Content {}
  }

  /** One intact record: its offset in bytes from the beginning of the file, and its length. */
  public record Item(String file, long offset, int bytes, Content content) {}

  /**
   * Bytes that are not a record.
   *
   * @param found what was read instead
   * @param resumesAt where the next record starts; -1 if none follows in the file
   * @param wasDurable whether these bytes were known to be durable, so that this is damage.
   *     Otherwise it may be an incomplete write, which opening the log truncates
   * @param before the last entry that was read before; null for none in this log
   * @param after the first entry after it; null if none follows in the file
   */
  public record Gap(
      long offset,
      String found,
      long resumesAt,
      boolean wasDurable,
      @Nullable EntryId before,
      @Nullable EntryId after) {}

  /**
   * The content of one file.
   *
   * @param defect what is wrong with its header; null if it is valid
   * @param identity of the header; null if the header is unreadable
   * @param records intact ones
   * @param first of its entries; null if there is none
   * @param last of its entries; null if there is none
   * @param end where its records end
   */
  public record SegmentReport(
      String file,
      long bytes,
      @Nullable String defect,
      @Nullable LogIdentity identity,
      long records,
      @Nullable EntryId first,
      @Nullable EntryId last,
      long end,
      List<Gap> gaps) {}

  /**
   * The whole log.
   *
   * @param missing names of files that must have existed, since later ones exist; "A to B" for very
   *     many
   */
  public record Report(List<SegmentReport> segments, List<String> missing) {
    /** Whether something is missing that was known to be durable. */
    public boolean isDamaged() {
      return !missing.isEmpty()
          || segments.stream()
              .anyMatch(
                  segment ->
                      segment.defect() != null
                          || segment.gaps().stream().anyMatch(Gap::wasDurable));
    }
  }

  private static final int MOST_NAMED = 1_000;

  private LogInspection() {}

  /**
   * Reads all segments, the oldest first.
   *
   * @param items gets each intact record, in the order of the files
   * @throws IOException if a file cannot be read at all
   */
  public static Report run(Disk disk, Consumer<Item> items) throws IOException {
    List<Long> numbers =
        disk.list().stream().map(Segment::numberOf).filter(number -> number > 0).toList();
    List<String> missing = new ArrayList<>();
    List<SegmentReport> segments = new ArrayList<>();
    EntryId before = null;
    for (int i = 0; i < numbers.size(); i++) {
      long number = numbers.get(i);
      if (i > 0) {
        addMissing(missing, numbers.get(i - 1) + 1, number - 1);
      }
      boolean isNewest = i == numbers.size() - 1;
      long confirmedEnd = isNewest ? 0 : previousEnd(disk, numbers.get(i + 1));
      SegmentReport report;
      try (DiskFile file = disk.open(Segment.name(number))) {
        report = new SegmentScan(file, number, confirmedEnd, before, items).run();
      }
      segments.add(report);
      before = report.last() == null ? before : report.last();
    }
    return new Report(segments, missing);
  }

  /** Whose log this is, by the first intact header; null if there is none. */
  public static @Nullable LogIdentity identityOf(Disk disk) throws IOException {
    for (String name : disk.list()) {
      long number = Segment.numberOf(name);
      if (number > 0) {
        try (DiskFile file = disk.open(name)) {
          SegmentHeader header = SegmentScan.header(file, number);
          if (header != null) {
            return header.identity();
          }
        }
      }
    }
    return null;
  }

  /** Names each missing segment, or the first and the last if one has a strange number. */
  private static void addMissing(List<String> missing, long first, long last) {
    if (last - first >= MOST_NAMED) {
      missing.add(Segment.name(first) + " to " + Segment.name(last));
      return;
    }
    for (long number = first; number <= last; number++) {
      missing.add(Segment.name(number));
    }
  }

  /** Where the records of the segment before end, as its successor says; 0 if it does not. */
  private static long previousEnd(Disk disk, long number) throws IOException {
    try (DiskFile file = disk.open(Segment.name(number))) {
      SegmentHeader header = SegmentScan.header(file, number);
      return header == null ? 0 : header.previousEnd();
    }
  }
}
