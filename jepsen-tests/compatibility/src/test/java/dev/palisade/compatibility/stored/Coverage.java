package dev.palisade.compatibility.stored;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Names the kinds of entries, outcomes and rows in a log, by the codes of the formats. */
final class Coverage {
  private static final int ADD_CREDENTIAL = 44;
  private static final int FENCED = 13;
  private static final int DENIED = 41;

  private Coverage() {}

  /** The kinds of an entry and of its outcome. */
  static Set<String> of(RecordedLog.Step step) {
    Set<String> kinds = new TreeSet<>(Set.of("entry kind " + step.entry().kind()));
    if (step.entry().kind() != LogEntry.COMMAND) {
      return kinds;
    }
    ByteFields command = step.entry().command();
    long code = command.number();
    kinds.add("command " + code);
    if (code == ADD_CREDENTIAL) {
      command.skipBytes();
      kinds.add("credential " + command.number());
    }
    int outcome = step.outcome().byteAt(1);
    kinds.add("outcome " + outcome);
    if (outcome == FENCED || outcome == DENIED) {
      String refusal = outcome == FENCED ? "fenced" : "denied";
      kinds.add(refusal + " for reason " + step.outcome().byteAt(2));
    }
    return kinds;
  }

  /** The kinds of these rows. */
  static Set<String> of(Map<String, String> rows) {
    Set<String> kinds = new TreeSet<>();
    rows.forEach((key, value) -> add(kinds, ByteString.fromHex(key), ByteString.fromHex(value)));
    return kinds;
  }

  private static void add(Set<String> kinds, ByteString key, ByteString value) {
    kinds.add("table " + key.byteAt(0));
    switch (key.byteAt(0)) {
      case 1 -> kinds.add("meta row " + key.byteAt(1));
      case 3 -> kinds.add(value.byteAt(0) == 1 ? "tombstone" : "live version");
      case 5 -> kinds.add("row of a fence of kind " + value.byteAt(0));
      case 7 -> kinds.add(key.size() == 1 + Long.BYTES ? "head of a session" : "kept answers");
      case 13 -> {
        ByteFields place = new ByteFields(value);
        place.skipBytes();
        place.number();
        place.skipBytes();
        kinds.add("row of a place in mode " + place.number());
        place.number();
        place.number();
        kinds.add(place.number() == 0 ? "place that waits" : "place that holds");
      }
      case 30 -> kinds.add("row of access of kind " + key.byteAt(1));
      default -> {}
    }
  }
}
