package dev.palisade.checker.check;

import dev.palisade.checker.model.Model;
import dev.palisade.checker.model.NilRead;
import dev.palisade.checker.model.Register;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The checks other than linearizability by name, for commands and configuration. */
public final class Checks {
  private static final int MOST_STATES = 1_000_000;

  /**
   * Parameters that some checks need.
   *
   * @param total over all accounts of a bank; null for other checks
   * @param model the object's model, for sequential consistency
   * @param nilRead how to interpret a read that returns null, for the checks that {@linkplain
   *     #takesNilRead take it}
   */
  public record Parameters(@Nullable Long total, Model<?> model, NilRead nilRead) {
    public Parameters {
      // A literal null that was written for the initial value selects this constructor.
      model = Objects.requireNonNullElseGet(model, () -> new Register(null));
    }

    /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
    public Parameters(@Nullable Long total, Model<?> model) {
      this(total, model, NilRead.UNSPECIFIED);
    }
  }

  /** The check that needs a model. */
  public static final String SEQUENTIAL_CONSISTENCY = "sequential-consistency";

  private record Rule(Function<Parameters, HistoryCheck> make, String wants) {}

  static final String NO_READ = "no read succeeded";

  private static final String ADDS_AND_READS = "no add, or no read that succeeded";

  private static final TreeMap<String, Rule> BY_NAME =
      new TreeMap<>(
          Map.ofEntries(
              rule("bank", of -> bank(of, Bank.Negative.WRONG), NO_READ),
              rule("bank-with-overdraft", of -> bank(of, Bank.Negative.ALLOWED), NO_READ),
              rule("counter", of -> new CounterBounds(of.nilRead), NO_READ),
              rule(
                  "eventual-counter",
                  of -> new EventualCounter(of.nilRead),
                  "no final read succeeded"),
              rule(ListAppend.Isolation.READ_COMMITTED),
              rule(ListAppend.Isolation.SNAPSHOT_ISOLATION),
              rule(ListAppend.Isolation.SERIALIZABLE),
              rule(ListAppend.Isolation.STRICT_SERIALIZABLE),
              rule("long-fork", of -> new LongFork(), NO_READ),
              rule(
                  "monotonic-reads",
                  of -> new MonotonicReads(of.nilRead),
                  "no read of a number succeeded"),
              rule(
                  SEQUENTIAL_CONSISTENCY,
                  Checks::sequential,
                  "no call succeeded with a result that the model uses"),
              rule("set", of -> new SetCheck(of.nilRead), ADDS_AND_READS),
              rule(
                  "set-full",
                  of -> new SetFull(SetFull.Staleness.WRONG, of.nilRead),
                  ADDS_AND_READS),
              rule(
                  "set-full-stale-reads",
                  of -> new SetFull(SetFull.Staleness.ALLOWED, of.nilRead),
                  ADDS_AND_READS),
              rule("stats", of -> new Stats(), "no call of a client"),
              rule(
                  "total-queue",
                  of -> new TotalQueue(),
                  "no enqueue succeeded, and nothing was dequeued"),
              rule("unique-ids", of -> new UniqueIds(), "no generate succeeded")));

  private static Map.Entry<String, Rule> rule(
      String name, Function<Parameters, HistoryCheck> make, String wants) {
    return Map.entry(name, new Rule(make, wants));
  }

  private static Map.Entry<String, Rule> rule(ListAppend.Isolation isolation) {
    ListAppend check = new ListAppend(isolation);
    return rule(check.name(), of -> check, NO_READ);
  }

  private Checks() {}

  /** All names, in alphabetical order. */
  public static List<String> names() {
    return List.copyOf(BY_NAME.keySet());
  }

  /** Whether the check is the bank check, which needs a total. */
  public static boolean takesTotal(String name) {
    return name.startsWith("bank");
  }

  /** Whether the check uses {@link Parameters#nilRead}. A model has that parameter itself. */
  public static boolean takesNilRead(String name) {
    return takesTotal(name)
        || name.startsWith("set")
        || name.endsWith("counter")
        || name.equals("monotonic-reads");
  }

  /**
   * Creates a check. Its result is unknown if the history has nothing to judge.
   *
   * @param perKey whether to judge each key separately
   * @throws IllegalArgumentException if the name is unknown or a required parameter is missing
   */
  public static HistoryCheck named(String name, Parameters parameters, boolean perKey) {
    Rule rule = BY_NAME.get(name);
    if (rule == null) {
      throw new IllegalArgumentException(
          "unknown check '" + name + "'; expected one of " + String.join(", ", names()));
    }
    HistoryCheck check = rule.make.apply(parameters);
    return HistoryCheck.demanding(
        perKey ? HistoryCheck.independent(check, HistoryCheck.Keyless.NOTED) : check, rule.wants);
  }

  private static HistoryCheck sequential(Parameters of) {
    return new SequentialConsistency<>(of.model, MOST_STATES);
  }

  private static HistoryCheck bank(Parameters of, Bank.Negative negative) {
    Long total = of.total;
    if (total == null) {
      throw new IllegalArgumentException("the bank check needs the total of all accounts");
    }
    return new Bank(total, negative, of.nilRead);
  }
}
