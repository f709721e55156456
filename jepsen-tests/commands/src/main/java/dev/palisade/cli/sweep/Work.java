package dev.palisade.cli.sweep;

import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.cli.sweep.Feature.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/** The input of one measurement, and what it has opened. Not thread-safe. */
final class Work implements AutoCloseable {
  /** So the largest range still fits into one answer. */
  private static final int VALUE_BYTES = 100;

  private final Subject.Cluster cluster;
  private final int size;
  private final String name;
  private final Random random;
  private final ExecutorService threads;
  private final TemporaryFolder folder = TemporaryFolder.create();
  private final List<Step> checks = new ArrayList<>();
  private int paths;

  /** Reads the keys with a prefix, and returns their number. */
  interface Reader {
    long read(String prefix) throws Exception;
  }

  /** What one of several callers does. */
  interface Caller {
    void call(int number) throws Exception;
  }

  /**
   * @param name one that no other work has
   */
  Work(Subject.Cluster cluster, int size, String name, long seed, ExecutorService threads)
      throws IOException {
    this.cluster = cluster;
    this.size = size;
    this.name = name;
    this.random = new Random(seed);
    this.threads = threads;
  }

  int size() {
    return size;
  }

  String name() {
    return name;
  }

  String prefix() {
    return name + "/";
  }

  String key(int number) {
    return String.format(Locale.ROOT, "%s%06d", prefix(), number);
  }

  /** Random letters. */
  String text(int bytes) {
    StringBuilder text = new StringBuilder();
    random.ints(bytes, 'a', 'z' + 1).forEach(text::appendCodePoint);
    return text.toString();
  }

  /** As many as the size. */
  Map<String, String> pairs() {
    return pairs(size);
  }

  private Map<String, String> pairs(int count) {
    Map<String, String> pairs = new TreeMap<>();
    while (pairs.size() < count) {
      pairs.put(key(random.nextInt(1_000_000)), text(VALUE_BYTES));
    }
    return pairs;
  }

  /** Returns the revision of the first pair. */
  long fill(Map<String, String> pairs) throws Exception {
    return cluster.filler().fill(pairs);
  }

  /** Fills the whole store up to the size. */
  void growStore() throws Exception {
    int missing = size - cluster.storedKeys().get();
    if (missing > 0) {
      fill(pairs(missing));
      cluster.storedKeys().set(size);
    }
  }

  /** Writes the pairs now; the step must read them all. */
  Step reading(Reader reader) throws Exception {
    fill(pairs());
    return () -> expect(size, reader.read(prefix()), "keys");
  }

  /** A step with as many callers as the size, which ends with the last of them. */
  Step together(Caller caller) {
    List<Callable<Integer>> callers = new ArrayList<>();
    while (callers.size() < size) {
      int number = callers.size();
      callers.add(
          () -> {
            caller.call(number);
            return number;
          });
    }
    return () -> {
      for (Future<Integer> each : threads.invokeAll(callers)) {
        each.get();
      }
    };
  }

  /** A file or folder that does not exist yet. */
  Path newPath() {
    return folder.path().resolve("path-" + paths++);
  }

  Store closeAfterwards(Store client) {
    folder.beforeRemoval(client::close);
    return client;
  }

  Store.Events closeAfterwards(Store.Events watch) {
    folder.beforeRemoval(watch::close);
    return watch;
  }

  void expectKeysAfterwards(int count) {
    checks.add(() -> expect(count, cluster.filler().range(prefix()), "keys"));
  }

  /** Fails if the steps have not done their work. */
  void check() throws Exception {
    for (Step each : checks) {
      each.run();
    }
  }

  static void expect(long expected, long found, String what) throws IOException {
    if (found != expected) {
      throw new IOException("found %,d %s; expected %,d".formatted(found, what, expected));
    }
  }

  @Override
  public void close() {
    folder.close();
  }
}
