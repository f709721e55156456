package dev.palisade.compatibility.stored;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Runs the clusters of a release that leave the frozen data folder, backups, archives and export.
 *
 * <ol>
 *   <li>The first cluster runs one round of the {@link Scenario}, and is saved. It keeps the plain
 *       archive.
 *   <li>Three nodes restore that backup, one of them wrongly, so that the leader writes a state
 *       verdict. Then all members but node 1 are removed.
 *   <li>Node 1 runs a second round and saves both backups, with a snapshot. It runs a third round,
 *       which is only in its log, and is killed. It keeps the encrypted archive of both rounds.
 * </ol>
 */
final class Clusters {
  static final String QUIET =
      " --canary-seconds 0 --compare-states-seconds 0 --disk-deadline-millis 600000";

  private final Fixture fixture;

  /** Runs in the folder of the files to freeze. */
  private final Program program;

  private final Path scratch;
  private final Scenario scenario;
  private final Address address = Address.free(1);
  private final List<Long> revisions = new ArrayList<>();
  private final Map<Source, Long> lastIndexes = new EnumMap<>(Source.class);
  private int firstRevisions;

  Clusters(Fixture fixture, Program program, Path scratch, Scenario scenario) throws IOException {
    this.fixture = fixture;
    this.program = program;
    this.scratch = scratch;
    this.scenario = scenario;
  }

  /**
   * Every revision of the source's cluster and the one before, and those next to them, which do not
   * exist.
   */
  List<Long> revisionsOf(Source source) {
    return source == Source.ARCHIVE ? revisions.subList(0, firstRevisions) : revisions;
  }

  /** The index of the last entry that the source contains. */
  long lastIndexOf(Source source) {
    return Objects.requireNonNull(lastIndexes.get(source));
  }

  RecordedLog runFirst() throws Exception {
    Path data = scratch.resolve("first");
    String flags = "--node-id 1 --cluster-id 1 --data " + data + " --members " + address.member();
    Message live;
    try (RunningNode node = new RunningNode(program, flags + QUIET + backupTo("archive"));
        Wire wire = Wire.plain(fixture, address)) {
      node.awaitLeading(wire);
      node.awaitOwnLevel(wire);
      node.awaitArchived(wire, 1); // The base comes first, so that a restore replays the round.
      scenario.runRound(node, wire, data);
      lastIndexes.put(Source.ARCHIVE, awaitWholeArchive(node, wire, data));
      asAdmin("snapshot save " + scratch.resolve("first.backup"));
      live = wire.call("Node/StateHash", "");
    }
    LongStream.rangeClosed(1, Wire.number(live, "revision") + 1).forEach(revisions::add);
    firstRevisions = revisions.size();
    return replay(new TreeMap<>(), data, live);
  }

  RecordedLog runRestored() throws Exception {
    Path data = program.folder().resolve("data");
    SortedMap<String, String> restoredRows = restoreAndShrink(data);
    writeSettings();
    Files.writeString(program.folder().resolve("backup.key"), "0123456789abcdef".repeat(4));
    String flags =
        "--config settings.properties --backup-key-file backup.key" + backupTo("archive.encrypted");
    Message live;
    long firstRevision;
    try (RunningNode node = new RunningNode(program, flags);
        Wire wire = Wire.plain(fixture, address)) {
      firstRevision = Wire.number(node.awaitLeading(wire), "revision");
      node.awaitOwnLevel(wire);
      node.awaitArchived(wire, 1);
      scenario.runRound(node, wire, data);
      asAdmin("snapshot now");
      for (Source backup : List.of(Source.BACKUP, Source.ENCRYPTED_BACKUP)) {
        String saved = asAdmin("snapshot save -o json " + backup.backupArguments());
        lastIndexes.put(backup, numberIn(saved, "index"));
      }
      scenario.runRound(node, wire, data);
      fixture.write(Fixture.EXPORT, asAdmin("export").lines().toList());
      lastIndexes.put(Source.ENCRYPTED_ARCHIVE, awaitWholeArchive(node, wire, data));
      live = wire.call("Node/StateHash", "");
    }
    lastIndexes.put(Source.DATA_FOLDER, Wire.number(live, "applied_index"));
    long flushed = numberIn(program.require("inspect state data --json"), "applied_index");
    if (flushed > lastIndexOf(Source.ENCRYPTED_BACKUP)) {
      throw new IllegalStateException("the node flushed entry " + flushed + " of the last round");
    }
    LongStream.rangeClosed(firstRevision - 1, Wire.number(live, "revision") + 1)
        .forEach(revisions::add);
    return replay(restoredRows, data, live);
  }

  /** Writes the backup in etcd's format. */
  void writeEtcdSnapshot() throws IOException, InterruptedException {
    Path password = Files.writeString(scratch.resolve("root.password"), Wire.ROOT_PASSWORD);
    program.require(
        "snapshot to-etcd %s --backup %s --root-password-file %s"
            .formatted(
                Source.ETCD_SNAPSHOT.backupArguments(), Source.BACKUP.backupArguments(), password));
    lastIndexes.put(Source.ETCD_SNAPSHOT, lastIndexOf(Source.BACKUP));
  }

