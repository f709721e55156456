package dev.palisade.kv.migration.database;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.palisade.kv.migration.bbolt.BoltWriter;
import dev.palisade.kv.rocks.RocksStore;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.Scrub;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.keys.Revision;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.StoredUser;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.clock.Hlc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** etcd 3.4.23 and 3.5.30 made the files in the resources, from the same calls. */
class EtcdImportTest {
  /** What both sent to a watch from revision 6, after a compaction at 5. */
  private static final String EVENTS =
      """
      held=1 c6 m6 v1 l7
      ended=1 c7 m7 v1 l8
      z=1 c8 m8 v1 l0
      a=3 c2 m8 v3 l0 after a=2 c2 m4 v2 l0
      m=1 c8 m8 v1 l0
      ended= c0 m9 v0 l0 after ended=1 c7 m7 v1 l8
      m= c0 m10 v0 l0 after m=1 c8 m8 v1 l0
      z= c0 m10 v0 l0 after z=1 c8 m8 v1 l0
      m=2 c11 m11 v1 l0
      """;

  private static final long NOW = Hlc.of(1_800_000_000_000L, 0);

  @TempDir private Path folder = Path.of("");
  private final List<Store> stores = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final Map<String, TreeMap<byte[], byte[]>> buckets = new TreeMap<>();

