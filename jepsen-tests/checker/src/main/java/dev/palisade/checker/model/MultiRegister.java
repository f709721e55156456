package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.value.Keyword;
import dev.palisade.checker.value.internal.Edn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Several registers that transactions read and write together: {@code txn [[f key value] …]}, where
 * {@code f} is {@code read} or {@code write} (or {@code r}, {@code w}) and the result contains the
 * values read. The keys cannot be checked separately. If calls have a key of their own, each such
 * key is a separate group of registers.
 *
 * @param initialValues initial values by key
 * @param everyOther the initial value of all other registers; null for none
 * @param nilRead how to interpret a read of null within a transaction
 */
public record MultiRegister(
    Map<Object, Object> initialValues, @Nullable Object everyOther, NilRead nilRead)
    implements Model<Map<Object, Object>> {

  /** In a state, marks a register that holds null although its initial value was different. */
  private enum Emptied {
    NIL
  }

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public MultiRegister(Map<Object, Object> initialValues) {
    this(initialValues, null, NilRead.UNSPECIFIED);
  }

  /** Copies the initial values. */
  public MultiRegister {
    initialValues = Map.copyOf(initialValues);
  }

  @Override
  public String name() {
    return "multi-register";
  }

  @Override
  public Optional<Model<Map<Object, Object>>> withNilUnknown() {
    return Shapes.ifUnspecified(
        nilRead, new MultiRegister(initialValues, everyOther, NilRead.UNKNOWN));
  }

  /** The registers whose value differs from that of all others. */
  @Override
  public Map<Object, Object> initial() {
    Map<Object, Object> initial = new HashMap<>();
    initialValues.forEach((key, value) -> put(initial, key, value));
    return Map.copyOf(initial);
  }

  @Override
  public Step<Map<Object, Object>> step(Map<Object, Object> state, Call call) {
    boolean answered = Shapes.answered(call);
    Map<Object, Object> next = new HashMap<>(state);
    for (Micro micro : Micro.parse(answered ? call.result() : call.argument())) {
      Object held = next.getOrDefault(micro.key(), everyOther);
      Object value = held == Emptied.NIL ? null : held;
      if (micro.writes()) {
        put(next, micro.key(), micro.value());
      } else if (answered && !Shapes.agrees(micro.value(), value, nilRead)) {
        return Step.impossible(
            "reads %s, but %s is %s"
                .formatted(Edn.of(micro.value()), Edn.of(micro.key()), Edn.of(value)));
      }
    }
    return Step.next(Map.copyOf(next));
  }

  /** Equal registers must result in equal states. */
  private void put(Map<Object, Object> registers, Object key, @Nullable Object value) {
    if (Objects.equals(value, everyOther)) {
      registers.remove(key);
    } else {
      registers.put(key, value == null ? Emptied.NIL : value);
    }
  }

  @Override
  public boolean readOnly(Call call) {
    return Micro.parse(call.argument()).stream().noneMatch(Micro::writes);
  }

  @Override
  public Relevance relevance(Call call) {
    // A failed call proves nothing, so its argument need not be valid.
    boolean observes = call.outcome() == Outcome.FAILED || readOnly(call);
    return Shapes.unlessUnanswered(call, observes, nilRead, Model.super.relevance(call));
  }

  @Override
  public @Nullable String objection(Call call) {
    String unknown = Shapes.functions(name(), call, List.of("txn"));
    if (unknown != null) {
      return unknown;
    }
    String argument = Micro.objection("the argument of txn", call.argument());
    return argument != null || relevance(call) != Relevance.REQUIRED
        ? argument
        : Micro.answerObjection(call.argument(), call.result());
  }

  /** One read or write within a transaction. */
  record Micro(boolean writes, Object key, @Nullable Object value) {

    static List<Micro> parse(@Nullable Object list) {
      List<Micro> micros = new ArrayList<>();
      if (list instanceof List<?> elements) {
        for (Object element : elements) {
          micros.add(parseOne((List<?>) element));
        }
      }
      return micros;
    }

    private static Micro parseOne(List<?> triple) {
      String name = Keyword.nameOf(triple.get(0));
      boolean writes = "w".equals(name) || "write".equals(name);
      return new Micro(writes, Objects.requireNonNull(triple.get(1)), triple.get(2));
    }

    /** Null means that the key is absent, so that maps stay comparable. */
    static void put(Map<Object, Object> map, Object key, @Nullable Object value) {
      if (value == null) {
        map.remove(key);
      } else {
        map.put(key, value);
      }
    }

    static @Nullable String objection(String what, @Nullable Object list) {
      if (!(list instanceof List<?> elements)) {
        return what + " is " + Edn.of(list) + ", not a list of [f key value]";
      }
      for (Object element : elements) {
        boolean triple = element instanceof List<?> parts && parts.size() == 3;
        if (!triple
            || Shapes.element(element, 1) == null
            || !List.of("r", "read", "w", "write")
                .contains(String.valueOf(Keyword.nameOf(Shapes.element(element, 0))))) {
          return what
              + " has "
              + Edn.of(element)
              + ", not [r|w key value]; appends to lists need a check of isolation, such as serializable";
        }
      }
      return null;
    }

    static @Nullable String answerObjection(@Nullable Object argument, @Nullable Object answer) {
      String malformed = objection("the result of txn", answer);
      if (malformed != null) {
        return malformed;
      }
      List<Micro> asked = parse(argument);
      List<Micro> told = parse(answer);
      boolean same = asked.size() == told.size();
      for (int i = 0; same && i < asked.size(); i++) {
        same =
            asked.get(i).writes == told.get(i).writes
                && asked.get(i).key.equals(told.get(i).key)
                && (!asked.get(i).writes || Objects.equals(asked.get(i).value, told.get(i).value));
      }
      return same
          ? null
          : "the result of txn is " + Edn.of(answer) + ", but the argument " + Edn.of(argument);
    }
  }
}
