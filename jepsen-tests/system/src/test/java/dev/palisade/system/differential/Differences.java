package dev.palisade.system.differential;

import com.google.protobuf.Message;
import dev.palisade.proto.etcd.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compares answers, and keeps the differences and a count of what was compared. */
final class Differences {
  private final List<String> found = new ArrayList<>();
  private final Map<String, Integer> compared = new TreeMap<>();
  private String place = "";

  /** Names the request that comes next. */
  void at(long seed, int request) {
    place = "seed " + seed + ", request " + request;
  }

  /** Returns whether the answers agree. */
  boolean compare(Message request, Answer etcd, Answer other) {
    Answer expected = KnownDifferences.normalize(etcd);
    Answer actual = KnownDifferences.normalize(other);
    String kind =
        etcd instanceof Answer.Response(Message response)
            ? response.getDescriptorForType().getName()
            : etcd.toString();
    compared.merge(kind, 1, Integer::sum);
    boolean agree = expected.equals(actual);
    if (!agree) {
      add(request, expected.toString(), actual.toString());
    }
    return agree;
  }

  void compareEvents(Message request, List<Event> etcd, List<Event> other) {
    compared.merge("Event", etcd.size(), Integer::sum);
    for (int i = 0; i < Math.max(etcd.size(), other.size()); i++) {
      if (i == etcd.size() || i == other.size() || !etcd.get(i).equals(other.get(i))) {
        add(request, text(etcd, i), text(other, i));
        return;
      }
    }
  }

  private static String text(List<Event> events, int index) {
    return index < events.size() ? Answer.text(events.get(index)) : "no further event";
  }

  void add(Message request, String etcd, String other) {
    found.add(
        "%n%s: %s%n  etcd:  %s%n  other: %s".formatted(place, Answer.text(request), etcd, other));
  }

  int count() {
    return found.size();
  }

  /** The differences that are easiest to read. */
  List<String> shortest(int most) {
    return found.stream().sorted(Comparator.comparingInt(String::length)).limit(most).toList();
  }

  /** How many of each response, of each error, and how many events etcd gave. */
  Map<String, Integer> compared() {
    return compared;
  }
}
