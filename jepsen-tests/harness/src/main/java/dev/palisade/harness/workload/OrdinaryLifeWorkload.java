package dev.palisade.harness.workload;

import dev.palisade.checker.history.History;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.json.JsonLines;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Clients lock names that never repeat. Then short-lived clients come and go beside idle ones, and
 * in the end all leave. After the faults, an operator does three chores.
 *
 * <ul>
 *   <li>{@code lock [first, count]} takes and releases these locks
 *   <li>{@code mistake n} makes calls that must be refused, and returns what they changed
 *   <li>{@code idle n} opens a client that makes a burst of puts and stays
 *   <li>{@code visit n} opens a client that works a little, and closes or vanishes
 *   <li>{@code census} returns the counts and the heap of each node
 *   <li>{@code roles} takes the rights of a lock's holder, {@code fill} fills the store and empties
 *       it, and {@code restore} restores the cluster; each returns what went wrong
 *   <li>{@code leave} closes all clients, waits until the counts are back, and takes a census
 * </ul>
 *
 * <p>It tests that the store cleans up after its clients. By default it creates more fences, and
 * leaves more answers in sessions, than the real limits allow at once. It lasts until its work is
 * done; the time of the run limits only the faults.
 *
 * @param names how many distinct locks are taken
 * @param visitors how many short-lived clients come
 * @param idlers how many clients stay
 */
public record OrdinaryLifeWorkload(int names, int visitors, int idlers) implements Workload {
  /** Passes the limits of fences and of kept answers. */
  public static final OrdinaryLifeWorkload STANDARD = new OrdinaryLifeWorkload(250_000, 1_000, 200);

  /** The result of an operation that was refused for lack of room, or as invalid. */
  public static final String NO_ROOM = "no room";

  /** The counts of a census that must return to where they began. */
  public static final List<String> COUNTS = List.of("sessions", "leases", "locks", "waiters");

  /** The setting {@code max-state-bytes} of its nodes. */
  public static final long STATE_BYTES = 256L << 20;

  /** The chores of the operator. */
  static final List<String> CHORES = List.of("roles", "fill", "restore");

  /** A node accepts at least 1,000 connections. */
  private static final int MOST_IDLERS = 800;

  private static final Operation CENSUS = new Operation("census", null, null);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int NAMES_AT_ONCE = 100;
  private static final int CENSUSES_OF_NAMES = 5;
  private static final int ONE_MISTAKE_IN = 10;

  public OrdinaryLifeWorkload {
    if (names < 0 || visitors < 0 || idlers < 0 || idlers > MOST_IDLERS) {
      throw new IllegalArgumentException(
          ("invalid sizes: %d lock names, %d short-lived and %d idle clients; expected 0 or more"
                  + " of each, and at most %d idle clients")
              .formatted(names, visitors, idlers, MOST_IDLERS));
    }
  }

  @Override
  public String name() {
    return "ordinary-life";
  }

  @Override
  public String explanation() {
    return "New lock names, short-lived and idle clients; nobody is refused, nothing stays.";
  }

  @Override
  public boolean runsAlone() {
    return true;
  }

  @Override
  public Generator load(long seed) {
    List<Generator> phases = new ArrayList<>();
    phases.add(Generators.timeLimit(PATIENCE, Generators.eachUntilOk(List.of(CENSUS))));
    for (long part = 0; part < CENSUSES_OF_NAMES; part++) {
      phases.add(locks(part * names / CENSUSES_OF_NAMES, (part + 1) * names / CENSUSES_OF_NAMES));
      phases.add(census());
    }
    // One after the other: their bursts must pass the limit only by what they leave behind.
    phases.add(Generators.onWorkers(0, 1, numbered("idle", idlers, seed)));
    phases.add(numbered("visit", visitors, seed));
    phases.add(census());
    return Generators.phases(phases);
  }

  private static Generator locks(long from, long toExclusive) {
    List<Operation> all = new ArrayList<>();
    for (long first = from; first < toExclusive; first += NAMES_AT_ONCE) {
      long count = Math.min(NAMES_AT_ONCE, toExclusive - first);
      all.add(new Operation("lock", null, List.of(first, count)));
      if (all.size() % ONE_MISTAKE_IN == 1) {
        all.add(new Operation("mistake", null, first));
      }
    }
    return Generators.list(all);
  }

  private static Generator numbered(String f, long count, long seed) {
    return Generators.limit(
        count, Generators.each(seed, (_, number) -> new Operation(f, null, number)));
  }

  /** It is tried once, so that the work goes on while a node is down. */
  private static Generator census() {
    return Generators.list(List.of(CENSUS));
  }

  @Override
  public Generator last(List<Object> keys) {
    // The restore comes last: it starts new processes, whose heaps say nothing.
    Generator leave = Generators.eachUntilOk(List.of(new Operation("leave", null, null)));
    return Generators.phases(List.of(once("roles"), once("fill"), leave, once("restore")));
  }

  private static Generator once(String chore) {
    return Generators.list(List.of(new Operation(chore, null, null)));
  }

  @Override
  public Set<String> mustSucceed() {
    return Set.of("lock", "mistake", "idle", "visit", "leave");
  }

  @Override
  public List<CheckResult> judge(History history, Judging judging) throws IOException {
    List<String> faults = new ArrayList<>();
    JsonLines.read(
        judging.directory().resolve("faults.jsonl"),
        (line, _) -> faults.add(line.text("name", "")));
    LifeChecks checks = new LifeChecks(history);
    return List.of(
        faults.isEmpty() ? checks.nobodyFails() : checks.nobodyIsRefused(),
        checks.countsReturn(),
        checks.heapIsFlat(),
        checks.refusalsChangeNothing(),
        checks.choresWork());
  }
}
