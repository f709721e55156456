package dev.palisade.cli.sweep;

import dev.palisade.cli.output.Json;
import dev.palisade.cli.sweep.Store.Events;
import dev.palisade.cli.sweep.Store.Lock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What the sweep times. Each feature has a usual size, and says what that size counts. */
enum Feature {
  BACKUP(5_000, Size.KEYS_OF_THE_STORE),
  RESTORE(5_000, Size.KEYS_OF_THE_STORE),
  PUT(1_000, Size.BYTES),
  GET(1_000, Size.BYTES),
  TXN(10, Size.KEYS),
  RANGE(500, Size.KEYS),
  DELETE(500, Size.KEYS),
  /** A new watch reads past changes. */
  WATCH(500, Size.KEYS),
  /** One put reaches all watches of its key. */
  WATCHERS(10, Size.CALLERS),
  VIEW(500, Size.KEYS),
  LEASE(10, Size.CALLERS),
  LOCK(10, Size.CALLERS),
  SHARED_LOCK(10, Size.CALLERS),
  PERMITS(10, Size.CALLERS),
  ETCD_LOCK(10, Size.CALLERS),
  REENTRANT_LOCK(10, Size.CALLERS),
  ELECTION(10, Size.CALLERS),
  /** New clients connect, take a lock each, and close. */
  FIRST_LOCK(1, Size.CALLERS),
  /** One round of renewals. Its time is fixed, so only its CPU counts. */
  KEPT_LEASES(1_000, Size.LEASES),
  KEPT_LOCKS(1_000, Size.LEASES),
  IMPORT(500, Size.KEYS),
  EXPORT(500, Size.KEYS);

  /** What a size counts. */
  enum Size {
    BYTES,
    KEYS,
    KEYS_OF_THE_STORE,
    LEASES,
    /** They begin at the same time. */
    CALLERS
  }

  /** The part of a feature that is timed. */
  interface Step {
    void run() throws Exception;
  }

  final Size counts;
  private final int usualSize;

  Feature(int usualSize, Size counts) {
    this.usualSize = usualSize;
    this.counts = counts;
  }

  /** Each caller of a command is a process, so there are fewer. */
  int usualSize(Subject.Interface through) {
    return through == Subject.Interface.COMMAND && counts == Size.CALLERS ? 1 : usualSize;
  }

  boolean canRepeatItsStep() {
    return this != DELETE && this != BACKUP;
  }

  /** Does what is not timed. */
  Step prepare(Store store, Work work) throws Exception {
    return switch (this) {
      case BACKUP -> backup(store, work);
      case RESTORE -> restore(store, work);
      case PUT -> put(store, work);
      case GET -> get(store, work);
      case TXN -> txn(store, work);
      case RANGE -> work.reading(store::range);
      case DELETE -> delete(store, work);
      case WATCH -> watch(store, work);
      case WATCHERS -> watchers(store, work);
      case VIEW -> work.reading(store::view);
      case LEASE -> work.together(_ -> store.lease());
      case LOCK -> work.together(_ -> store.lock(Lock.EXCLUSIVE, work.name()));
      case SHARED_LOCK -> work.together(_ -> store.lock(Lock.SHARED, work.name()));
      case PERMITS -> work.together(_ -> store.lock(Lock.PERMITS, work.name()));
      case ETCD_LOCK -> work.together(_ -> store.lock(Lock.ETCD, work.name()));
      case REENTRANT_LOCK -> work.together(_ -> store.lock(Lock.REENTRANT, work.name()));
      case ELECTION -> work.together(_ -> store.lead(work.name()));
      case FIRST_LOCK -> work.together(caller -> firstLock(store, work.name() + "-" + caller));
      case KEPT_LEASES, KEPT_LOCKS -> kept(store, work);
      case IMPORT -> imported(store, work);
      case EXPORT -> work.reading(store::export);
    };
  }

  private static Step backup(Store store, Work work) throws Exception {
    work.growStore();
    Thread.sleep(1_000); // A node takes one snapshot a second, and that wait is not what is timed.
    return () -> store.backUp(work.newPath());
  }

  private static Step restore(Store store, Work work) throws Exception {
    work.growStore();
    Path file = work.newPath();
    store.backUp(file);
    return () -> store.restore(file, work.newPath());
  }

  private static Step put(Store store, Work work) {
    String value = work.text(work.size());
    work.expectKeysAfterwards(1);
    return () -> store.put(work.key(0), value);
  }

  private static Step get(Store store, Work work) throws Exception {
    work.fill(Map.of(work.key(0), work.text(work.size())));
    return () -> Work.expect(work.size(), store.get(work.key(0)).length(), "bytes");
  }

  private static Step txn(Store store, Work work) {
    Map<String, String> pairs = work.pairs();
    work.expectKeysAfterwards(work.size());
    return () -> store.txn(pairs);
  }

  private static Step delete(Store store, Work work) throws Exception {
    work.fill(work.pairs());
    work.expectKeysAfterwards(0);
    return () -> store.delete(work.prefix());
  }

  private static Step watch(Store store, Work work) throws Exception {
    long first = work.fill(work.pairs());
    return () -> {
      try (Events events = store.watch(work.prefix(), first)) {
        events.await(work.size());
      }
    };
  }

  private static Step watchers(Store store, Work work) throws Exception {
    long first = work.fill(Map.of(work.key(0), "first"));
    List<Events> all = new ArrayList<>();
    while (all.size() < work.size()) {
      all.add(work.closeAfterwards(store.watch(work.prefix(), first)));
      all.getLast().await(1);
    }
    return () -> {
      store.put(work.key(0), "next");
      for (Events each : all) {
        each.await(1);
      }
    };
  }

  private static void firstLock(Store store, String name) throws Exception {
    try (Store client = store.another()) {
      client.lock(Lock.EXCLUSIVE, name);
    }
  }

  private Step kept(Store store, Work work) throws Exception {
    Store keeper = work.closeAfterwards(store.another());
    if (this == KEPT_LOCKS) {
      keeper.keepLocks(work.prefix(), work.size());
    } else {
      keeper.keepLeases(work.size());
    }
    return () -> Thread.sleep(Store.TTL.dividedBy(3));
  }

  private static Step imported(Store store, Work work) throws Exception {
    List<String> lines = new ArrayList<>();
    work.pairs()
        .forEach(
            (key, value) ->
                lines.add(Json.object().put("key", key).put("value", value).toString()));
    Path file = Files.write(work.newPath(), lines);
    work.expectKeysAfterwards(work.size());
    return () -> store.importFrom(file);
  }

  /** As in the table, and in {@code --only}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
