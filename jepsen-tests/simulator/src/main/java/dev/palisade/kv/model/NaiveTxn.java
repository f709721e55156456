package dev.palisade.kv.model;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.palisade.kv.model.NaiveFences.RefusedException;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Impossible;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Query.At;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.raft.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One transaction of {@link NaiveModel}: first its path, then its checks, then its steps. */
final class NaiveTxn {
  private final NaiveKeys keys;
  private final NaiveFences fences;
  private final long before;
  private final Dialect dialect;
  private boolean hasLegacyRules;
  private boolean allowsTrailingSlash;

  /** The guards, and the tokens of the choices that succeeded. */
  final List<Guard> carried = new ArrayList<>();

  /** The tokens on the path that are not live. */
  final List<Guard> ended = new ArrayList<>();

  /** The keys that its puts have attached to a lease that they did not have. */
  final List<KeyValue> attached = new ArrayList<>();

  private final Node root;
  private boolean hasChanged;

  /**
   * A step on the path.
   *
   * @param held the guards and the conditions of the choices above it that succeeded
   * @param below for a choice, the list that runs
   */
  private record Node(Step step, List<Condition> held, boolean succeeded, List<Node> below) {
    Stream<Node> all() {
      return Stream.concat(Stream.of(this), below.stream().flatMap(Node::all));
    }
  }

  /** Judges the conditions at this revision. */
  NaiveTxn(Command.Write write, NaiveKeys keys, NaiveFences fences, long before) {
    List<Guard> guards = write.guards();
    dialect = write.dialect();
    this.keys = keys;
    this.fences = fences;
    this.before = before;
    carried.addAll(guards);
    root = follow(write.root(), guards.stream().<Condition>map(Condition.Token::new).toList());
  }

  private Node follow(Step step, List<Condition> held) {
    if (!(step instanceof Step.Choice(var conditions, var success, var failure))) {
      return new Node(step, held, false, List.of());
    }
    tokensIn(conditions).stream()
        .filter(token -> fences.refusalOf(token) != null)
        .forEach(ended::add);
    if (!conditions.stream().allMatch(this::holds)) {
      return new Node(step, held, false, failure.stream().map(each -> follow(each, held)).toList());
    }
    tokensIn(conditions).stream()
        .filter(token -> !carried.contains(token))
        .forEachOrdered(carried::add);
    List<Condition> more = Stream.concat(held.stream(), conditions.stream()).toList();
    return new Node(step, held, true, success.stream().map(each -> follow(each, more)).toList());
  }

  private static List<Guard> tokensIn(List<Condition> conditions) {
    return conditions.stream()
        .flatMap(
            each -> each instanceof Condition.Token(var token) ? Stream.of(token) : Stream.empty())
        .toList();
  }

  private boolean holds(Condition condition) {
    return switch (condition) {
      case Condition.Token(var token) -> fences.refusalOf(token) == null;
      case Condition.Free(var fence) -> !fences.isLive(fence);
      case Condition.Value(var range, var operator, var value) -> {
        List<KeyValue> found = keys.select(range, before);
        yield found.isEmpty()
            ? dialect != Dialect.WHOLE && operator == Condition.Operator.NOT_EQUAL
            : found.stream()
                .allMatch(
                    pair -> NaiveKeys.holds(operator, Arrays.compareUnsigned(pair.value(), value)));
      }
      case Condition.Number(var range, var operator, var field, var number) -> {
        List<Long> found =
            keys.select(range, before).stream().map(pair -> numberOf(pair, field)).toList();
        yield (found.isEmpty() ? List.of(0L) : found)
            .stream().allMatch(each -> NaiveKeys.holds(operator, Long.compare(each, number)));
      }
    };
  }

  private static long numberOf(KeyValue pair, Condition.Field field) {
    return switch (field) {
      case VERSION -> pair.version();
      case CREATE_REVISION -> pair.createRevision();
      case MOD_REVISION -> pair.modRevision();
      case LEASE -> pair.lease();
    };
  }