  @AfterEach
  void close() {
    stores.forEach(Store::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd-3.4", "etcd-3.5"})
  void aSnapshotKeepsItsHistoryLeasesAndUsers(String name) throws IOException {
    KvStateMachine state = convert(resource(name));

    assertThat(state.revision()).isEqualTo(17);
    assertThat(events(state, 6, 11)).containsExactlyElementsOf(EVENTS.lines().toList());
    assertThat(get(state, "a", 5)).isEqualTo("a=2 c2 m4 v2 l0");
    assertThat(get(state, "gone", 5)).isEmpty();
    assertThat(get(state, "~long", 16)).isEqualTo("~long=%05000d c12 m16 v5 l0".formatted(5));
    assertThat(state.compactedRevision()).isEqualTo(5).isEqualTo(state.importedRevision());
    assertThat(state.ownership().leasesAfter(0, 9))
        .containsExactly(new LeaseView(7, 600_000, 600_000, 0, 1, 1, 0));
    assertThat(state.policy().isEnforced()).isTrue();
    assertThat(requireNonNull(state.policy().principal("app")).roles()).contains("reader");
    assertThat(warnings).isEmpty();
  }

  @Test
  void everyNodeGetsTheSameHash() throws IOException {
    assertThat(HexFormat.of().formatHex(convert(resource("etcd-3.5")).stateHash()))
        .isEqualTo("9f6e753bfd0bb23e32031de41340434c");
  }

  @Test
  void aBumpedRevisionStays() throws IOException {
    KvStateMachine state = convert(resource("etcd-3.5-bumped"));

    assertThat(state.revision()).isEqualTo(1_000_000_017);
    assertThat(state.compactedRevision())
        .as("a watch may start at the bump")
        .isEqualTo(1_000_000_016);
    assertThat(state.importedRevision()).isZero();
    assertThat(events(state, state.revision(), state.revision())).isEmpty();
    assertThat(get(state, "a", state.revision())).isEqualTo("a=3 c2 m8 v3 l0");
    assertThat(warnings).isEmpty();
  }

  @Test
  void aCompactionGivesOneStateHoweverFarItGot() throws IOException {
    put(2, 0, "a", 2, 1);
    put(3, 0, "b", 3, 1);
    put(3, 1, "a", 2, 2);
    delete(4, 0, "b");
    compact(EtcdSchema.FINISHED_COMPACTION, 2);
    compact(EtcdSchema.SCHEDULED_COMPACTION, 4);
    byte[] hash = convert().stateHash();

    for (long revision = 2; revision <= 4; revision++) {
      bucket(EtcdSchema.KEY).remove(EtcdSchema.revisionKey(revision, 0, revision == 4));
      KvStateMachine state = convert();
      assertThat(state.revision()).isEqualTo(4);
      assertThat(state.stateHash()).isEqualTo(hash);
    }
  }

  @Test
  @Tag("long")
  void aWideRevisionIsReadAndCompactedLikeOneOfOurs() throws IOException {
    int keys = 10_300;
    for (int i = 0; i < keys; i++) {
      put(2 + i / 10, i % 10, "k" + i, 2 + i / 10, 1);
      delete(1_040, i, "k" + i);
    }
    put(1_041, 0, "k7", 1_041, 1);
    KvStateMachine whole = convert();
    compact(EtcdSchema.FINISHED_COMPACTION, 1_040);
    KvStateMachine compacted = convert();

    assertThat(events(whole, 1_032, 1_040))
        .hasSize(keys)
        .endsWith("k10299= c0 m1040 v0 l0 after k10299=v c1031 m1031 v1 l0");
    apply(whole, new Command.Compact(1_040));
    apply(compacted, new Command.Compact(1_040));
    assertThat(whole.stateHash()).isEqualTo(whole.recomputeHash()).isEqualTo(compacted.stateHash());
  }

  @Test
  void aJumpOfRevisionsEndsTheHistory() throws IOException {
    put(2, 0, "a", 2, 1);
    put(1L << 42, 0, "a", 2, 2);

    assertThat(get(convert(), "a", (1L << 42) - 1)).isEqualTo("a=v c2 m2 v1 l0");
    assertThat(warnings).singleElement().asString().contains("is left out: it skips");
  }

  @Test
  void aKeyBeyondTheLimitIsRefusedUntilItIsDeleted() throws IOException {
    put(2, 0, "k".repeat(5_000), 2, 1);
    assertThatThrownBy(this::convert).hasMessageContainingAll("limits exceeded: 1", "5,000 bytes");

    delete(3, 0, "k".repeat(5_000));
    put(4, 0, "a", 4, 1);
    assertThat(events(convert(), 4, 4)).containsExactly("a=v c4 m4 v1 l0");
    assertThat(warnings).singleElement().asString().contains("history before revision 3");
  }

  @Test
  void aHistoryWithAHoleIsRefusedUntilItIsCompacted() throws IOException {
    put(2, 0, "a", 2, 1);
    put(4, 0, "a", 2, 3);
    assertThatThrownBy(this::convert)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("lacks a change");

    compact(EtcdSchema.SCHEDULED_COMPACTION, 4);
    assertThat(get(convert(), "a", 4)).isEqualTo("a=v c2 m4 v3 l0");
  }

  @Test
  void aKeyWhoseLeaseIsLostStaysUntilThatIsRevoked() throws IOException {
    bucket(EtcdSchema.KEY)
        .put(
            EtcdSchema.revisionKey(2, 0, false),
            pair(2, "a", 2, 1).setLease(255).build().toByteArray());
    KvStateMachine state = convert();

    apply(state, new Command.RevokeLease(255, List.of()));
    assertThat(events(state, 3, 3)).containsExactly("a= c0 m3 v0 l0 after a=v c2 m2 v1 l255");
    assertThat(warnings).singleElement().asString().contains("such as ff");
  }

  @Test
  void aProtectedStoreIsRefusedRatherThanOpened() {
    bucket(EtcdSchema.AUTH).put(EtcdSchema.AUTH_ENABLED.getBytes(UTF_8), new byte[] {1});

    assertThatThrownBy(this::convert)
        .hasMessageContainingAll("users and roles cannot be converted", "--user-file");
  }

  @Test
  void usersThatAreNotEnabledDoNotStopTheMove() throws IOException {
    ByteString name = ByteString.copyFromUtf8("system:old");
    bucket(EtcdSchema.AUTH_USERS)
        .put(name.toByteArray(), StoredUser.newBuilder().setName(name).build().toByteArray());

    assertThat(convert().policy().principals()).isEmpty();
  }

  @Test
  void onlyTimesAfterTheMoveAreKnown() throws IOException {
    KvStateMachine state = convert();
    apply(state, new Command.Put(new byte[1], new byte[1], List.of(), false));

    assertThat(state.revision()).isEqualTo(2);
    assertThat(state.isBeforeMove(NOW - 1)).isTrue();
    assertThat(state.isBeforeMove(NOW)).isFalse();
  }

  @Test
  void theSchemaOfEtcd36IsKnownAndALaterOneIsNot() throws IOException {
    byte[] key = EtcdSchema.STORAGE_VERSION.getBytes(UTF_8);
    bucket(EtcdSchema.META).put(key, "3.6.0".getBytes(UTF_8));
    assertThat(convert().revision()).isOne();

    bucket(EtcdSchema.META).put(key, "4.0.0".getBytes(UTF_8));
    assertThatThrownBy(this::convert).hasMessageContainingAll("storage version", "4.0.0");
  }

  @Test
  void aDamagedFileIsRefusedByItsCause() throws IOException {
    byte[] file = resource("etcd-3.5");
    for (int length : new int[] {0, 100, 4_096, 16_384 + 32, file.length - 1, file.length + 1}) {
      assertThatThrownBy(() -> convert(Arrays.copyOf(file, length)))
          .hasMessageContaining("etcd.db: it is cut off");
    }
    file[file.length / 2] ^= 1;
    assertThatThrownBy(() -> convert(file)).hasMessageContaining("SHA-256");
    try (InputStream packed = packed("etcd-3.5")) {
      assertThatThrownBy(() -> convert(packed.readAllBytes()))
          .hasMessageContaining("compressed with gzip");
    }
  }

  @Test
  void aBackupThatHoldsAMetaPageIsNotEtcds() throws IOException {
    byte[] file = resource("etcd-3.5");
    Arrays.fill(file, 0, 4_096, (byte) 0);
    assertThat(EtcdDatabase.recognizes(Files.write(folder.resolve("file"), file))).isTrue();

    System.arraycopy("PALISBAK".getBytes(UTF_8), 0, file, 0, 8);
    assertThat(EtcdDatabase.recognizes(Files.write(folder.resolve("file"), file))).isFalse();
  }

  private static InputStream packed(String name) {
    return requireNonNull(EtcdImportTest.class.getResourceAsStream(name + ".db.gz"));
  }

  private static byte[] resource(String name) throws IOException {
    try (InputStream input = new GZIPInputStream(packed(name))) {
      return input.readAllBytes();
    }
  }

  private Map<byte[], byte[]> bucket(String name) {
    return buckets.computeIfAbsent(name, _ -> new TreeMap<>(Arrays::compareUnsigned));
  }

  private static KeyValue.Builder pair(long revision, String key, long created, long version) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8("v"))
        .setModRevision(revision)
        .setCreateRevision(created)
        .setVersion(version);
  }

