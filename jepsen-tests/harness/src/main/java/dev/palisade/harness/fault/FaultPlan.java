package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.net.Nets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The faults of a run.
 *
 * @param faults those that are available here
 * @param notRun those that were requested but are not available
 */
public record FaultPlan(List<Fault> faults, List<NotRun> notRun) {
  private static final String ALL = "all";
  private static final String NONE = "none";

  public FaultPlan {
    faults = List.copyOf(faults);
    notRun = List.copyOf(notRun);
  }

  /**
   * A fault that is not available here.
   *
   * @param fault its name
   * @param why the reason, and what to do
   */
  public record NotRun(String fault, String why) {}

  /**
   * Parses names of faults and families, separated by commas; {@code all} for every fault, {@code
   * none} for none.
   *
   * @throws IllegalArgumentException for an unknown name; lists the known ones
   */
  public static FaultPlan of(String names, Environment here) {
    Set<Fault> chosen = new LinkedHashSet<>();
    for (String name : names.split(",", -1)) {
      chosen.addAll(named(normal(name)));
    }
    return available(chosen, here);
  }

  /** The plan with those of these faults that are available. */
  public static FaultPlan available(Collection<? extends Fault> chosen, Environment here) {
    List<Fault> faults = new ArrayList<>();
    List<NotRun> notRun = new ArrayList<>();
    for (Fault fault : chosen) {
      Nets.unavailableReason(here.net())
          .or(() -> fault.unavailableReason(here))
          .ifPresentOrElse(
              why -> notRun.add(new NotRun(fault.name(), why)), () -> faults.add(fault));
    }
    return new FaultPlan(faults, notRun);
  }

  /**
   * The faults and families that a run has named and has available, but has not injected.
   *
   * @param requested names as {@link #of} takes them; any one fault satisfies a family
   * @param injected names of faults
   */
  public static List<String> notInjected(
      List<String> requested, List<NotRun> notRun, Set<String> injected) {
    List<String> unavailable = notRun.stream().map(NotRun::fault).toList();
    return requested.stream()
        .map(FaultPlan::normal)
        .filter(name -> !matching(name).map(Fault::name).allMatch(unavailable::contains))
        .filter(name -> matching(name).map(Fault::name).noneMatch(injected::contains))
        .toList();
  }

  private static String normal(String name) {
    return name.strip().toLowerCase(Locale.ROOT);
  }

  static List<Fault> named(String name) {
    if (name.equals(NONE)) {
      return List.of();
    }
    List<Fault> named = matching(name).toList();
    if (named.isEmpty()) {
      throw new IllegalArgumentException(
          "unknown fault '"
              + name
              + "'; expected one of "
              + words().collect(Collectors.joining(", ")));
    }
    return named;
  }

  private static Stream<Fault> matching(String name) {
    return Faults.all().stream()
        .filter(
            fault ->
                name.equals(ALL)
                    || name.equals(fault.name())
                    || name.equals(fault.family().word()));
  }

  private static Stream<String> words() {
    Set<String> families = new TreeSet<>();
    Faults.all().forEach(fault -> families.add(fault.family().word()));
    return Stream.of(
            Stream.of(ALL, NONE), families.stream(), Faults.all().stream().map(Fault::name))
        .flatMap(words -> words);
  }

  /** Its lasting conditions. */
  public List<Condition> conditions() {
    return faults.stream().filter(Condition.class::isInstance).map(Condition.class::cast).toList();
  }

  /** The libraries that nodes must be started with. */
  public Set<Preload> preloads() {
    Set<Preload> preloads = new TreeSet<>();
    faults.forEach(fault -> preloads.addAll(fault.preloads()));
    return preloads;
  }
}
