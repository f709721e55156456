package dev.palisade.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Request;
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
import org.jspecify.annotations.Nullable;

/** A machine over memory that speaks in text; each command is its own batch. */
public final class TestMachine {
  public final MemoryStore store = new MemoryStore();
  public KvStateMachine machine;
  private final Bounds bounds;

  public TestMachine() {
    this(Bounds.STANDARD);
  }

  public TestMachine(Bounds bounds) {
    this.bounds = bounds;
    machine = new KvStateMachine(store, bounds);
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public static Command.Put put(String key, String value, Guard... guards) {
    return new Command.Put(bytes(key), bytes(value), List.of(guards), false);
  }

  public static Command.Delete delete(String key, Guard... guards) {
    return new Command.Delete(KeyRange.ofKey(bytes(key)), List.of(guards), true);
  }

  public static KeyRange range(String from, String toExclusive) {
    return new KeyRange(bytes(from), bytes(toExclusive));
  }

  public static Guard guard(String fence, long token) {
    return new Guard(fence, token);
  }

  public static Entry entry(long index, long hlc, Request request) {
    return new Entry(
        new EntryId(index, 1),
        EntryKind.COMMAND,
        hlc,
        RequestCodec.encode(request).asReadOnlyBuffer());
  }

  /** An entry that gives a cluster of one voter this feature level. */
  public static Entry membership(long index, long hlc, int featureLevel) {
    Membership one = Membership.ofVoters(List.of(new NodeId(1))).atFeatureLevel(featureLevel);
    return new Entry(new EntryId(index, 1), EntryKind.MEMBERSHIP, hlc, MembershipCodec.encode(one));
  }

  /** Raises the feature level to the one that drains. */
  public TestMachine draining() {
    return atLevel(FeatureLevel.DRAINING);
  }

  /** Raises the feature level to this one. */
  public TestMachine atLevel(int featureLevel) {
    long index = machine.appliedIndex() + 1;
    machine.apply(List.of(membership(index, 1_000 * index, featureLevel)));
    return this;
  }

  public Outcome run(Command command) {
    return run(new Request(null, command));
  }

  public Outcome run(long session, long sequence, Command command) {
    return run(new Request(new Request.Once(session, sequence, 0), command));
  }

  public Outcome run(Request request) {
    long index = machine.appliedIndex() + 1;
    Outcome outcome = machine.apply(List.of(entry(index, 1_000 * index, request))).getFirst();
    assertThat(machine.stateHash())
        .as("running hash after %s", request)
        .isEqualTo(machine.recomputeHash());
    return outcome;
  }

  /** All in one batch. */
  public List<Outcome> runTogether(Command... commands) {
    List<Entry> entries = new ArrayList<>();
    long index = machine.appliedIndex();
    for (Command command : commands) {
      index++;
      entries.add(entry(index, 1_000 * index, new Request(null, command)));
    }
    List<Outcome> outcomes = machine.apply(entries);
    assertThat(machine.stateHash()).isEqualTo(machine.recomputeHash());
    return outcomes;
  }

  public Outcome runPayload(ByteBuffer payload) {
    EntryId id = new EntryId(machine.appliedIndex() + 1, 1);
    return machine.apply(List.of(new Entry(id, EntryKind.COMMAND, 0, payload))).getFirst();
  }

  /** Drops the memory and opens the machine on its store again. */
  public void reopen() {
    machine = new KvStateMachine(store, bounds);
  }

  public long grant(String fence, String holder) {
    return ((Outcome.Granted) run(new Command.Grant(fence, holder, false))).token();
  }

  public long openSession() {
    return ((Outcome.SessionOpened) run(new Command.OpenSession(60_000))).session();
  }

  public @Nullable KeyValue get(String key) {
    return get(key, new Query.At.Newest());
  }

  @Nullable KeyValue get(String key, Query.At at) {
    return ((Query.Answer.Got) machine.read(new Query.Get(bytes(key), at))).found();
  }

  /** The value as text, "-" for a missing key. */
  public String value(String key) {
    return text(get(key));
  }

  public String value(String key, Query.At at) {
    return text(get(key, at));
  }

  /** Pairs as "a=1 b=2". */
  public String pairs(Query.Answer answer) {
    return text(((Query.Answer.Ranged) answer).result().pairs());
  }

  public static String text(List<KeyValue> pairs) {
    StringBuilder text = new StringBuilder();
    for (KeyValue pair : pairs) {
      text.append(text.isEmpty() ? "" : " ")
          .append(new String(pair.key(), StandardCharsets.UTF_8))
          .append('=')
          .append(text(pair));
    }
    return text.toString();
  }

  public static String text(@Nullable KeyValue pair) {
    return pair == null ? "-" : new String(pair.value(), StandardCharsets.UTF_8);
  }
}
