package dev.palisade.kv.backup.archive;

import dev.palisade.kv.state.store.ClockFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An empty object for each {@link ClockFault}. The log shows a fault only when the clock is
 * corrected, which may be long after the moment that a restore stops at.
 */
public final class ClockMarks {
  private ClockMarks() {}

  /** Writes those that the archive lacks. */
  public static void write(Archive archive, List<ClockFault> faults) throws IOException {
    List<ClockFault> lacking = new ArrayList<>(faults);
    for (var marks = list(archive);
        !lacking.isEmpty() && marks.next() instanceof ClockFault mark; ) {
      lacking.remove(mark);
    }
    for (ClockFault fault : lacking) {
      archive.put(Names.of(Names.CLOCK, fault.afterHlc(), fault.untilHlc()), new byte[0]);
    }
  }

  /** A fault that has grown has several marks; this is the last. */
  public static Optional<ClockFault> covering(long hlc, Archive archive) throws IOException {
    ClockFault found = null;
    for (var marks = list(archive); marks.next() instanceof ClockFault mark; ) {
      found = mark.covers(hlc) ? mark : found;
    }
    return Optional.ofNullable(found);
  }

  private static Listing<ClockFault> list(Archive archive) {
    return new Listing<ClockFault>(archive, Names.CLOCK, 0, ClockMarks::faultOf);
  }

  private static @Nullable ClockFault faultOf(Archive.Item item) {
    long[] numbers = Names.numbers(item.name());
    return numbers.length == 2 ? new ClockFault(numbers[0], numbers[1]) : null;
  }
}
