package dev.palisade.sim.life;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.OutcomeCodec;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryKind;
import dev.palisade.sim.life.CountedRows.Changed;
import dev.palisade.sim.life.Tally.Limit;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Backup;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;

/**
 * One more state machine, which applies the log entry by entry, so that the rows that each entry
 * changes are known. It keeps {@link Oracle#CLEAN_REFUSAL}, for what the state machine refuses and
 * for what clients are told. It never restarts, so it also shows a replica that decides differently
 * after a restart. Not thread-safe.
 */
final class Reference {
  private final Bounds bounds;
  private final Tally tally;

  // Names never repeat, so a key or a holder stands for one call.
  private final HashSet<String> applied = new HashSet<>();
  private final HashSet<String> refused = new HashSet<>();

  /** Who made each of these calls. */
  private final HashMap<String, String> principals = new HashMap<>();

  private CountedRows rows = new CountedRows(new MemoryStore());
  private KvStateMachine machine;

  Reference(Bounds bounds, Tally tally) {
    this.bounds = bounds;
    this.tally = tally;
    machine = new KvStateMachine(rows, bounds);
  }

  KvStateMachine machine() {
    return machine;
  }

  long rows(Table table) {
    return rows.count(table);
  }

  long bytes() {
    return rows.bytes();
  }

  Backup backUp() {
    return new Backup(rows);
  }

  void restore(Backup backup) {
    rows = new CountedRows(backup.restored());
    machine = new KvStateMachine(rows, bounds);
  }

  /** The first replica has applied this entry. */
  void applied(Entry entry, Outcome outcome) {
    int sessions = machine.sessions().size();
    boolean hasJumped = machine.ordinalOf(machine.revision()) < machine.revision();
    Outcome own = machine.apply(List.of(entry)).getFirst();
    List<Changed> changed = rows.takeChanged();
    if (entry.kind() != EntryKind.COMMAND) {
      return;
    }
    if (!Arrays.equals(OutcomeCodec.encode(own), OutcomeCodec.encode(outcome))) {
      throw new Violation(
          Oracle.EQUAL_STATE,
          "entry %s gives %s, but %s on a replica that never restarted"
              .formatted(entry.id(), outcome, own));
    }
    Request request = RequestCodec.decode(entry.payload().duplicate());
    requireOwnRights(entry, request);
    int opened = machine.sessions().size() - sessions;
    if (outcome instanceof Outcome.Refused refusal) {
      requireUnchanged(entry, refusal, changed, opened, hasJumped);
      if (refusal instanceof Outcome.NoRoom(var message)) {
        countLackOfRoom(request.command(), message);
      }
      return;
    }
    if (outcome instanceof Outcome.SessionOpened && opened < 1) {
      tally.count(Limit.SESSIONS);
    }
    if (changed.contains(new Changed(Table.FENCES, true))) {
      tally.count(Limit.FENCES);
    }
    String name = nameOf(request.command());
    if (!name.isEmpty()) {
      applied.add(name);
      requireNotBoth(name);
    }
  }

  /**
   * A refusal may leave its answer in its session, and a note in the history of a fence. A store's
   * first gap precedes the request for a token, so it stays too.
   */
  private static void requireUnchanged(
      Entry entry, Outcome.Refused refusal, List<Changed> changed, int opened, boolean hasJumped) {
    for (Changed row : changed) {
      boolean isAllowed =
          switch (row.table()) {
            case META -> true;
            case SESSIONS -> opened == 0;
            case EPOCHS -> !hasJumped;
            case HISTORIES_OF_FENCES -> refusal instanceof Outcome.Fenced && !row.isDeleted();
            default -> false;
          };
      if (!isAllowed) {
        throw new Violation(
            Oracle.CLEAN_REFUSAL,
            "entry %s is refused (%s), but changes the %s"
                .formatted(entry.id(), refusal, Tally.words(row.table())));
      }
    }
  }

  private void countLackOfRoom(Command command, String message) {
    if (message.contains("answer")) {
      tally.count(Limit.KEPT_ANSWERS);
    } else if (command instanceof Command.GrantLease) {
      tally.count(Limit.LEASES);
    } else if (message.contains("places")) {
      tally.count(Limit.PLACES);
    }
  }

  /** A client of this principal makes this call. */
  void called(Operation call, String principal) {
    String name = nameOf(call);
    if (!name.isEmpty()) {
      principals.put(name, principal);
    }
  }

  /** A caller whose credential is gone is in the log as a stranger. */
  private void requireOwnRights(Entry entry, Request request) {
    String principal = principals.get(nameOf(request.command()));
    Caller caller = request.caller();
    if (principal != null && !caller.equals(Caller.STRANGER) && !caller.owner().equals(principal)) {
      throw new Violation(
          Oracle.CALLERS_RIGHTS,
          "entry %s is a call of %s, but has the rights of %s"
              .formatted(entry.id(), principal, caller));
    }
  }

  /** A client was told that this call had no effect. */
  void refused(Operation call) {
    String name = nameOf(call);
    refused.add(name);
    requireNotBoth(name);
  }

  private static String nameOf(Operation call) {
    return switch (call.getRequestCase()) {
      case PUT -> call.getPut().getKey().toStringUtf8();
      case GRANT -> call.getGrant().getHolder();
      case ACQUIRE -> call.getAcquire().getHolder();
      default -> "";
    };
  }

  private static String nameOf(Command command) {
    return switch (command) {
      case Command.Put put -> new String(put.key(), StandardCharsets.UTF_8);
      case Command.Grant grant -> grant.holder();
      case Command.Acquire acquire -> acquire.holder();
      default -> "";
    };
  }

  private void requireNotBoth(String name) {
    if (applied.contains(name) && refused.contains(name)) {
      throw new Violation(
          Oracle.CLEAN_REFUSAL,
          "the client was told that its call for " + name + " was refused, but it is applied");
    }
  }
}
