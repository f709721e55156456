package dev.palisade.raft.log;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.log.format.LogPosition;
import dev.palisade.raft.log.format.LogSummary;
import dev.palisade.raft.log.format.LossRecord;
import dev.palisade.raft.log.format.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Opens a log: it replays all segments and distinguishes a torn tail from corruption. Afterwards
 * everything recovered is durable, and only zeros follow it.
 *
 * <p>Only the newest segment can have a torn tail (W3 of {@link Wal}). There, the replay ends at
 * the first bytes that are not an intact record. If a later mark confirms more than what was
 * replayed, something durable is damaged. Otherwise no sync confirmed these bytes before a later
 * mark was written, and the tail is truncated.
 *
 * <p>After damage, a mark or the next header has a summary of the records before it: the hard
 * state, the last entry, the highest timestamp. So the vote and the end of the log are known,
 * although the entries are not. The log continues after the last entry before the damage. A record
 * remembers the last entry that this replica had acknowledged, and the replica fetches the missing
 * ones from its peers (compare Alagappan et al., Protocol-Aware Recovery for Consensus-Based
 * Storage, FAST 2018).
 *
 * <p>Records that were replayed but not confirmed by a mark may exist only in the kernel's memory
 * if just the process ended. After a failed sync, the kernel may even consider them clean. So
 * recovery writes them again before it syncs. All steps can be repeated: after a crash during
 * recovery, the log recovers to the same state.
 */
final class Recovery {
  private static final int COPY_BYTES = 1 << 20;

  private final Disk disk;
  private final WalOptions options;
  private final Segments segments;

  /**
   * A log that is ready to be appended to.
   *
   * @param written the summary of the files
   * @param end of the files
   * @param table the entries, without the dropped ones
   * @param lostUpTo of the log without the dropped part
   * @param loss the first record to write; null if nothing was lost
   */
  record Recovered(
      Segments segments,
      LogSummary written,
      LogPosition end,
      EntryTable table,
      EntryId lostUpTo,
      @Nullable Loss loss) {}

  /** What was dropped, and why. */
  record Loss(LossRecord lost, LogDamage damage) {}

  private Recovery(Disk disk, WalOptions options, Segments segments) {
    this.disk = disk;
    this.options = options;
    this.segments = segments;
  }

  static Recovered run(Disk disk, WalOptions options) throws IOException {
    Segments segments = new Segments();
    boolean recovered = false;
    try {
      Recovered result = new Recovery(disk, options, segments).run();
      recovered = true;
      return result;
    } finally {
      if (!recovered) {
        segments.removeAll();
      }
    }
  }

  private Recovered run() throws IOException {
    openSegments();
    if (segments.list().isEmpty()) {
      boolean hasRun = RosterFile.read(disk).roster().has(options.identity().node());
      if (hasRun || options.whenEmpty() == WalOptions.WhenEmpty.REFUSE) {
        throw new LogMissingException(
            "the log of "
                + options.identity()
                + " is missing, although this node has run before: remove this replica and add it"
                + " under a new id");
      }
      segments.add(createFirst());
    }
    List<Segment> all = segments.list();
    Replay replay = new Replay(all.getFirst().header().state());
    for (int i = 0; i < all.size() - 1; i++) {
      replayWhole(replay, all.get(i), all.get(i + 1).header());
    }
    Segment newest = all.getLast();
    long end = replayAndMend(replay, newest);
    // File names created or deleted here or before the crash may not be durable yet.
    disk.syncDirectory();
    LogPosition position = new LogPosition(newest.number(), end);
    Replay.Place place = replay.damage();
    Loss loss = null;
    LogSummary written = replay.summary();
    if (place != null) {
      LossRecord lost = replay.giveUp();
      LogDamage damage =
          new LogDamage(place.file(), place.offset(), place.found(), lost.after(), lost.lostUpTo());
      loss = new Loss(lost, damage);
    }
    return new Recovered(
        segments, written, position, replay.table(), replay.summary().lostUpTo(), loss);
  }

  private void openSegments() throws IOException {
    List<Long> numbers = new ArrayList<>();
    for (String name : disk.list()) {
      long number = Segment.numberOf(name);
      if (number > 0) {
        numbers.add(number);
      }
    }
    for (int i = 0; i < numbers.size(); i++) {
      long number = numbers.get(i);
      if (i > 0 && number != numbers.get(i - 1) + 1) {
        throw CorruptLogException.whenOpened(
            Segment.name(numbers.get(i - 1) + 1), 0, "the file is missing, but later ones exist");
      }
      boolean mayBeTorn = i == numbers.size() - 1 && (i > 0 || number == 1);
      Segment segment = mayBeTorn ? openOrRemoveTorn(number) : openSegment(number);
      if (segment != null) {
        segments.add(segment);
      }
    }
  }