  /** Refuses the transaction if the state before it does not allow one of its writes. */
  void checkWrites(NaiveOwnership ownership, int level) {
    hasLegacyRules = level < FeatureLevel.ONE_TRANSACTION;
    allowsTrailingSlash = level >= FeatureLevel.TRAILING_SLASH;
    for (Node node : root.all().toList()) {
      if (node.step instanceof Step.Delete delete) {
        fences.checkProtections(
            delete.range(),
            tokensIn(node.held),
            lock -> hasOnlyContenders(delete.range(), lock),
            lock -> isHolder(node, lock));
      } else if (node.step instanceof Step.Put put) {
        fences.checkProtections(
            KeyRange.ofKey(put.key()),
            tokensIn(node.held),
            lock -> putsContender(put, lock),
            lock -> isHolder(node, lock));
        requireKeyToKeep(put);
        Long lease = put.lease();
        if (lease != null && lease != 0) {
          ownership.requireLease(lease);
        }
      }
    }
  }

  private boolean hasOnlyContenders(KeyRange range, LockKeys lock) {
    return keys.select(range, before).stream().allMatch(pair -> rankOf(pair, lock.key()) > 0);
  }

  private boolean putsContender(Step.Put put, LockKeys lock) {
    KeyValue after =
        new KeyValue(put.key(), new byte[0], 0, 0, 0, 0, requireNonNullElse(put.lease(), 1L));
    return hasOnlyContenders(KeyRange.ofKey(put.key()), lock) && rankOf(after, lock.key()) > 0;
  }

  /** Whether a former holder could meet this condition too. */
  private boolean isWeak(Condition condition, LockKeys lock) {
    if (condition instanceof Condition.Number(var range, _, var field, _)) {
      KeyValue own = keys.get(range.from(), before);
      return fences.isStrict
          && field == Condition.Field.CREATE_REVISION
          && own != null
          && own.version() != 1
          && !NaiveQueues.endsWithLease(own.key(), own.lease());
    }
    return condition instanceof Condition.Value && (fences.isStrict || lock.requiresRevision());
  }

  private boolean isHolder(Node node, LockKeys by) {
    byte[] lock = by.key();
    if (hasLegacyRules && dialect != Dialect.WHOLE) {
      return false;
    }
    Optional<byte[]> holder =
        keys.select(new KeyRange(lock, null), before).stream()
            .filter(pair -> NaiveFences.isKeyOfLock(pair.key(), lock))
            .filter(pair -> rankOf(pair, lock) > 0)
            .sorted(Comparator.comparingLong(KeyValue::createRevision))
            .sorted(Comparator.comparingInt(pair -> rankOf(pair, lock)))
            .map(KeyValue::key)
            .findFirst();
    return holder.isPresent()
        && node.held.stream()
            .filter(each -> !isWeak(each, by))
            .anyMatch(each -> identifies(each, holder.get(), lock));
  }

  /** The lowest rank holds the lock; 0 never does. */
  private int rankOf(KeyValue pair, byte[] lock) {
    String rest = new String(pair.key(), StandardCharsets.ISO_8859_1).substring(lock.length);
    if (hasLegacyRules) {
      return 1;
    }
    if (rest.isEmpty()) {
      return pair.lease() != 0 ? 1 : 3;
    }
    if (allowsTrailingSlash && pair.lease() != 0 && rest.matches("//+[^/]*")) {
      return 4;
    }
    return pair.lease() != 0 && rest.lastIndexOf('/') == 0 ? 2 : 0;
  }

  private static boolean identifies(Condition condition, byte[] holder, byte[] lock) {
    if (!(condition instanceof Condition.OfKeys compare)
        || compare.operator() != Condition.Operator.EQUAL
        || !Arrays.equals(compare.keys().from(), holder)
        || !Arrays.equals(compare.keys().toExclusive(), KeyRange.ofKey(holder).toExclusive())) {
      return false;
    }
    return switch (compare) {
      case Condition.Value value -> Arrays.equals(holder, lock) && value.value().length > 0;
      case Condition.Number number ->
          number.field() == Condition.Field.CREATE_REVISION
              || number.field() == Condition.Field.MOD_REVISION;
    };
  }

