package dev.palisade.kv.activity;

import dev.palisade.proto.kv.SampledCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** A sampled call, and how many such calls there are each second. */
record CallRate(SampledCall call, double perSecond) {
  double cost() {
    return perSecond * call.getCost();
  }

  static double sum(List<CallRate> calls, ToDoubleFunction<CallRate> figure) {
    return calls.stream().mapToDouble(figure).sum();
  }

  /** The calls with equal keys together; the group with the highest cost first. */
  static <K> List<List<CallRate>> grouped(List<CallRate> calls, Function<SampledCall, K> key) {
    Map<K, List<CallRate>> groups = new LinkedHashMap<>();
    calls.forEach(
        each -> groups.computeIfAbsent(key.apply(each.call()), _ -> new ArrayList<>()).add(each));
    return groups.values().stream()
        .map(group -> Map.entry(group, sum(group, CallRate::cost)))
        .sorted(Comparator.comparingDouble(group -> -group.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
