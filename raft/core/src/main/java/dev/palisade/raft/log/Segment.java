package dev.palisade.raft.log;

import dev.palisade.raft.log.format.SegmentHeader;
import java.io.IOException;

/** One open segment file. */
public final class Segment {
  private static final int DIGITS = 16;

  private final SegmentHeader header;
  private final DiskFile file;
  private final long bytes;
  // Guarded by the same lock as the writer.
  private long lowestIndex = Long.MAX_VALUE;

  Segment(SegmentHeader header, DiskFile file, long bytes) {
    this.header = header;
    this.file = file;
    this.bytes = bytes;
  }

  /** Creates the segment; its zeros, header and name are durable when this returns. */
  static Segment create(Disk disk, SegmentHeader header, long bytes) throws IOException {
    DiskFile file = disk.create(name(header.number()), bytes);
    file.write(header.encode(), 0);
    file.sync();
    disk.syncDirectory();
    return new Segment(header, file, bytes);
  }

  SegmentHeader header() {
    return header;
  }

  long number() {
    return header.number();
  }

  String name() {
    return name(header.number());
  }

  DiskFile file() {
    return file;
  }

  /** Size of the file. */
  long bytes() {
    return bytes;
  }

  /** The lowest index that records of this segment set or remove. */
  long lowestIndex() {
    return lowestIndex;
  }

  /** Notes that a record of this segment sets or removes entry {@code index}. */
  void touches(long index) {
    lowestIndex = Math.min(lowestIndex, index);
  }

  public static String name(long number) {
    return SegmentHeader.fileName(number);
  }

  /** The number of the segment with this file name; 0 if it is not the name of a segment. */
  static long numberOf(String fileName) {
    if (fileName.length() != DIGITS + SegmentHeader.SUFFIX.length()
        || !fileName.endsWith(SegmentHeader.SUFFIX)) {
      return 0;
    }
    long number = 0;
    for (int i = 0; i < DIGITS; i++) {
      int digit = fileName.charAt(i) - '0';
      if (digit < 0 || digit > 9) {
        return 0;
      }
      number = 10 * number + digit;
    }
    return number;
  }
}