  private void put(long revision, int sub, String key, long created, long version) {
    bucket(EtcdSchema.KEY)
        .put(
            EtcdSchema.revisionKey(revision, sub, false),
            pair(revision, key, created, version).build().toByteArray());
  }

  private void delete(long revision, int sub, String key) {
    bucket(EtcdSchema.KEY)
        .put(
            EtcdSchema.revisionKey(revision, sub, true),
            pair(0, key, 0, 0).clearValue().build().toByteArray());
  }

  private void compact(String stage, long revision) {
    bucket(EtcdSchema.META).put(stage.getBytes(UTF_8), EtcdSchema.revisionKey(revision, 0, false));
  }

  private KvStateMachine convert() throws IOException {
    Map<String, BoltWriter.Bucket> content = new TreeMap<>();
    for (String name : List.of(EtcdSchema.KEY, EtcdSchema.META, EtcdSchema.AUTH)) {
      content.put(
          name,
          rows -> {
            for (var row : bucket(name).entrySet()) {
              rows.put(row.getKey(), row.getValue());
            }
          });
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new BoltWriter(content).writeTo(out);
    return convert(out.toByteArray());
  }

  private KvStateMachine convert(byte[] file) throws IOException {
    try (EtcdDatabase database = EtcdDatabase.open(Files.write(folder.resolve("etcd.db"), file))) {
      Store store = new RocksStore(folder.resolve("state-" + stores.size()));
      stores.add(store);
      new EtcdImport(database, _ -> {}, warnings::add).fill(store);
      assertThat(database.continuation()).isEqualTo(Continuation.SAME_EPOCH);
      assertThat(Scrub.defectOf(store)).isNull();
      return new KvStateMachine(store);
    }
  }

  private static void apply(KvStateMachine state, Command command) {
    Entry entry =
        new Entry(
            new EntryId(2, 2),
            EntryKind.COMMAND,
            NOW,
            RequestCodec.encode(new Request(null, command)));
    assertThat(state.apply(List.of(entry))).noneMatch(Outcome.Refused.class::isInstance);
  }

  private static String get(KvStateMachine state, String key, long revision) {
    var got =
        (Query.Answer.Got)
            state.read(new Query.Get(key.getBytes(UTF_8), new Query.At.Revision(revision)));
    return got.found() == null ? "" : text(got.found());
  }

  private static List<String> events(KvStateMachine state, long from, long through) {
    List<String> events = new ArrayList<>();
    try (StateView view = state.view()) {
      for (long number = from; number <= through; number++) {
        var revision = view.changes().open(number);
        for (int sub = 0; sub < revision.size(); sub++) {
          Revision.Change change = revision.read(sub, true);
          events.add(
              text(change.now())
                  + (change.previous() == null ? "" : " after " + text(change.previous())));
        }
      }
    }
    return events;
  }

  private static String text(Outcome.KeyValue pair) {
    return "%s=%s c%d m%d v%d l%d"
        .formatted(
            new String(pair.key(), UTF_8),
            new String(pair.value(), UTF_8),
            pair.createRevision(),
            pair.modRevision(),
            pair.version(),
            pair.lease());
  }
}
