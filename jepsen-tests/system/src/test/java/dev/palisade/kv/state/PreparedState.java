package dev.palisade.kv.state;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.format.MembershipCodec;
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
            new Step.Choice(
                List.of(
                    new Condition.Value(
                        Command.KeyRange.ofKey(bytes("a")), Condition.Operator.EQUAL, bytes("2"))),
                List.of(new Step.Put(bytes("b"), bytes("3"), 0L, true), new Step.Get(bytes("a"))),
                List.of(new Step.Delete(range("a", "c"), true))),
            List.of(guard),
            Dialect.FLAT));
    Request.Once once = new Request.Once(session, 1, 1);
    apply(new Request(once, new Command.Delete(range("b", "c"), List.of(), true)));
    apply(new Command.Compact(3));
    apply(new Command.CheckpointLeases(1, List.of(new Command.Remaining(lease, 0, 50_000))));
    apply(new Command.Release(new Guard("nothing", 9)));
    applyLevel4(guard);
  }

  private void applyLevel4(Guard guard) {
    Membership one =
        Membership.ofVoters(List.of(new NodeId(1))).atFeatureLevel(FeatureLevel.ANY_NODE);
    EntryId id = new EntryId(machine.applied().index() + 1, 1);
    machine.apply(List.of(new Entry(id, EntryKind.MEMBERSHIP, HLC, MembershipCodec.encode(one))));
    apply(new Command.GrantLeaseAs(-1, 60_000));
    apply(new Command.GrantLeaseAs(-1, 1));
    apply(new Command.ChangeAccessIf(machine.accessVersion(), new Command.DropRole("r"), ""));
    apply(new Command.ProtectByLock(bytes("held/"), new LockKeys(bytes("mutex"))));
    apply(new Command.Put(bytes("held/1"), bytes("x"), List.of(), false, 0));
    Step.Choice nested =
        new Step.Choice(
            List.of(
                new Condition.Number(
                    range("a", "z"), Condition.Operator.LESS, Condition.Field.LEASE, 1),
                new Condition.Value(range("a", "b"), Condition.Operator.EQUAL, bytes("2"))),
            List.of(
                new Step.Range(RangeQuery.of(range("a", "z")), new Query.At.Watchable(5)),
                new Step.Put(bytes("a"), null, -1L, true),
                new Step.Get(bytes("a"))),
            List.of());
    List<Step> steps = List.of(nested, new Step.Delete(range("jobs/", "jobs0"), true));
    apply(
        new Command.Txn(
            new Step.Choice(List.of(new Condition.Token(guard)), steps, List.of()),
            List.of(),
            Dialect.WHOLE));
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
