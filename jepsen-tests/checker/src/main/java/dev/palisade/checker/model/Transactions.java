package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.model.MultiRegister.Micro;
import dev.palisade.checker.value.internal.Edn;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key-value store with transactions and one revision for all keys: {@code txn [[r|w key value]
 * …]} returns {@code [revision [[r|w key value] …]]} with the values read. An empty store has
 * revision 1; a transaction that writes increments it, and one that only reads returns the revision
 * it saw. A revision of null was not recorded. Writing null deletes a key.
 *
 * @param nilRead how to interpret a read of null within a transaction
 */
public record Transactions(NilRead nilRead) implements RevisionedModel<Transactions.Store> {

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public Transactions() {
    this(NilRead.UNSPECIFIED);
  }

  /** The existing keys, and the revision. */
  public record Store(long revision, Map<Object, Object> values) {
    @Override
    public String toString() {
      return Edn.of(values) + " at revision " + revision;
    }
  }

  @Override
  public String name() {
    return "transactions";
  }

  @Override
  public Optional<Model<Store>> withNilUnknown() {
    return Shapes.ifUnspecified(nilRead, new Transactions(NilRead.UNKNOWN));
  }

  @Override
  public Store initial() {
    return new Store(1, Map.of());
  }

  @Override
  public Step<Store> step(Store state, Call call) {
    boolean answered = Shapes.answered(call);
    boolean advances = advances(call);
    long revision = advances ? state.revision + 1 : state.revision;
    long told = answered ? revision(call) : UNREPORTED;
    if (told != UNREPORTED && told != revision) {
      return Step.impossible("returns revision " + told + ", but it is " + revision);
    }
    Map<Object, Object> next = advances ? new HashMap<>(state.values) : state.values;
    Object micros = answered ? Shapes.element(call.result(), 1) : call.argument();
    for (Micro micro : Micro.parse(micros)) {
      Object value = next.get(micro.key());
      if (micro.writes()) {
        Micro.put(next, micro.key(), micro.value());
      } else if (answered && !Shapes.agrees(micro.value(), value, nilRead)) {
        return Step.impossible(
            "reads %s, but %s is %s"
                .formatted(Edn.of(micro.value()), Edn.of(micro.key()), Edn.of(value)));
      }
    }
    return Step.next(advances ? new Store(revision, Map.copyOf(next)) : state);
  }

  @Override
  public long revision(Call call) {
    return Shapes.element(call.result(), 0) instanceof Long revision ? revision : UNREPORTED;
  }

  @Override
  public boolean advances(Call call) {
    return Micro.parse(call.argument()).stream().anyMatch(Micro::writes);
  }

  @Override
  public boolean readOnly(Call call) {
    return !advances(call);
  }

  @Override
  public Relevance relevance(Call call) {
    // A failed call proves nothing, so its argument need not be valid.
    boolean observes = call.outcome() == Outcome.FAILED || readOnly(call);
    return Shapes.unlessUnanswered(call, observes, nilRead, RevisionedModel.super.relevance(call));
  }

  @Override
  public @Nullable Object partition(Call call) {
    return null;
  }

  @Override
  public @Nullable String objection(Call call) {
    String unknown = Shapes.functions(name(), call, List.of("txn"));
    if (unknown != null) {
      return unknown;
    }
    String argument = Micro.objection("the argument of txn", call.argument());
    if (argument != null || relevance(call) != Relevance.REQUIRED) {
      return argument;
    }
    String answer = Shapes.list("the result of txn", call.result(), 2);
    if (answer == null) {
      answer = Shapes.optionalInteger("a revision", Shapes.element(call.result(), 0));
    }
    return answer != null
        ? answer
        : Micro.answerObjection(call.argument(), Shapes.element(call.result(), 1));
  }
}
