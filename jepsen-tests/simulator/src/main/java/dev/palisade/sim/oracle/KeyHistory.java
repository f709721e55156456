package dev.palisade.sim.oracle;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryKind;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a cluster at every revision, and the oracles that judge their changes. One more state
 * machine applies the log entry by entry, so a change is seen whatever command made it. Not
 * thread-safe.
 */
public final class KeyHistory {
  private final List<Transition> transitions = new ArrayList<>();

  /** By the revision that changed keys. */
  private final TreeMap<Long, KeyState> states = new TreeMap<>();

  private final MemoryStore rows;
  private final KvStateMachine machine;
  private final OwnershipOracle ownership = new OwnershipOracle();
  private final AtomicCalls calls = new AtomicCalls(ownership);
  private final HeldLocks locks = new HeldLocks(this);
  private final OneNameOracle oneName = new OneNameOracle();
  private final LeaseOracle leases;
  private @Nullable Outcomes model;
  private KeyState newest;
  private boolean isRestored;

  /** Judges the log of a cluster that starts with these rows. */
  public KeyHistory(Oracles oracles, MemoryStore rows) {
    this.rows = rows;
    machine = new KvStateMachine(rows);
    leases = oracles.holders();
    newest = KeyState.of(machine);
    states.put(0L, newest);
    oracles.applied().judgeBy(this::applied);
  }

  /** Also compares each outcome with the naive model, which knows neither roles nor restores. */
  public void useModel() {
    model = new Outcomes();
  }

  /** The rows were restored from a backup of the cluster with this history. */
  public void continueFrom(KeyHistory old) {
    transitions.addAll(old.transitions.subList(0, (int) machine.appliedIndex()));
    transitions.forEach(ownership::applied);
    isRestored = true;
  }

  private void applied(Entry entry, Outcome outcome) {
    Request request =
        entry.kind() == EntryKind.COMMAND ? RequestCodec.decode(entry.payload().duplicate()) : null;
    Command command = request == null ? null : request.command();
    int level = machine.featureLevel();
    if (command != null && command.featureLevel() > level) {
      throw new Violation(
          Oracle.FEATURE_LEVEL,
          "entry %s needs a feature level above %d".formatted(entry.id(), level));
    }
    List<LeaseView> living = machine.ownership().leasesAfter(0, 1_000);
    KeyState before = newest;
    machine.apply(List.of(entry));
    newest = KeyState.of(machine);
    if (!newest.pairs().equals(before.pairs())) {
      long first = before.revision() + 1;
      // The first token follows a gap in the same entry.
      first = machine.hasSkipped(first) ? machine.revisionOf(first) + 1 : first;
      states.put(isRestored ? newest.revision() : first, newest);
    }
    List<Long> ended = living.stream().map(LeaseView::id).filter(id -> !hasLease(id)).toList();
    judge(
        new Transition(
            entry.id().index(), command, outcome, before, newest, ended, level, isRestored));
    isRestored = false;
    if (model != null && request != null) {
      model.compare(entry, request, outcome);
    } else if (model != null) {
      model.pass(entry);
    }
  }

  private void judge(Transition transition) {
    transitions.add(transition);
    ownership.applied(transition);
    calls.applied(transition);
    locks.check();
    oneName.applied(transition, machine.ownership());
    if (transition.command() instanceof Command.ExpireLeases) {
      leases.expired(transition.endedLeases());
    }
  }

  /** The state after the last entry that any replica has applied. */
  public KeyState newest() {
    return newest;
  }

  /** The keys at this revision. */
  public KeyState at(long revision) {
    return Objects.requireNonNull(states.floorEntry(revision)).getValue();
  }

  /** The later revisions that changed keys. */
  public NavigableMap<Long, KeyState> after(long revision) {
    return states.tailMap(revision, false);
  }

  public boolean hasLease(long lease) {
    return machine.ownership().lease(lease) != null;
  }

  public KvStateMachine machine() {
    return machine;
  }

  public Store rows() {
    return rows;
  }

  public OwnershipOracle ownership() {
    return ownership;
  }

  public AtomicCalls calls() {
    return calls;
  }

  public HeldLocks locks() {
    return locks;
  }
}
