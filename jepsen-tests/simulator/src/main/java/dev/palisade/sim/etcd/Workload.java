package dev.palisade.sim.etcd;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.sim.oracle.KeyHistory;
import dev.palisade.sim.oracle.OneNameOracle;
import dev.palisade.sim.world.Backup;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Clients of both APIs on the same keys and fences, and what they share. Not thread-safe. */
public final class Workload {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;

  static final List<String> USERS = List.of("e1", "e2", "e3", "e4");
  static final List<String> FENCES = List.of("f", "g");

  /** Each is used as a lock and as an election. Its lock key is its name without the slash. */
  static final List<String> QUEUES = List.of(OneNameOracle.LOCK, "chief/");

  /** A lock of one key, as Python's client makes it. */
  static final String KEY_LOCK = "job";

  static final List<String> PLAIN_KEYS = List.of("a", "b", KEY_LOCK + "/config");

  /** Each protects the keys below its {@link #prefixOf}. */
  static final List<String> OWNERS =
      Stream.of(FENCES, QUEUES, List.of(KEY_LOCK))
          .flatMap(List::stream)
          .map(name -> name.replace("/", ""))
          .toList();

  private final World world;
  private final Rng rng;
  private final TreeMap<String, Long> calls = new TreeMap<>();
  private final List<Watcher> watchers = new ArrayList<>();
  private final List<Contender> contenders = new ArrayList<>();
  private final TreeMap<String, Long> tokens = new TreeMap<>();
  private KeyHistory history;
  private long values;
  private long unknown;
  private boolean isCalm;
  private boolean isOver;

  public Workload(World world) {
    this.world = world;
    rng = Rng.of(world.seed(), "etcd's clients");
    history = new KeyHistory(world.oracles(), new MemoryStore());
  }

  /** Starts the clients. */
  public void begin() {
    for (String user : USERS) {
      EtcdClient client = new EtcdClient(this, user);
      Session session = new Session(client);
      KeyUser keys = new KeyUser(client, session);
      Contender contender = new Contender(client, session, keys);
      Watcher watcher = new Watcher(client);
      contenders.add(contender);
      watchers.add(watcher);
      session.begin();
      keys.begin();
      contender.begin();
      watcher.begin();
    }
    new ElectionObserver(new EtcdClient(this, USERS.getFirst())).begin();
    new NativeUser(this, USERS.getFirst()).begin();
    if (Rng.of(world.seed(), "native contenders").chance(0.4)) {
      USERS.subList(0, 3).forEach(user -> new NativeContender(this, user).begin());
    }
  }

  /** No fault happens from now on, so a node has no excuse for what it leaves undone. */
  public void beCalm() {
    isCalm = true;
  }

  /** Nobody begins new work or renews a lease from now on. */
  public void end() {
    isOver = true;
  }

  public boolean haveLockCallsEnded() {
    return contenders.stream().noneMatch(Contender::isWaiting);
  }

  public boolean haveWatchesCaughtUp() {
    return watchers.stream().allMatch(Watcher::hasEverything);
  }

  public KeyHistory history() {
    return history;
  }

  /** How many calls of each kind have succeeded. */
  public SortedMap<String, Long> calls() {
    return calls;
  }

  /** How many calls have ended with an unknown outcome. */
  public long unknown() {
    return unknown;
  }

  void count(String kind) {
    calls.merge(kind, 1L, Long::sum);
  }

  void countUnknown() {
    unknown++;
  }

  World world() {
    return world;
  }

  Rng rng() {
    return rng;
  }

  boolean isCalm() {
    return isCalm;
  }

  boolean isOver() {
    return isOver;
  }

  /** Each seed leaves some kinds of work out, because they may hide the effects of others. */
  boolean includes(String work) {
    double share = Rng.of(world.seed(), "share of work").pick(List.of(0.3, 0.7, 1.0));
    return Rng.of(world.seed(), "work " + work).chance(share);
  }

  /**
   * Whether clients put the same value into {@link #KEY_LOCK} in each of their turns. The value
   * then does not tell a late write of an earlier turn from one of the present holder.
   */
  boolean reusesValues() {
    return Rng.of(world.seed(), "reused values").chance(0.25);
  }

  void restore(Backup backup) {
    backup.restore(world);
    KeyHistory old = history;
    history = new KeyHistory(world.oracles(), backup.restored());
    history.continueFrom(old);
    count("restore");
  }

  void after(long nanos, Runnable action) {
    world.scheduler().after(nanos, action);
  }

  /** Begins work after a random pause with this mean, unless the run is over by then. */
  void sometime(long meanNanos, Runnable work) {
    after(
        rng.around(meanNanos),
        () -> {
          if (!isOver) {
            work.run();
          }
        });
  }

  /** Does the work again and again, whether or not the last has ended. */
  void repeat(long meanNanos, Runnable work) {
    sometime(
        meanNanos,
        () -> {
          work.run();
          repeat(meanNanos, work);
        });
  }

  /** A client got a token, and hands it to the others. */
  void granted(String fence, long token) {
    tokens.put(fence, token);
  }

  /** The token that a client got last, through either API; it may have ended since. */
  Guard tokenOf(String fence) {
    return new Guard(fence, tokens.getOrDefault(fence, 1L));
  }

  String newValue() {
    return "v" + ++values;
  }

  /** Mostly a key that this fence or lock protects. */
  String keyFor(String owner) {
    if (rng.chance(0.2)) {
      return rng.pick(PLAIN_KEYS);
    }
    return prefixOf(rng.chance(0.9) ? owner : rng.pick(OWNERS)) + rng.below(2);
  }

  static String prefixOf(String owner) {
    return "of/" + owner + "/";
  }
}
