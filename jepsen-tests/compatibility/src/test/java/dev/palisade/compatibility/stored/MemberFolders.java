package dev.palisade.compatibility.stored;

import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Makes the frozen data folders of {@code palisade etcd}, each of a cluster with one member. That
 * needs {@code etcd} on the {@code PATH}; to open them does not.
 *
 * <ul>
 *   <li>{@link Source#FOUNDED} began empty, and has a revision that is stored in parts.
 *   <li>{@link Source#CONVERTED} was the folder of a killed etcd, and has been in use since.
 *   <li>{@link Source#UNFINISHED_TAKEOVER} is the same folder earlier: the member has converted the
 *       data, barred etcd and voted on the cluster's id, but has no node yet.
 * </ul>
 */
final class MemberFolders {
  /** The value of etcd's last write, which its database lacks. */
  static final String ONLY_LOGGED = "only in the log of etcd";

  /** The peer URL is part of the frozen data. No peer calls it, so the member listens elsewhere. */
  private static final String FLAGS =
      "--name a --data-dir %s --initial-cluster a=http://127.0.0.1:1 --initial-cluster-token frozen"
          + " --initial-advertise-peer-urls http://127.0.0.1:1 --listen-peer-urls http://%s"
          + " --listen-client-urls http://%3$s --advertise-client-urls http://%3$s --bcrypt-cost 4";

  private static final String WORKER = "worker:secret";
  private static final int WAL_PAGE_BYTES = 4_096;

  /** The timestamp of a revision from etcd is its number. */
  private static final long AFTER_REVISIONS_OF_ETCD_HLC = 1_000;

  private static final List<String> FIRST_CALLS =
      List.of(
          "KV/Put { key: '1/plain' value: 'compacted' }",
          "KV/Put { key: '1/plain' value: 'old' }",
          "KV/Put { key: '1/plain' value: 'new' }",
          "KV/Compact { revision: 3 physical: true }",
          "KV/Put { key: '1/\\000\\377' value: '" + "long".repeat(1_250) + "' }",
          "KV/Txn { success { request_put { key: 'gone/a' } } success { request_put { key: 'gone/b' } } }",
          "KV/DeleteRange { key: 'gone/' range_end: 'gone0' }",
          "Lease/LeaseGrant { ID: 7 TTL: 315360000 }",
          "KV/Put { key: 'mutex/7' lease: 7 }",
          "Auth/UserAdd { name: 'root' password: '" + Wire.ROOT_PASSWORD + "' }",
          "Auth/UserGrantRole { user: 'root' role: 'root' }",
          "Auth/UserAdd { name: 'worker' password: 'secret' }",
          "Auth/RoleAdd { name: 'worker' }",
          "Auth/RoleGrantPermission { name: 'worker' perm { permType: READWRITE key: '1/' range_end: '10' } }",
          "Auth/UserGrantRole { user: 'worker' role: 'worker' }",
          "Auth/AuthEnable { }");

  /** The header of each answer has the ids of the cluster and the member. */
  private static final List<String> LATER_CALLS =
      List.of(
          "Cluster/MemberList { }",
          "Auth/RoleGet { role: 'worker' }",
          "KV/Range { key: '1/plain' revision: 2 }",
          "KV/Range { key: '1/plain' revision: 3 }",
          "Lease/LeaseTimeToLive { ID: 7 keys: true }",
          "KV/Put { key: 'held/a' value: 'bare' }",
          "KV/Txn { compare { key: 'mutex/7' target: CREATE create_revision: 8 } success { request_put { key: 'held/a' } } }",
          "KV/Put { key: 'palisade/fences/job' value: 'later' }",
          "Lease/LeaseRevoke { ID: 7 }",
          "KV/Range { key: '\\000' range_end: '\\000' }");

  private final Fixture fixture;

  /** Runs in the folder of the files to freeze. */
  private final Program program;

  private final Address address = Address.free(1).withOneClientPort();

  MemberFolders(Fixture fixture, Program program) throws IOException {
    this.fixture = fixture;
    this.program = program;
  }

  /** Runs the member of this folder. */
  static ProcessBuilder command(Program program, Source source, Address address) {
    ProcessBuilder member = program.builder("etcd " + flagsOf(source, address));
    member
        .environment()
        .putAll(
            Map.of(
                "PALISADE_CANARY_SECONDS", "0",
                "PALISADE_COMPARE_STATES_SECONDS", "0",
                "PALISADE_DISK_DEADLINE_MILLIS", "600000",
                "PALISADE_SEGMENT_BYTES", "1048576"));
    return member;
  }

  /** The content of {@link Fixture#FOUNDING} for a user's files. */
  static List<String> foundingsIn(Path files) throws IOException {
    return List.of(
        Internals.founding(files.resolve(Source.FOUNDED.label())),
        Internals.founding(files.resolve(Source.CONVERTED.label())));
  }

  void write() throws Exception {
    runEtcd();
    beginTakeover();
    finishTakeoverInACopy();
    found();
    fixture.write(Fixture.FOUNDING, foundingsIn(program.folder()));
  }

  /** Asks the release about a copy of the packed folder. */
  void recordAnswers(Program inEmptyFolder, Source source) throws Exception {
    // Without a log, the clock of the machine gives the first timestamp, and may be behind ours.
    long lastHlc =
        source == Source.UNFINISHED_TAKEOVER
            ? AFTER_REVISIONS_OF_ETCD_HLC
            : Internals.entriesOf(folderOf(source)).getLast().hlc();
    try (OpenedCopy copy = OpenedCopy.of(inEmptyFolder, fixture, source, lastHlc)) {
      Questions questions = new Questions(copy, lastHlc);
      questions.askPresent();
      questions.askPast(LongStream.rangeClosed(1, questions.revision() + 1).boxed().toList());
      questions.askLogins(List.of(Wire.NOBODY, WORKER, "worker:wrong"));
      for (String call : LATER_CALLS) {
        questions.ask("etcd " + call);
      }
      fixture.write(source.answersFile(), questions.lines());
    }
  }

  private void runEtcd() throws Exception {
    String line =
        "etcd --backend-batch-interval 1h " + flagsOf(Source.UNFINISHED_TAKEOVER, address);
    ProcessBuilder command =
        new ProcessBuilder(line.split(" ")).directory(program.folder().toFile());
    try (RunningNode node = new RunningNode(command);
        EtcdAnswers etcd = new EtcdAnswers(fixture, address)) {
      node.await("to open its port", etcd::isOpen);
      call(etcd, Wire.NOBODY, FIRST_CALLS);
      call(etcd, Wire.ROOT, List.of("KV/Put { key: 'last' value: '" + ONLY_LOGGED + "' }"));
    }
    try (Stream<Path> files =
        Files.list(folderOf(Source.UNFINISHED_TAKEOVER).resolve("member/wal"))) {
      for (Path file : files.toList()) {
        cutUnusedPages(file);
      }
    }
  }

  /** etcd allocates 64 MB for each file of its log. */
  private static void cutUnusedPages(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    Files.write(file, Arrays.copyOf(bytes, (used / WAL_PAGE_BYTES + 2) * WAL_PAGE_BYTES));
  }

  /** A folder in the place of the identity stops the member at an exact step; a kill would not. */
  private void beginTakeover() throws Exception {
    Path data = folderOf(Source.UNFINISHED_TAKEOVER);
    Path obstacle = Files.createDirectories(data.resolve("bootstrap/identity"));
    try (RunningNode node =
        new RunningNode(command(program, Source.UNFINISHED_TAKEOVER, address))) {
      String log = node.awaitExit();
      if (Files.notExists(data.resolve("bootstrap/vote"))) {
        throw new IOException("the member exited before its vote; its log:\n" + log);
      }
    }
    Files.delete(obstacle);
  }

  private void finishTakeoverInACopy() throws Exception {
    Path unfinished = folderOf(Source.UNFINISHED_TAKEOVER);
    Path data = folderOf(Source.CONVERTED);
    try (Stream<Path> paths = Files.walk(unfinished)) {
      for (Path path : paths.toList()) {
        Files.copy(path, data.resolve(unfinished.relativize(path)));
      }
    }
    SortedMap<String, String> rows = Internals.rowsOf(data.resolve("bootstrap/draft"));
    Message live = use(Source.CONVERTED, List.of(), List.of());
    fixture.write(Fixture.CONVERTED_LOG, Clusters.replay(rows, data, live).lines());
  }

  /** A deletion of more than 1 MiB of keys is stored in parts. */
  private void found() throws Exception {
    String deletion = "KV/DeleteRange { key: 'wide/' range_end: 'wide0' }";
    use(Source.FOUNDED, FIRST_CALLS, List.of(longKeys(0), longKeys(1), longKeys(2), deletion));
  }

  private static String longKeys(int group) {
    return IntStream.range(0, 110)
        .mapToObj(key -> "wide/%d/%d/%s".formatted(group, key, "k".repeat(4_000)))
        .map(key -> "success { request_put { key: '" + key + "' } }")
        .collect(Collectors.joining(" ", "KV/Txn { ", " }"));
  }

  /** Runs the member, and kills it after a snapshot and one more write. Returns its state hash. */
  private Message use(Source source, List<String> byNobody, List<String> byRoot) throws Exception {
    try (RunningNode node = new RunningNode(command(program, source, address));
        Wire wire = Wire.plain(fixture, address, Wire.ROOT);
        EtcdAnswers etcd = new EtcdAnswers(fixture, address)) {
      node.awaitLeading(wire);
      node.awaitOwnLevel(wire);
      call(etcd, Wire.NOBODY, byNobody);
      call(etcd, Wire.ROOT, byRoot);
      call(etcd, Wire.ROOT, List.of("KV/Put { key: 'palisade/fences/job' value: 'first' }"));
      program.as(Wire.ROOT, address, "fence protect held/ --lock-key mutex");
      program.as(Wire.ROOT, address, "snapshot now");
      call(etcd, Wire.ROOT, List.of("KV/Put { key: 'last' value: 'after the snapshot' }"));
      return wire.call("Node/StateHash", "");
    }
  }

  private static void call(EtcdAnswers etcd, String login, List<String> calls) throws Exception {
    for (String call : calls) {
      String refusal = etcd.to(login, "etcd " + call, _ -> "");
      if (!refusal.isEmpty()) {
        throw new IllegalStateException("'" + call + "' got the unexpected answer " + refusal);
      }
    }
  }

  private static String flagsOf(Source source, Address address) {
    return FLAGS.formatted(source.label(), address.peers(), address.etcd());
  }

  private Path folderOf(Source source) {
    return program.folder().resolve(source.label());
  }
}
