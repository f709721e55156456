package dev.palisade.kv.activity;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.SampledCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Divides calls among the longest prefixes that each have a notable share of the calls or of their
 * cost. A hot key gets a part of its own, and its prefix keeps only the other calls.
 */
final class HotPrefixes {
  private static final double LEAST_SHARE = 0.04;

  /**
   * Calls on one key, or below one prefix.
   *
   * @param isRest whether other parts have further calls below this prefix
   */
  record Part(ByteString subject, boolean isPrefix, boolean isRest, List<CallRate> calls) {}

  private record Node(ByteString path, boolean isPrefix) {}

  private final List<Part> parts = new ArrayList<>();
  private final double leastCalls;
  private final double leastCost;

  private HotPrefixes(List<CallRate> all) {
    leastCalls = LEAST_SHARE * CallRate.sum(all, CallRate::perSecond);
    leastCost = LEAST_SHARE * CallRate.sum(all, CallRate::cost);
  }

  /** Each call is in one part; the part with the highest cost comes first. */
  static List<Part> of(List<CallRate> calls) {
    HotPrefixes search = new HotPrefixes(calls);
    Node root = new Node(ByteString.EMPTY, true);
    List<CallRate> rest = search.divide(root, calls);
    if (!rest.isEmpty()) {
      search.parts.add(new Part(root.path(), true, true, rest));
    }
    search.parts.sort(
        Comparator.comparingDouble(part -> -CallRate.sum(part.calls(), CallRate::cost)));
    return search.parts;
  }

  /** Returns the calls that it leaves to a shorter prefix. */
  private List<CallRate> divide(Node node, List<CallRate> calls) {
    if (!isHot(calls)) {
      return calls;
    }
    List<CallRate> rest = new ArrayList<>();
    for (List<CallRate> group : CallRate.grouped(calls, call -> below(node, call))) {
      Node child = below(node, group.getFirst().call());
      rest.addAll(child.equals(node) ? group : divide(child, group));
    }
    if (!isHot(rest)) {
      return rest;
    }
    parts.add(new Part(node.path(), node.isPrefix(), rest.size() < calls.size(), rest));
    return List.of();
  }

  private boolean isHot(List<CallRate> calls) {
    return !calls.isEmpty()
        && (CallRate.sum(calls, CallRate::perSecond) >= leastCalls
            || CallRate.sum(calls, CallRate::cost) >= leastCost);
  }

  /** The next node on the way to a call's subject; the same node if that is the subject. */
  private static Node below(Node node, SampledCall call) {
    ByteString subject = call.getSubject();
    for (int at = node.path().size(); at < subject.size(); at++) {
      if (subject.byteAt(at) == '/') {
        return new Node(subject.substring(0, at + 1), true);
      }
    }
    return new Node(subject, call.getIsPrefix());
  }
}
