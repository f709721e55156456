package dev.palisade.kv.state.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.model.NaiveModel;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.RandomRequests;
import dev.palisade.kv.state.RandomWholeRequests;
import dev.palisade.kv.state.SmallBounds;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Random principals with random roles do random things. The leader, a follower with other batches,
 * and a node that continues from a copy of the state must allow exactly what {@link
 * NaiveAuthorizer} allows. Roles change in between. Run many more with
 *
 * <pre>
 *   ./mvnw -pl kvstore/state -am test -Dtest=RandomRolesTest -Droles.operations=100000
 * </pre>
 */
class RandomRolesTest {
  private static final String[] NAMES = {"ann", "bob", "cid", "dot", "eve"};
  private static final String[] BOUNDS = {"", "a", "a\0", "a/", "a/b", "b", "b\u0001", "c", "ÿ"};
  private static final Verb[] VERBS = Verb.values();
  private static final Bounds LIMITS = SmallBounds.of(4, 8 << 20, 64 << 20, 12, 8, 4_000);

  private final long seed = Long.getLong("roles.seed", 1);
  private final int operations = Integer.getInteger("roles.operations", 4_000);

  private final Random random = new Random(seed);
  private final NaiveModel model = new NaiveModel(LIMITS);
  private final RandomRequests requests = new RandomRequests(random, model);
  private final RandomWholeRequests wholeRequests = new RandomWholeRequests(random, model);
  private final NaiveAuthorizer naive = new NaiveAuthorizer();
  private MemoryStore store = new MemoryStore();
  private KvStateMachine leader = new KvStateMachine(store, LIMITS);
  private final KvStateMachine follower = new KvStateMachine(new MemoryStore(), LIMITS);
  private final List<Entry> behind = new ArrayList<>();
  private long index;
  private int denied;

  @Test
  void everyReplicaAllowsWhatANaiveAuthorizerAllows() {
    Entry raise = TestMachine.membership(++index, 1, FeatureLevel.newest());
    leader.apply(List.of(raise));
    behind.add(raise);
    model.continueAt(FeatureLevel.newest());
    run(new Command.PutPrincipal("root", List.of(Role.ROOT.name())), Caller.STRANGER);
    run(certificate("root"), Caller.STRANGER);
    Caller root = leader.policy().callerOf(new Proof.Certificate("root"));
    for (String name : NAMES) {
      run(new Command.PutRole(new Role(name, List.of())), root);
      run(new Command.PutPrincipal(name, List.of(name)), root);
      run(certificate(name), root);
    }
    assertThat(run(new Command.EnforceRoles(true), root)).isInstanceOf(Outcome.AccessChanged.class);

    for (int i = 0; i < operations; i++) {
      if (i % 40 == 0) {
        changeRole(pick(NAMES), root);
      }
      if (i % 500 == 499) {
        store = copyOf(store); // As after a restore.
        long version = leader.accessVersion();
        leader = new KvStateMachine(store, LIMITS);
        assertThat(leader.accessVersion()).isEqualTo(version);
      }
      String who = pick(NAMES);
      Caller caller = leader.policy().callerOf(new Proof.Certificate(who));
      Command command =
          switch (i % 4) {
            case 0 -> wholeRequests.command(index);
            case 1 -> wholeRequests.withFences();
            default -> requests.next().command();
          };
      if (Limits.check(new Request(null, command), RequestLimits.CEILING) == null) {
        write(who, caller, command);
      }
      read(who, caller, i % 3 == 0 ? wholeRequests.query() : requests.query());
    }
    catchUp();
    assertThat(denied).as("denied").isBetween(operations / 4, operations * 19 / 20);
    assertThat(leader.recomputeHash()).isEqualTo(leader.stateHash());
  }