  /** Refuses the transaction if one of its ranges names a revision that cannot be read. */
  void checkRevisions(long compacted, NaiveRevisions revisions) {
    for (Node node : root.all().toList()) {
      if (node.step instanceof Step.Range(_, var at) && !(at instanceof At.Newest)) {
        long oldest = at instanceof At.Watchable ? Math.min(compacted + 1, before) : compacted;
        if (revisionOf(at) > before) {
          throw new RefusedException(new Impossible(Impossible.Reason.FUTURE_REVISION, ""));
        }
        long next = revisions.firstFrom(Math.max(revisionOf(at), oldest));
        if (revisionOf(at) < next) {
          throw new RefusedException(new Outcome.RevisionCompacted(next));
        }
      }
    }
  }

  /**
   * Runs the steps on keys, and only reads the fences; their changes get the next revision and this
   * timestamp.
   */
  StepResult.Chosen run(long hlc) {
    return (StepResult.Chosen) run(root, hlc);
  }

  List<Step.OfFence> fenceSteps() {
    return root.all()
        .map(Node::step)
        .filter(Step.OfFence.class::isInstance)
        .map(Step.OfFence.class::cast)
        .toList();
  }

  /** Replaces the results of the steps on fences in a choice that began at this revision. */
  static StepResult.Chosen with(
      Iterator<StepResult> ofFences, StepResult.Chosen chosen, long revision) {
    List<StepResult> results = new ArrayList<>();
    long newest = revision;
    for (StepResult result : chosen.results()) {
      results.add(
          switch (result) {
            case StepResult.Fence _ -> ofFences.next();
            case StepResult.Chosen nested -> with(ofFences, nested, newest);
            default -> result;
          });
      newest = Math.max(newest, results.getLast().revision());
    }
    return new StepResult.Chosen(chosen.succeeded(), results, newest);
  }

  private StepResult run(Node node, long hlc) {
    return switch (node.step) {
      case Step.Put put -> {
        requireKeyToKeep(put);
        KeyValue old = keys.get(put.key(), revision());
        byte[] value = put.value() != null ? put.value() : requireNonNull(old).value();
        long lease = put.lease() != null ? put.lease() : requireNonNull(old).lease();
        keys.put(put.key(), value, lease, before + 1, hlc);
        hasChanged = true;
        if (old == null || old.lease() != lease) {
          attached.add(requireNonNull(keys.get(put.key(), revision())));
        }
        yield new StepResult.Put(put.returnPrevious() ? old : null, revision());
      }
      case Step.Delete(var range, var returnPrevious) -> {
        List<KeyValue> deleted = keys.delete(range, before + 1);
        hasChanged |= !deleted.isEmpty();
        yield new StepResult.Delete(
            deleted.size(), returnPrevious ? deleted : List.of(), revision());
      }
      case Step.Get(var key) -> new StepResult.Get(keys.get(key, revision()), revision());
      case Step.Range(var range, var at) ->
          new StepResult.Range(keys.range(range, revisionOf(at)), revisionOf(at), revision());
      case Step.OfFence step -> fences.read(step.fence(), revision());
      case Step.Choice _ -> {
        List<StepResult> results = new ArrayList<>();
        node.below.forEach(each -> results.add(run(each, hlc)));
        yield new StepResult.Chosen(node.succeeded, results, revision());
      }
    };
  }

  private void requireKeyToKeep(Step.Put put) {
    if (put.keepsSomething() && keys.get(put.key(), revision()) == null) {
      keys.undo(before + 1);
      throw new RefusedException(new Impossible(Impossible.Reason.NO_SUCH_KEY, ""));
    }
  }

  private long revision() {
    return hasChanged ? before + 1 : before;
  }

  private long revisionOf(At at) {
    return switch (at) {
      case At.Newest() -> revision();
      case At.Revision(var revision) -> revision;
      case At.Watchable(var revision) -> revision;
      case At.Hlc _, At.Token _ ->
          throw new IllegalArgumentException("not in a transaction: " + at);
    };
  }
}