  private Segment openSegment(long number) throws IOException {
    DiskFile file = disk.open(Segment.name(number));
    ByteBuffer block = readBlock(file);
    String defect = SegmentHeader.defect(block, number);
    if (defect != null) {
      file.close();
      throw CorruptLogException.whenOpened(Segment.name(number), 0, defect);
    }
    SegmentHeader header = SegmentHeader.decode(block, number);
    int damaged = SegmentHeader.damagedCopyAt(block, number);
    if (damaged >= 0) {
      // The other copy is intact and in other sectors. Restore this one, so that there are two
      // again at the next damage.
      file.write(header.encodeCopy(), damaged);
      file.sync();
    }
    if (!header.identity().equals(options.identity())) {
      file.close();
      throw new LogIdentityException(
          "%s belongs to the log of %s, not of %s; point the node to its own log directory"
              .formatted(Segment.name(number), header.identity(), options.identity()));
    }
    return new Segment(header, file, file.size());
  }

  /**
   * The newest segment, or null if a crash interrupted its creation. Records are written only after
   * the header is durable. So a bad header without records after it was never durable, and one with
   * records after it was damaged later.
   */
  private @Nullable Segment openOrRemoveTorn(long number) throws IOException {
    String name = Segment.name(number);
    try (DiskFile file = disk.open(name)) {
      if (SegmentHeader.defect(readBlock(file), number) == null || !isZeroBehindHeader(file)) {
        return openSegment(number);
      }
    }
    disk.delete(name);
    return null;
  }

  private static ByteBuffer readBlock(DiskFile file) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(SegmentHeader.BLOCK_BYTES);
    file.read(block, 0);
    return block.flip();
  }

  private static boolean isZeroBehindHeader(DiskFile file) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(COPY_BYTES, file.size()));
    for (long at = SegmentHeader.BLOCK_BYTES; at < file.size(); at += chunk.capacity()) {
      file.read(chunk.clear(), at);
      for (int i = 0; i < chunk.position(); i++) {
        if (chunk.get(i) != 0) {
          return false;
        }
      }
    }
    return true;
  }

  private Segment createFirst() throws IOException {
    long salt = SegmentHeader.saltOf(options.saltSeed(), 1);
    SegmentHeader header = new SegmentHeader(options.identity(), 1, salt, LogSummary.NOTHING, 0);
    return Segment.create(disk, header, options.segmentBytes());
  }

  private static void replayWhole(Replay replay, Segment segment, SegmentHeader next)
      throws IOException {
    Replay.End end = replay.run(segment, SegmentHeader.BLOCK_BYTES);
    while (end.offset() != next.previousEnd()) {
      String found =
          "%s, but the next segment says that the records reach byte %d"
              .formatted(end.found(), next.previousEnd());
      Replay.Place place = new Replay.Place(segment.name(), end.offset(), found);
      SegmentTail.FirstMark mark = SegmentTail.scan(segment, end.offset()).firstMark();
      if (mark == null) {
        replay.goOver(place, next.state());
        return;
      }
      replay.goOver(place, mark.before());
      end = replay.run(segment, mark.offset());
    }
    if (!replay.summary().equals(next.state())) {
      throw CorruptLogException.whenOpened(
          Segment.name(next.number()),
          0,
          "it says that it follows %s, but the segment before ends with %s"
              .formatted(next.state(), replay.summary()));
    }
  }

  private static long replayAndMend(Replay replay, Segment newest) throws IOException {
    Replay.End end = replay.run(newest, SegmentHeader.BLOCK_BYTES);
    SegmentTail tail = SegmentTail.scan(newest, end.offset());
    while (confirmsBeyond(tail, newest, end)) {
      String found =
          end.found()
              + ", and a later mark confirms that everything was durable up to "
              + tail.confirmed();
      SegmentTail.FirstMark mark = Objects.requireNonNull(tail.firstMark());
      replay.goOver(new Replay.Place(newest.name(), end.offset(), found), mark.before());
      end = replay.run(newest, mark.offset());
      tail = SegmentTail.scan(newest, end.offset());
    }
    tail.clear();
    LogPosition mark = end.lastMark();
    long confirmedTo = mark == null || mark.segment() != newest.number() ? 0 : mark.offset();
    rewrite(newest, confirmedTo, end.offset());
    newest.file().sync();
    return end.offset();
  }

  private static boolean confirmsBeyond(SegmentTail tail, Segment newest, Replay.End end) {
    LogPosition confirmed = tail.confirmed();
    return confirmed != null && confirmed.isBeyond(new LogPosition(newest.number(), end.offset()));
  }

  private static void rewrite(Segment segment, long from, long toExclusive) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(COPY_BYTES, toExclusive - from));
    for (long at = from; at < toExclusive; at += chunk.capacity()) {
      chunk.clear().limit((int) Math.min(chunk.capacity(), toExclusive - at));
      segment.file().read(chunk, at);
      segment.file().write(chunk.flip(), at);
    }
  }
}
