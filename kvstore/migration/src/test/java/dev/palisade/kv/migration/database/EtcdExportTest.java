package dev.palisade.kv.migration.database;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.guard;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.migration.bbolt.BoltFile;
import dev.palisade.kv.migration.bbolt.BoltWriter;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state becomes a file of etcd, and that a state again. */
class EtcdExportTest {
  private static final long NOW_MILLIS = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();

  @TempDir Path folder;
  private final TestMachine state = new TestMachine().atLevel(FeatureLevel.newest());

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void theFileHasEveryChangeThatEtcdWouldKeep(int seed) throws IOException {
    Random random = new Random(seed);
    TreeMap<String, String> live = new TreeMap<>();
    List<String> expected = new ArrayList<>();
    long compacted = 0;
    for (int i = 0; i < 150; i++) {
      String key = "k\0" + random.nextInt(10);
      long next = state.machine.revision() + 1;
      int choice = random.nextInt(100);
      if (choice < 70) {
        String value = "v".repeat(random.nextInt(3) * random.nextInt(5_000));
        state.run(put(key, value));
        expected.add(next + " " + key + "=" + value.length());
        live.put(key, expected.getLast());
      } else if (choice < 85) {
        state.run(new Command.Delete(TestMachine.range(key, "l"), List.of(), false));
        live.tailMap(key).keySet().forEach(each -> expected.add(next + " " + each));
        live.tailMap(key).clear();
      } else if (choice < 99) {
        state.grant("f", "a");
      } else {
        state.run(new Command.Compact(next - 1));
        expected.retainAll(live.values());
        compacted = next;
      }
    }
    expected.add(state.grant("f", "a") + " ");

    Path file = export(state, false);

    assertThat(changesIn(file)).isEqualTo(expected);
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      assertThat(database.compactedRevision()).isEqualTo(compacted);
    }
    TestMachine restored = restore(file, NOW_MILLIS);
    for (String key : live.keySet()) {
      assertThat(restored.get(key))
          .usingRecursiveComparison()
          .ignoringFields("hlc")
          .isEqualTo(state.get(key));
    }
  }

  @Test
  void aHistoryThatIsSortedInPiecesFillsADeepTree() throws IOException {
    int count = 20_000;
    for (int from = 0; from < count; from += 5_000) {
      state.runTogether(
          IntStream.range(from, from + 5_000)
              .mapToObj(i -> put("k" + Integer.reverse(i), "v"))
              .toArray(Command[]::new));
    }

    assertThat(changesIn(export(state, false)))
        .isEqualTo(
            IntStream.range(0, count)
                .mapToObj(i -> (i + 2) + " k" + Integer.reverse(i) + "=1")
                .toList());
  }

  @Test
  void everyRestoreKeepsThePrefixesAndEndsAllEarlierTokens() throws IOException {
    List<Long> tokens = new ArrayList<>(List.of(protect()));
    Path file = export(state, true);
    tokens.add(state.grant("f", "after the backup"));

    for (int minute = 0; minute < 2; minute++) {
      TestMachine restored = restore(file, NOW_MILLIS + 60_000L * minute);

      assertThat(restored.run(put("p/k", "v"))).isInstanceOf(Outcome.Unguarded.class);
      assertThat(tokens)
          .allMatch(
              old -> restored.run(put("p/k", "v", guard("f", old))) instanceof Outcome.Fenced);
      long token = restored.grant("f", "b");
      assertThat(token).isGreaterThan(tokens.getLast());
      assertThat(restored.run(put("p/k", "v", guard("f", token))))
          .isInstanceOf(Outcome.PutDone.class);
      tokens.add(token);
    }
  }

  @Test
  void aRestoreKeepsCredentialsQuotasAndTheOwnersOfLeases() throws IOException {
    Caller admin = enforceRoles();
    state.run(new Request(null, new Command.SetQuota(bytes("q/"), 100)).by(admin));
    state.run(new Request(null, new Command.GrantLeaseAs(7, 10_500)).by(admin));
    state.run(
        new Request(null, new Command.Put(bytes("q/k"), bytes("v"), List.of(), false, 7))
            .by(admin));

    KvStateMachine restored = restore(export(state, false), NOW_MILLIS).machine;

    assertThat(restored.policy().isEnforced()).isTrue();
    assertThat(restored.accessVersion()).isEqualTo(state.machine.accessVersion());
    assertThat(restored.quotas())
        .hasSize(1)
        .usingRecursiveComparison()
        .isEqualTo(state.machine.quotas());
    assertThat(restored.holdings()).isEqualTo(state.machine.holdings());
    assertThat(restored.ownership().lease(7))
        .extracting("ttlMillis", "keys")
        .containsExactly(10_500L, 1L);
    assertThat(restored.lineage().ancestor(state.machine.lineage().identity())).isNotNull();
  }

  @Test
  void theHistoryOfARestoredStateBeginsWithItsRestore() throws IOException {
    state.runTogether(put("a", "1"), put("a", "22"), put("b", "1"), TestMachine.delete("b"));
    TestMachine first = restore(export(state, false), NOW_MILLIS);
    long jumped = first.machine.revision();
    Path file = export(first, false);

    assertThat(changesIn(file)).containsExactly("3 a=2", jumped + " ");
    assertThat(restore(file, NOW_MILLIS + 1_000).machine.revision()).isEqualTo(jumped + 100_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1_798_000_000_000L})
  void theFileHasTheHistoryAcrossGapsAndCanBeRestored(long gapMillis) throws IOException {
    state.atLevel(FeatureLevel.SAFE_DEFAULTS).run(put("a", "1"));
    long gap = leaveGap(gapMillis);
    state.run(put("a", "22"));
    long last = leaveGap(gapMillis);
    Path file = export(state, false);

    assertThat(changesIn(file)).containsExactly("2 a=1", (gap + 1) + " a=2", last + " ");
    TestMachine restored = restore(file, NOW_MILLIS);
    assertThat(restored.value("a")).isEqualTo("22");
    assertThat(restored.machine.revision()).isGreaterThan(last);
    assertThat(restored.run(put("a", "3"))).isInstanceOf(Outcome.PutDone.class);
  }

  private long leaveGap(long wallMillis) {
    EntryId next = new EntryId(state.machine.appliedIndex() + 1, 1);
    state.machine.apply(List.of(new Entry(next, EntryKind.NO_OP, 0, Entry.gap(wallMillis))));
    return state.machine.revision();
  }

  @Test
  void afterATripToEtcdThePrefixesApplyAgainButEtcdsUsersCount() throws IOException {
    long token = protect();
    enforceRoles();

    TestMachine back =
        restore(
            changed(
                export(state, true),
                buckets -> {
                  startEtcd(buckets);
                  buckets.apply(EtcdSchema.AUTH).put(bytes(EtcdSchema.AUTH_ENABLED), new byte[1]);
                }),
            NOW_MILLIS);

    assertThat(back.machine.policy().isEnforced()).isFalse();
    assertThat(back.run(put("p/k", "v"))).isInstanceOf(Outcome.Unguarded.class);
    assertThat(back.run(put("p/k", "v", guard("f", token)))).isInstanceOf(Outcome.Fenced.class);
  }

  @Test
  void onlyAFinalStateWithoutFencesBecomesEtcdsOwn() throws IOException {
    state.run(put("k", "v"));

    assertThat(
            restore(changed(export(state, true), EtcdExportTest::startEtcd), NOW_MILLIS)
                .machine
                .revision())
        .isEqualTo(2);
    assertThat(
            restore(changed(export(state, false), EtcdExportTest::startEtcd), NOW_MILLIS)
                .machine
                .revision())
        .isGreaterThan(1L << 40);
    assertThat(restore(export(state, true), NOW_MILLIS).machine.revision()).isGreaterThan(1L << 40);
  }

  @Test
  void aLostOrChangedRowOfOurBucketIsRefusedWithoutTheChecksumOfTheFile() throws IOException {
    protect();
    Path file = export(state, false);
    Set<byte[]> keys = rowsOf(file, EtcdSchema.PALISADE).keySet();

    assertThat(keys).hasSize(5);
    for (byte[] key : keys) {
      for (byte[] value : Arrays.asList(null, new byte[0], new byte[14])) {
        Path damaged =
            changed(
                file, buckets -> buckets.apply(EtcdSchema.PALISADE).compute(key, (_, _) -> value));
        assertThatThrownBy(() -> restore(damaged, NOW_MILLIS))
            .isInstanceOf(IOException.class)
            .hasMessageContaining("'palisade' is damaged");
      }
    }
  }

  private long protect() {
    long token = state.grant("f", "a");
    state.run(new Command.Protect(bytes("p/"), "f"));
    return token;
  }

  /** The only administrator has a token, which etcd cannot hold. */
  private Caller enforceRoles() {
    state.run(new Command.PutPrincipal("admin", List.of("root")));
    Outcome added =
        state.run(new Command.AddCredential("admin", new Credential.Token(0, "ab".repeat(32))));
    Caller admin = new Caller.Known("admin", ((Outcome.AccessChanged) added).id());
    assertThat(state.run(new Request(null, new Command.EnforceRoles(true)).by(admin)))
        .isInstanceOf(Outcome.AccessChanged.class);
    return admin;
  }

  private Path export(TestMachine source, boolean isFinal) throws IOException {
    Path file = Files.createTempFile(folder, "", ".db");
    try (Store snapshot = source.store.snapshot();
        EtcdExport export =
            new EtcdExport(
                snapshot, EtcdExport.usersOf(snapshot, null).users(), isFinal, () -> {})) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      export.writeTo(out);
      assertThat(out.size()).isEqualTo(export.bytes());
      return Files.write(file, out.toByteArray());
    }
  }

  /** The state after the first entry of a cluster that starts from this file. */
  private static TestMachine restore(Path file, long wallMillis) throws IOException {
    TestMachine restored = new TestMachine();
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      new EtcdImport(database, _ -> {}, _ -> {}).fill(restored.store);
      restored.reopen();
      restored.machine.continueIn(database.continuation());
    }
    restored.machine.apply(
        List.of(
            TestMachine.membership(
                restored.machine.appliedIndex() + 1, wallMillis << 16, FeatureLevel.newest())));
    assertThat(restored.machine.recomputeHash()).isEqualTo(restored.machine.stateHash());
    return restored;
  }

  private static List<String> changesIn(Path file) throws IOException {
    List<String> all = new ArrayList<>();
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      database.forEachChange(
          each ->
              all.add(
                  each.modRevision()
                      + " "
                      + new String(each.key(), StandardCharsets.UTF_8)
                      + (each.isTombstone() ? "" : "=" + each.valueBytes())));
    }
    return all;
  }

  private static void startEtcd(Function<String, Map<byte[], byte[]>> buckets) {
    buckets.apply(EtcdSchema.CLUSTER).put(bytes(EtcdSchema.CLUSTER_VERSION), bytes("3.5.0"));
  }

  /** A changed copy without the checksum, like the database of a member. */
  private Path changed(Path file, Consumer<Function<String, Map<byte[], byte[]>>> change)
      throws IOException {
    Map<String, Map<byte[], byte[]>> content = new TreeMap<>();
    Map<String, BoltWriter.Bucket> buckets = new TreeMap<>();
    for (String name :
        List.of(
            EtcdSchema.KEY,
            EtcdSchema.META,
            EtcdSchema.CLUSTER,
            EtcdSchema.AUTH,
            EtcdSchema.PALISADE)) {
      Map<byte[], byte[]> all = rowsOf(file, name);
      content.put(name, all);
      buckets.put(
          name,
          rows -> {
            for (Map.Entry<byte[], byte[]> each : all.entrySet()) {
              rows.put(each.getKey(), each.getValue());
            }
          });
    }
    change.accept(name -> Objects.requireNonNull(content.get(name)));
    Path copy = Files.createTempFile(folder, "", ".db");
    try (OutputStream out = Files.newOutputStream(copy)) {
      new BoltWriter(buckets).writeTo(out);
    }
    return copy;
  }

  private static Map<byte[], byte[]> rowsOf(Path file, String bucket) throws IOException {
    Map<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    try (BoltFile bolt = BoltFile.open(file)) {
      bolt.forEach(bucket, rows::put);
    }
    return rows;
  }
}
