package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Order;
import dev.palisade.kv.state.command.RangeQuery.Sorting;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Scratch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sorts more versions than fit into the heap: it writes sorted runs to a {@link Scratch}, and
 * merges them as they are read. Not thread-safe.
 *
 * <p>A record is the lengths of key and value, the row of the latest versions, the key, and the
 * value. That is empty unless values decide the order, and only the beginning of a long one.
 */
final class ExternalSort {
  private static final int HEAD_BYTES = 2 * Integer.BYTES + Version.LATEST_BYTES;
  private static final int WHOLE_VALUE_BYTES = 4_096;
  private static final int PREFIX_BYTES = 64;
  private static final int BUFFER_BYTES = 2_048;

  private final RangeQuery query;
  private final Comparator<Version> order;
  private final long runBytes;
  private final Supplier<Scratch> scratch;
  private final Function<Version, byte[]> values;
  private final List<Run> runs = new ArrayList<>();
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>((one, other) -> compare(one.version, other.version));
  private List<Version> unsorted = new ArrayList<>();
  private long unsortedBytes;
  private long sortedBytes;
  private int begunRuns;

  private record Run(long from, long toExclusive) {}

  private record Head(Version version, RunReader rest) {}

  /**
   * @param values loads the value of a version that has none
   */
  ExternalSort(
      RangeQuery query,
      long runBytes,
      Supplier<Scratch> scratch,
      Function<Version, byte[]> values) {
    this(
        query,
        (one, other) -> RangeCursor.compare(query.sorting(), one, other),
        runBytes,
        scratch,
        values);
  }

  /** Sorts all versions in an order that ignores their values. */
  ExternalSort(Comparator<Version> order, long runBytes, Supplier<Scratch> scratch) {
    this(
        RangeQuery.of(new Command.KeyRange(new byte[0], null)),
        order,
        runBytes,
        scratch,
        _ -> Version.NO_VALUE);
  }

  private ExternalSort(
      RangeQuery query,
      Comparator<Version> order,
      long runBytes,
      Supplier<Scratch> scratch,
      Function<Version, byte[]> values) {
    this.query = query;
    this.order = order;
    this.runBytes = runBytes;
    this.scratch = scratch;
    this.values = values;
  }

  /** How much a version counts towards {@link AnswerBudget#SORTED_BYTES}. */
  static long bytesOf(Version version, Sorting sorting) {
    return AnswerBudget.bytesOf(version, sorting.order() == Order.VALUE ? version.valueBytes() : 0);
  }

  /** The size of all runs, by {@link #bytesOf}. */
  long sortedBytes() {
    return sortedBytes;
  }

  /** Adds a version to the current run; returns false if that is full. */
  boolean offer(Version version) {
    if (unsortedBytes >= runBytes) {
      return false;
    }
    unsorted.add(version.withValue(isByValue() ? values.apply(version) : Version.NO_VALUE));
    unsortedBytes += bytesOf(version, query.sorting());
    return true;
  }

  /** Moves the current run out of the heap, as far as the limit of the query can reach. */
  void endRun() {
    if (unsorted.isEmpty()) {
      return;
    }
    unsorted.sort(this::compare);
    List<Version> run =
        query.limit() == 0 ? unsorted : unsorted.stream().limit(query.limit()).toList();
    ByteBuffer block =
        ByteBuffer.allocate(
            run.stream().mapToInt(each -> HEAD_BYTES + each.key().length + keptBytes(each)).sum());
    for (Version each : run) {
      block.putInt(each.key().length).putInt(keptBytes(each)).put(each.latestRow());
      block.put(each.key()).put(prefixOf(each), 0, keptBytes(each));
      sortedBytes += bytesOf(each, query.sorting());
    }
    long from = scratch.get().append(block.array());
    runs.add(new Run(from, from + block.capacity()));
    unsorted = new ArrayList<>();
    unsortedBytes = 0;
  }

  /** The next version in the order, perhaps without its value; null after the last. */
  @Nullable Version peek() {
    while (begunRuns < runs.size()) {
      new RunReader(runs.get(begunRuns++)).advance();
    }
    return heads.isEmpty() ? null : withoutPrefix(heads.element().version);
  }

  /** Passes the version that {@link #peek} has returned. */
  void next() {
    heads.remove().rest.advance();
  }

  void rewind() {
    heads.clear();
    begunRuns = 0;
  }

  private boolean isByValue() {
    return query.sorting().order() == Order.VALUE;
  }

  private int compare(Version one, Version other) {
    if (isByValue()) {
      int common = Math.min(prefixOf(one).length, prefixOf(other).length);
      if (Arrays.equals(prefixOf(one), 0, common, prefixOf(other), 0, common)) {
        return order.compare(loaded(one), loaded(other));
      }
    }
    return order.compare(one, other);
  }

  private Version loaded(Version version) {
    return version.withValue(values.apply(withoutPrefix(version)));
  }

  private static Version withoutPrefix(Version version) {
    return prefixOf(version).length == version.valueBytes() ? version : version.withValue(null);
  }

  private static byte[] prefixOf(Version version) {
    return Objects.requireNonNull(version.value());
  }

  private static int keptBytes(Version version) {
    int bytes = prefixOf(version).length;
    return bytes <= WHOLE_VALUE_BYTES ? bytes : PREFIX_BYTES;
  }

  private final class RunReader {
    private final long toExclusive;
    private long position;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    RunReader(Run run) {
      position = run.from();
      toExclusive = run.toExclusive();
    }

    /** Adds its next version to the heads, if it has one. */
    void advance() {
      if (position < toExclusive) {
        byte[] head = take(HEAD_BYTES);
        byte[] key = take(BigEndian.getInt(head, 0));
        byte[] prefix = take(BigEndian.getInt(head, Integer.BYTES));
        heads.add(
            new Head(Version.ofLatestRow(key, head, 2 * Integer.BYTES).withValue(prefix), this));
      }
    }

    private byte[] take(int length) {
      if (buffer.remaining() < length) {
        int ahead = (int) Math.min(toExclusive - position, BUFFER_BYTES);
        buffer = ByteBuffer.wrap(scratch.get().read(position, Math.max(length, ahead)));
      }
      byte[] bytes = new byte[length];
      buffer.get(bytes);
      position += length;
      return bytes;
    }
  }
}
