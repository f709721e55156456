package dev.palisade.kv.edge.load;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.LoadResponse;
import dev.palisade.proto.kv.SampledCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps a sample of the calls of the last ten to twelve seconds, and the most expensive ones of the
 * last minute. A reader can group the sample by anything, so memory depends neither on the number
 * of callers nor on that of keys. Thread-safe.
 */
public final class LoadRecorder {
  /** Costs are counted in rows. */
  private static final int COST_OF_A_CALL = 16;

  private static final int BYTES_A_ROW = 1_024;
  private static final int EXPENSIVE_COST = 4 * COST_OF_A_CALL;
  private static final int MOST_EXPENSIVE = 10;
  private static final long SECOND_NANOS = 1_000_000_000;

  private record Call(SampledCall facts, long atNanos) {}

  /** In one sample, a loop of lists would leave no room for a hot key. */
  private record Samples(PrioritySample<Call> cheap, PrioritySample<Call> expensive) {}

  private final Window<Samples> samples;

  /** The highest cost first. */
  private final Window<List<Call>> mostExpensive;

  private long calls;

  public LoadRecorder(long nowNanos) {
    samples =
        new Window<>(
            2 * SECOND_NANOS,
            6,
            nowNanos,
            () -> new Samples(new PrioritySample<>(256), new PrioritySample<>(96)));
    mostExpensive = new Window<>(10 * SECOND_NANOS, 6, nowNanos, ArrayList::new);
  }

  /**
   * Counts a call.
   *
   * @param describe is asked only for the few calls that are kept; see {@link #describe}
   */
  public synchronized void add(
      long nowNanos, long bytes, long rows, Supplier<SampledCall.Builder> describe) {
    long cost = COST_OF_A_CALL + rows + bytes / BYTES_A_ROW;
    Supplier<Call> call =
        () ->
            new Call(describe.get().setBytes(bytes).setRows(rows).setCost(cost).build(), nowNanos);
    Samples current = samples.current(nowNanos);
    if (cost < EXPENSIVE_COST) {
      current.cheap().offer(cost, draw(), call);
      return;
    }
    current.expensive().offer(cost, draw(), call);
    List<Call> top = mostExpensive.current(nowNanos);
    if (top.size() < MOST_EXPENSIVE || cost > top.getLast().facts().getCost()) {
      rank(call.get(), top);
    }
  }

  /** A call on a key, or on a range. All pages of one list get the same subject. */
  public static SampledCall.Builder describe(
      ClientName caller, String operation, ByteString key, ByteString rangeEnd) {
    boolean isOneKey =
        rangeEnd.isEmpty()
            || (!key.isEmpty()
                && rangeEnd.size() == key.size() + 1
                && rangeEnd.startsWith(key)
                && rangeEnd.byteAt(key.size()) == 0);
    return SampledCall.newBuilder()
        .setCaller(caller)
        .setOperation(operation)
        .setSubject(CallSubject.shortened(isOneKey ? key : prefixOf(key, rangeEnd)))
        .setIsPrefix(!isOneKey || key.size() > CallSubject.MOST_KEY_BYTES);
  }

  public synchronized LoadResponse.Builder report(long nowNanos) {
    LoadResponse.Builder report =
        LoadResponse.newBuilder().setWindowMillis(Math.max(1, samples.nanos(nowNanos) / 1_000_000));
    for (Samples period : samples.all(nowNanos)) {
      for (PrioritySample<Call> sample : List.of(period.cheap(), period.expensive())) {
        sample.forEach((call, times) -> report.addSamples(shown(call, times, nowNanos)));
      }
    }
    List<Call> top = new ArrayList<>();
    mostExpensive.all(nowNanos).forEach(period -> period.forEach(call -> rank(call, top)));
    top.forEach(call -> report.addExpensive(shown(call, 1, nowNanos)));
    return report;
  }

  private static SampledCall.Builder shown(Call call, double times, long nowNanos) {
    return call.facts().toBuilder()
        .setStandsFor(times)
        .setAgeMillis(Math.max(0, nowNanos - call.atNanos()) / 1_000_000);
  }

  /** A call that is repeated in a loop takes only one place. */
  private static void rank(Call call, List<Call> top) {
    SampledCall facts = call.facts();
    top.removeIf(
        each -> isRepeated(each.facts(), facts) && each.facts().getCost() <= facts.getCost());
    if (top.stream().noneMatch(each -> isRepeated(each.facts(), facts))) {
      top.add(call);
      top.sort(Comparator.comparingLong(each -> -each.facts().getCost()));
    }
    if (top.size() > MOST_EXPENSIVE) {
      top.removeLast();
    }
  }

  private static boolean isRepeated(SampledCall one, SampledCall other) {
    return one.getSubject().equals(other.getSubject())
        && one.getOperation().equals(other.getOperation())
        && one.getCaller().getUser().equals(other.getCaller().getUser())
        && one.getCaller().getLibrary().equals(other.getCaller().getLibrary());
  }

  /** What all keys of a range begin with. */
  private static ByteString prefixOf(ByteString key, ByteString rangeEnd) {
    int last = rangeEnd.size() - 1;
    int common = 0;
    while (common < Math.min(key.size(), last) && key.byteAt(common) == rangeEnd.byteAt(common)) {
      common++;
    }
    boolean endsAfterPrefix =
        common == last
            && last < key.size()
            && (key.byteAt(last) & 0xff) + 1 == (rangeEnd.byteAt(last) & 0xff);
    return key.substring(0, endsAfterPrefix ? common + 1 : common);
  }

  /** A hash of the call's number: the same in each simulation, and in step with no client. */
  private double draw() {
    long bits = ++calls * 0x9e3779b97f4a7c15L;
    bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return ((bits >>> 11) + 1) * 0x1p-53;
  }
}
