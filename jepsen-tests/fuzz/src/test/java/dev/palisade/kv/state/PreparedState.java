package dev.palisade.kv.state;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.RequestCodec;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A state with something of every kind, to which decoded commands are applied. The copies share
 * their memory, so each costs little.
 */
public final class PreparedState {
  private static final long HLC = 1L << 40;

  private final MemoryStore store = new MemoryStore();
  private final KvStateMachine machine = new KvStateMachine(store);
  private final List<Request> requests = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();

  /** Applies one command of nearly every kind. */
  public PreparedState() {
    long session = ((Outcome.SessionOpened) apply(new Command.OpenSession(60_000))).session();
    long lease = ((Outcome.LeaseGranted) apply(new Command.GrantLease(60_000))).lease();
    long token = ((Outcome.Granted) apply(new Command.Grant("jobs", "a", false, null))).token();
    Guard guard = new Guard("jobs", token);
    apply(new Command.Grant("part", "b", true, guard));
    apply(new Command.Protect(bytes("jobs/"), "jobs"));
    apply(new Command.Put(bytes("jobs/1"), bytes("x"), List.of(guard), true, 0));
    apply(new Command.Put(bytes("a"), bytes("1"), List.of(), false, lease));
    apply(new Command.Put(bytes("a"), bytes("2"), List.of(), true, 0));
    apply(new Command.Acquire("lock", lease, "a", LockShare.EXCLUSIVE, false));
    apply(
        new Command.Acquire("some", lease, "b", new LockShare(LockShare.Mode.PERMITS, 1, 2), true));
    apply(new Command.DeclareExternal("outside", 7));
    apply(new Command.SetQuota(bytes("q/"), 1_000));
    apply(
        new Command.PutRole(
            new Role("r", List.of(new Rule(List.of(Verb.READ, Verb.WRITE), Interval.ALL, null)))));
    apply(new Command.PutPrincipal("p", List.of("r")));
    apply(new Command.AddCredential("p", new Credential.Token(0, "0123456789abcdef".repeat(4))));
    apply(
        new Command.Txn(
            List.of(
                new Command.Compare.Value(bytes("a"), Command.Compare.Operator.EQUAL, bytes("2"))),
            List.of(
                new Command.TxnOp.Put(bytes("b"), bytes("3"), true, 0),
                new Command.TxnOp.Get(bytes("a"))),
            List.of(new Command.TxnOp.Delete(range("a", "c"), true)),
            List.of(guard)));
    Request.Once once = new Request.Once(session, 1, 1);
    apply(new Request(once, new Command.Delete(range("b", "c"), List.of(), true)));
    apply(new Command.Compact(3));
    apply(new Command.CheckpointLeases(1, List.of(new Command.Remaining(lease, 0, 50_000))));
    apply(new Command.Release(new Guard("nothing", 9)));
  }

  private Outcome apply(Command command) {
    return apply(new Request(null, command));
  }

  private Outcome apply(Request request) {
    requests.add(request);
    Outcome outcome = apply(machine, RequestCodec.encode(request));
    outcomes.add(outcome);
    return outcome;
  }

  /** The requests that made this state. */
  List<Request> requests() {
    return requests;
  }

  /** Their outcomes. */
  List<Outcome> outcomes() {
    return outcomes;
  }

  /** A state machine that begins with this state. */
  public KvStateMachine copy() {
    return new KvStateMachine(store.snapshot());
  }

  /** Applies the next entry, with this payload. */
  public static Outcome apply(KvStateMachine machine, ByteBuffer payload) {
    EntryId id = new EntryId(machine.applied().index() + 1, 1);
    return machine.apply(List.of(new Entry(id, EntryKind.COMMAND, HLC, payload))).getFirst();
  }

  private static Command.KeyRange range(String from, String toExclusive) {
    return new Command.KeyRange(bytes(from), bytes(toExclusive));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