  /**
   * Leaves an archive whose base has a file of several chunks. The store compresses each value
   * alone, so equal random ones fill a blob file and still pack well.
   */
  void runLarge() throws Exception {
    String flags =
        "--node-id 1 --cluster-id 5 --data %s --members %s%s"
            .formatted(scratch.resolve("large"), address.member(), QUIET);
    try (RunningNode node = new RunningNode(program, flags);
        Wire wire = Wire.plain(fixture, address)) {
      node.awaitLeading(wire);
      node.awaitOwnLevel(wire);
      byte[] random = new byte[3_000];
      new Random(1).nextBytes(random);
      String value = Base64.getEncoder().encodeToString(random);
      for (int key = 0; key < 900; key++) {
        wire.execute(Wire.NOBODY, "put { key: '%s' value: '%s' }".formatted(key, value));
      }
      asAdmin("snapshot now"); // Otherwise the next start may divide them among several files.
    }
    try (RunningNode node = new RunningNode(program, flags + backupTo("archive.large"));
        Wire wire = Wire.plain(fixture, address)) {
      node.awaitLeading(wire);
      node.awaitArchived(wire, 1);
    }
  }

  private String backupTo(String folder) throws IOException {
    return " --backup-to " + Files.createDirectory(program.folder().resolve(folder));
  }

  /** Returns the index of the last entry. */
  private static long awaitWholeArchive(RunningNode node, Wire wire, Path data) throws Exception {
    LogEntry last = Internals.entriesOf(data).getLast();
    node.awaitArchived(wire, last.hlc());
    return last.index();
  }

  /** Returns the rows of node 1 before its first entry. */
  @SuppressWarnings("try") // The other nodes only have to run.
  private SortedMap<String, String> restoreAndShrink(Path data) throws Exception {
    String members =
        String.join(";", address.member(), Address.free(2).member(), Address.free(3).member());
    List<String> flags = new ArrayList<>();
    for (Path folder : List.of(data, scratch.resolve("second"), scratch.resolve("third"))) {
      int node = flags.size() + 1;
      flags.add(
          "--cluster-id 2 --node-id %d --data %s --members %s".formatted(node, folder, members));
      program.require(
          "snapshot restore %s %s%s"
              .formatted(
                  scratch.resolve("first.backup"),
                  flags.getLast(),
                  node == 3 ? " --keep-revisions" : ""));
    }
    SortedMap<String, String> rows = Internals.rowsOf(data);
    String leads =
        " --canary-seconds 0 --evacuate-leader false --compare-states-seconds 1"
            + " --election-timeout-millis 3000";
    String follows = QUIET + " --election-timeout-millis 30000";
    try (RunningNode second = new RunningNode(program, flags.get(1) + follows);
        RunningNode third = new RunningNode(program, flags.get(2) + follows);
        RunningNode first = new RunningNode(program, flags.get(0) + leads);
        Wire wire = Wire.plain(fixture, address)) {
      first.awaitLeading(wire);
      first.await(
          "to write a state verdict",
          () -> {
            // A hash may come too late, and the leader compares again only after new entries.
            wire.execute(Wire.ADMIN, "change_access { enforce: true }");
            return Internals.entriesOf(data).stream()
                .anyMatch(entry -> entry.kind() == LogEntry.STATE_VERDICT);
          });
      asAdmin("member remove 3 --force");
      asAdmin("member add " + Address.free(4).member());
      asAdmin("member remove 4 --force");
      asAdmin("member remove 2 --force");
    }
    return rows;
  }

  /** Names every setting of the release. */
  private void writeSettings() throws IOException {
    Map<String, String> settings = Internals.settings();
    settings.putAll(
        Map.of(
            "node-id", "1",
            "cluster-id", "2",
            "data", "data",
            "members", address.member(),
            "audit", "writes",
            "expect-log", "true",
            "canary-seconds", "0",
            "compare-states-seconds", "0",
            "disk-deadline-millis", "600000",
            "segment-bytes", "1048576"));
    List<String> lines = new ArrayList<>(List.of("# Every setting of this release."));
    settings.forEach((key, value) -> lines.add(key + "=" + value));
    Files.write(program.folder().resolve("settings.properties"), lines);
  }

  /** Replays the log of a data folder, which must lead to the state that the live node had. */
  static RecordedLog replay(SortedMap<String, String> rows, Path data, Message live)
      throws IOException {
    RecordedLog log = RecordedLog.replay(rows, Internals.entriesOf(data));
    RecordedLog.Step last = log.at(Wire.number(live, "applied_index"));
    String hash = HexFormat.of().formatHex(((ByteString) Wire.field(live, "hash")).toByteArray());
    if (!last.stateHash().equals(hash)) {
      throw new IllegalStateException("the replay ends with " + last + ", the node with " + live);
    }
    return log;
  }

  private String asAdmin(String command) throws IOException, InterruptedException {
    return program.asAdmin(address, command);
  }

  private static long numberIn(String json, String field) {
    return JsonParser.parseString(json).getAsJsonObject().get(field).getAsLong();
  }
}