  private void write(String who, Caller caller, Command command) {
    boolean isAllowed = naive.mayRun(who, command);
    Outcome outcome = run(command, caller);
    assertThat(outcome instanceof Outcome.Denied)
        .as("seed %d: %s by %s with %s: %s", seed, command, who, naive.rules.get(who), outcome)
        .isEqualTo(!isAllowed);
    denied += isAllowed ? 0 : 1;
    if (outcome instanceof Outcome.SpareAcquired spare && spare.granted() != null) {
      naive.leases.put(spare.granted().lease(), who);
    }
    if (outcome instanceof Outcome.LeaseGranted(var lease, _)) {
      naive.leases.put(lease, who);
    }
    if (outcome instanceof Outcome.SessionOpened(var session, _)) {
      naive.sessions.put(session, who);
    }
    naive.sessions.keySet().removeIf(session -> !leader.hasSession(session));
    naive.leases.keySet().removeIf(lease -> leader.ownership().lease(lease) == null);
  }

  private void read(String who, Caller caller, Query query) {
    assertThat(leader.denialOf(caller, Needs.of(query)) == null)
        .as("seed %d: %s by %s with %s", seed, query, who, naive.rules.get(who))
        .isEqualTo(naive.mayRead(who, query));
  }

  /** Applies it on the leader now, and on the follower later, together with others. */
  private Outcome run(Command command, Caller caller) {
    index++;
    EntryId id = new EntryId(index, 1);
    Request request = new Request(null, command).by(caller);
    Entry entry =
        new Entry(id, EntryKind.COMMAND, index, RequestCodec.encode(request).asReadOnlyBuffer());
    behind.add(entry);
    Outcome outcome = leader.apply(List.of(entry)).getFirst();
    if (outcome instanceof Outcome.Denied || command instanceof Command.AccessCommand) {
      model.pass(index);
    } else {
      model.apply(id, index, request);
    }
    if (behind.size() > random.nextInt(20)) {
      catchUp();
    }
    return outcome;
  }

  private void catchUp() {
    while (!behind.isEmpty()) {
      int applied = follower.apply(List.copyOf(behind)).size();
      behind.subList(0, applied).clear();
    }
    assertThat(follower.stateHash()).as("state after %d", index).isEqualTo(leader.stateHash());
  }

  private void changeRole(String name, Caller root) {
    List<Rule> rules = new ArrayList<>();
    for (int i = random.nextInt(6); i > 0; i--) {
      List<Verb> verbs = new ArrayList<>();
      for (Verb verb : VERBS) {
        if (random.nextInt(verb == Verb.ADMIN ? 40 : 2) == 0) {
          verbs.add(verb);
        }
      }
      if (!verbs.isEmpty()) {
        rules.add(new Rule(verbs, interval(), interval()));
      }
    }
    run(new Command.PutRole(new Role(name, rules)), root);
    naive.rules.put(name, rules);
  }

  private @Nullable Interval interval() {
    if (random.nextInt(6) == 0) {
      return null;
    }
    byte[] from = bytes(pick(BOUNDS));
    Interval interval =
        new Interval(from, random.nextInt(3) == 0 ? null : bytes(pick(BOUNDS) + "z"));
    return interval.isEmpty() ? Interval.ALL : interval;
  }

  private static Command certificate(String name) {
    return new Command.AddCredential(name, new Credential.Certificate(0, name));
  }

  private static MemoryStore copyOf(Store store) {
    Batch all = new Batch();
    try (Store.Cursor rows =
        store.scan(new byte[] {0}, new byte[] {(byte) 0xFF}, Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        all.put(rows.key(), rows.value());
      }
    }
    MemoryStore copy = new MemoryStore();
    copy.write(all);
    return copy;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private <T> T pick(T[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** Nobody needs a role before somebody enforces them. */
  @Test
  void withoutRolesEverybodyMayDoEverything() {
    assertThat(Policy.OPEN.isEnforced()).isFalse();
    assertThat(new TreeMap<>(naive.rules)).isEmpty();
    Outcome put = run(new Command.Put(bytes("k"), bytes("v"), List.of(), false), Caller.STRANGER);
    assertThat(put).isInstanceOf(Outcome.PutDone.class);
  }
}
