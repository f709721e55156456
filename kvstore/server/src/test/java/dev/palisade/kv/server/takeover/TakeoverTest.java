package dev.palisade.kv.server.takeover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.palisade.kv.backup.file.BackupFile;
import dev.palisade.kv.migration.database.EtcdDatabase;
import dev.palisade.kv.migration.folder.Conversion;
import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.migration.folder.TakeoverException;
import dev.palisade.kv.migration.log.EtcdLog;
import dev.palisade.kv.migration.rules.TakeoverRules;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.rocks.StoreSizes;
import dev.palisade.kv.server.Bootstrap;
import dev.palisade.kv.server.bootstrap.ForcedCluster;
import dev.palisade.kv.server.bootstrap.InitialCluster;
import dev.palisade.kv.server.config.PortUrl;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.config.StorageSettings;
import dev.palisade.kv.server.disk.DiskRoom;
import dev.palisade.proto.etcd.takeover.FormerMember;
import dev.palisade.proto.etcd.takeover.LogEnd;
import dev.palisade.proto.etcd.takeover.TakeoverReport;
import dev.palisade.proto.etcd.takeover.TakeoverRequest;
import dev.palisade.raft.log.WalOptions.WhenEmpty;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * In {@code killed}, etcd 3.5.30 acknowledged the puts k1 to k15. Member a was stopped after three;
 * b and c were killed with the last ones only in their logs. In {@code restored}, etcd 3.4.23
 * restored a single member's snapshot for a, b and c. The zeros at the ends of the files are cut
 * off.
 */
class TakeoverTest {
  private static final String FIRST_FILE = "0000000000000000-0000000000000000.wal";

  @TempDir private Path root;

  /** By address. */
  private final Map<String, Takeover> running = new TreeMap<>();

  private final Set<String> disconnected = new ConcurrentSkipListSet<>();
  private long freeBytes = 1L << 40;
  private long quotaBytes;

  @BeforeEach
  void unpack() throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(TakeoverTest.class.getResourceAsStream("folders.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(root.resolve(entry.getName()));
        } else {
          Files.copy(zip, root.resolve(entry.getName()));
        }
      }
    }
  }

  @Test
  void aLaggingMemberGetsEveryWriteThoughAllRestartAfterEachStep() throws Exception {
    EtcdFolder lagging = folder("killed/a");
    byte[] database = Files.readAllBytes(lagging.database());
    try (EtcdDatabase newest = EtcdDatabase.open(folder("killed/b").database())) {
      assertThat(newest.consistentIndex())
          .isLessThan(reportOf(start("killed/b")).getLog().getIndex());
    }
    assertThat(reportOf(start("killed/a")).getLog().getIndex())
        .isLessThan(reportOf(start("killed/b")).getLog().getIndex());

    rounds(7, "killed/a", "killed/b", "killed/c");

    assertThat(running.values())
        .allSatisfy(each -> assertThat(reportOf(each).getDecided()).isTrue());
    try (BackupFile copy = BackupFile.open(lagging.copy())) {
      assertThat(copy.into(StateBuilder.in(root.resolve("state"))).revision()).isEqualTo(16);
    }
    assertThat(lagging.isBarred()).isTrue();
    assertThat(lagging.database()).hasBinaryContent(database);
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "c"})
  @Tag("long")
  void aMemberWithAnotherKeyStopsTheMoveWhoeverConverts(String odd) throws Exception {
    Path database = folder("killed/" + odd).database();
    Files.writeString(
        database, Files.readString(database, ISO_8859_1).replace("\n\2k5", "\n\2x5"), ISO_8859_1);

    assertThatThrownBy(() -> rounds(7, "killed/a", "killed/b", "killed/c"))
        .hasMessageContainingAll("different keys or values", "member " + odd, "member remove");
    assertThat(List.of("a", "b", "c")).noneMatch(each -> folder("killed/" + each).isBarred());
  }

  @Test
  void aMemberWithoutRoomForWritesLeavesOnlyEtcdsFiles() throws Exception {
    rounds(1, "restored/a");
    Takeover member = start("restored/a");
    quotaBytes = 1;
    assertThatThrownBy(() -> step(member)).hasMessageContaining("raise quota-backend-bytes");
    quotaBytes = 0;
    freeBytes = 100 << 20;

    assertThat(member.giveUp(assertThrows(TakeoverException.class, () -> step(member))))
        .hasMessageContainingAll("the disk lacks 224 MiB", "etcd can still start here");
    assertThat(DurableFiles.names(root.resolve("restored/a"))).containsExactly("member");
  }

  @Test
  void aMemberThatHasDecidedKeepsItsCopyAndGoesOnWithLittleRoom() throws Exception {
    rounds(2, "restored/a");

    assertThat(start("restored/a").giveUp(new IOException("No space left on device")))
        .hasMessageContainingAll("No space", "To go on", "go back", "proxy");
    assertThat(DurableFiles.names(folder("restored/a").own())).containsExactly("copy", "record");
    freeBytes = 100 << 20;
    assertThat(step(start("restored/a"))).isInstanceOf(TakeoverRules.Found.class);
  }

  @Test
  void aDryRunNamesAllFaultsOfAFolder() throws Exception {
    EtcdFolder folder = folder("restored/a");
    List<String> found = new ArrayList<>();
    Preflight preflight = new Preflight(folder, room(), found::add);
    preflight.run(found::add);
    assertThat(found).isEmpty();

    freeBytes = 100 << 20;
    Files.createFile(folder.data().resolve("log"));
    flip(folder.wal().resolve(FIRST_FILE), 200);
    preflight.run(found::add);
    assertThat(found)
        .hasSize(3)
        .asString()
        .contains("needs the name", "lacks about 225 MiB", "is damaged at byte");
  }

  @Test
  void aPortForClientsMustBeFree() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<PortUrl> urls = List.of(new PortUrl(false, taken.getLocalSocketAddress()));
      ServerConfig.Listen listen =
          new ServerConfig.Listen(
              List.of(), null, null, new ServerConfig.Etcd(urls, urls, true, true), List.of());

      assertThatThrownBy(() -> Preflight.requireFreePorts(listen))
          .hasMessageContainingAll("cannot listen on", ":" + taken.getLocalPort());
    }
  }

  @Test
  void whileAMemberIsMissingNothingChanges() throws Exception {
    rounds(3, "killed/b", "killed/c");

    assertThat(step(start("killed/b"))).isInstanceOf(TakeoverRules.Missing.class);
    assertThat(DurableFiles.names(root.resolve("killed/b"))).containsExactly("member");
    assertThat(DurableFiles.names(root.resolve("killed/c"))).containsExactly("member");
  }

  @Test
  void aReportCountsOnlyAtTheAddressOfItsMember() throws Exception {
    Takeover a = start("killed/a");
    Takeover c = start("killed/c");
    assertThat(step(start("killed/b"))).isNotInstanceOf(TakeoverRules.Missing.class);
    assertThat(disconnected).isEmpty();

    running.putAll(Map.of("127.0.0.1:26011", c, "127.0.0.1:26013", a));

    assertThat(step(start("killed/b"))).isInstanceOf(TakeoverRules.Missing.class);
    assertThat(disconnected).containsExactly("127.0.0.1:26011", "127.0.0.1:26013");
  }

  @Test
  @Tag("long")
  void restoredMembersConvertAloneAndKnowTheNewCluster() throws Exception {
    rounds(3, "restored/a", "restored/b");

    TakeoverReport report = reportOf(start("restored/a"));
    assertThat(report.getDecided()).isTrue();
    assertThat(report.getLog().getMembersList())
        .extracting(FormerMember::getName)
        .containsExactlyInAnyOrder("a", "b", "c");
    assertThat(report.getCopy().getFingerprint())
        .startsWith("etcd's revision 2,")
        .isEqualTo(reportOf(start("restored/b")).getCopy().getFingerprint());
  }

  @Test
  void foldersOfDifferentHistoriesAreRefused() throws Exception {
    assertThatThrownBy(() -> rounds(2, "restored/a", "killed/b", "killed/c"))
        .hasMessageContainingAll("member a was restored", "save a new snapshot");

    EtcdFolder folder = folder("killed/b");
    EtcdLog log = EtcdLog.open(folder.wal(), folder.snap());
    LogEnd other = log.end().toBuilder().setSampleCrc(1).build();
    assertThatThrownBy(
            () -> new Conversion(folder, log, log.end()).requireHistoryOf(List.of(other)))
        .hasMessageContaining("different clusters");
  }

  @Test
  void onlyTheHostOfAMemberGetsTheData() throws Exception {
    rounds(1, "restored/a");
    Takeover member = start("restored/a");
    byte[] request =
        TakeoverRequest.newBuilder()
            .setFingerprint(reportOf(member).getCopy().getFingerprint())
            .build()
            .toByteArray();

    assertThat(member.answer("127.0.0.1:1", request)).isNotEmpty();
    assertThat(member.answer("127.0.0.2:1", request)).isEmpty();
  }

  @Test
  void aMemberSendsOnlyTheNamedCopyFromTheOffsetOn() throws Exception {
    rounds(1, "restored/a");
    Takeover member = start("restored/a");
    byte[] copy = Files.readAllBytes(folder("restored/a").copy());
    TakeoverRequest.Builder request =
        TakeoverRequest.newBuilder().setFingerprint(reportOf(member).getCopy().getFingerprint());

    assertThat(member.answer("127.0.0.1:1", request.setOffset(9).build().toByteArray()))
        .isEqualTo(Arrays.copyOfRange(copy, 9, copy.length));
    assertThat(
            member.answer("127.0.0.1:1", request.setFingerprint("another").build().toByteArray()))
        .isEmpty();
  }

  @Test
  void aRecordWithAFlippedBitIsRefused() throws Exception {
    rounds(1, "restored/a");
    Path record = folder("restored/a").own().resolve("record");

    flip(record, (int) Files.size(record) - 1);

    assertThatThrownBy(() -> start("restored/a")).hasMessageContaining("record is damaged");
  }

  @Test
  void aCopyIsMadeAgainIfItIsDamagedOrEtcdHasRunSince() throws Exception {
    rounds(1, "restored/a", "restored/b");
    Takeover waiting = start("restored/a");
    changeDatabase(folder("restored/a"));
    Files.write(folder("restored/b").copy(), new byte[9]);

    assertThatThrownBy(() -> step(waiting)).hasMessageContaining("while Palisade waited");
    assertThat(reportOf(start("restored/a")).hasCopy()).isFalse();
    assertThat(step(start("restored/b"))).isInstanceOf(TakeoverRules.Convert.class);
  }

  @Test
  void aFolderInWhichBothStoresWentOnIsRefused() throws Exception {
    rounds(3, "restored/a");
    EtcdFolder folder = folder("restored/a");
    Files.createDirectory(folder.data().resolve("log"));
    Files.setLastModifiedTime(folder.database(), FileTime.fromMillis(0));
    folder.requireUsableByNode();

    changeDatabase(folder);

    assertThatThrownBy(folder::reserveForNode).hasMessageContaining("etcd has run here too");
    assertThatThrownBy(folder::requireUsableByNode).hasMessageContaining("etcd has run here too");
    Files.move(folder.data().resolve("member"), root.resolve("moved"));
    folder.reserveForNode();
    assertThat(folder.copy()).doesNotExist();
  }

  @Test
  void aMemberThatHasLostItsNodeDoesNotReturnToEtcdsData() throws Exception {
    rounds(3, "restored/a");
    EtcdFolder folder = folder("restored/a");
    Files.delete(folder.copy()); // As release 0.3.0 leaves the folder.

    assertThatThrownBy(() -> start("restored/a")).hasMessageContaining("That data is outdated");

    DurableFiles.delete(folder.own());
    assertThat(step(start("restored/a"))).isInstanceOf(TakeoverRules.Convert.class);
  }

  @Test
  void aReceivedSnapshotCountsOnlyIfTheDatabaseIsOlder() throws Exception {
    EtcdFolder folder = folder("killed/b");
    Path older = folder("killed/a").database();
    Path received = Files.copy(older, folder.snap().resolve("0000000000000010.snap.db"));
    assertThat(fingerprintOf(folder)).startsWith("etcd's revision 16,");

    Files.move(folder.database(), received, StandardCopyOption.REPLACE_EXISTING);
    Files.copy(older, folder.database());
    assertThat(fingerprintOf(folder)).startsWith("etcd's revision 16,");
  }

  @Test
  @Timeout(60)
  void anUnreadableCertificateForClientsLeavesTheFolderToEtcd() throws Exception {
    EtcdFolder folder = folder("restored/a");
    String broken = Files.writeString(root.resolve("broken.pem"), "no certificate").toString();
    InitialCluster initial =
        new InitialCluster("a", "", false, "", List.of("http://127.0.0.1:26011"), List.of());
    Map<String, String> flags =
        new TreeMap<>(
            Map.of(
                "data",
                folder.data().toString(),
                "cert-file",
                broken,
                "key-file",
                broken,
                "trusted-ca-file",
                broken,
                "listen-etcd",
                "https://127.0.0.1:26001",
                "listen-clients",
                "etcd",
                "listen-peers",
                "127.0.0.1:26011"));

    assertThatThrownBy(
            () ->
                Bootstrap.run(
                    initial,
                    null,
                    ids -> {
                      flags.putAll(ids);
                      return assertDoesNotThrow(
                          () -> ServerConfig.load(flags, Map.of(), Optional.empty()));
                    },
                    () -> {}))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("broken.pem");
    assertThat(folder.isBarred()).isFalse();
  }

  @Test
  void forceNewClusterLeavesTheOtherMembersToEtcd() {
    InitialCluster flags = new InitialCluster("a", "", false, "", List.of(), List.of(), true);
    assertThatThrownBy(new ForcedCluster(flags, folder("killed/a"))::preview)
        .hasMessageContaining("start etcd itself once with the flag");
  }

  @Test
  void noNodeStartsEmptyBesideEtcdsDataButAnOlderOneOpens() throws Exception {
    EtcdFolder folder = folder("killed/a");
    assertThatThrownBy(folder::requireUsableByNode).hasMessageContaining("does not start empty");

    Files.createFile(Files.createDirectory(folder.data().resolve("log")).resolve("segment"));
    folder.requireUsableByNode();
  }

  @Test
  void aMissingOrDamagedPartIsNamed() throws Exception {
    Path wal = Files.move(folder("killed/a").wal(), root.resolve("wal"));
    assertThatThrownBy(() -> start("killed/a")).hasMessageContaining("give the wal-dir");

    EtcdFolder onlyLog = new EtcdFolder(root.resolve("empty"), wal);
    assertThat(onlyLog.hasData()).isTrue();
    assertThatThrownBy(() -> new Takeover(onlyLog, StoreSizes.STANDARD))
        .hasMessageContaining("correct data-dir");

    flip(folder("killed/b").wal().resolve(FIRST_FILE), 200);
    assertThatThrownBy(() -> start("killed/b"))
        .hasMessageContainingAll("is damaged at byte", "member remove");
  }

  private EtcdFolder folder(String name) {
    return new EtcdFolder(root.resolve(name), null);
  }

  private Takeover start(String name) throws IOException {
    Takeover member = new Takeover(folder(name), StoreSizes.STANDARD);
    running.put("127.0.0.1:" + (26_011 + name.charAt(name.length() - 1) - 'a'), member);
    return member;
  }

  private void rounds(int count, String... names) throws Exception {
    for (int i = 0; i < count * names.length; i++) {
      step(start(names[i % names.length]));
    }
  }

  /** Goes on after building, which every start repeats. A founder finds its majority at once. */
  private TakeoverRules.Step step(Takeover member) throws Exception {
    WriteRoom room = room();
    TakeoverRules.Step step =
        member.step(
            new FormerPeers(
                reportOf(member).getLog(),
                (address, request) ->
                    Optional.ofNullable(running.get(address))
                        .orElseThrow(() -> new IOException("refused"))
                        .answer(address, request),
                disconnected::add),
            room);
    if (step instanceof TakeoverRules.Found) {
      member.decide(room);
    }
    return step instanceof TakeoverRules.Build ? step(member) : step;
  }

  private WriteRoom room() {
    return new WriteRoom(
        new StorageSettings(
            root, 64 << 20, WhenEmpty.BEGIN, SnapshotOptions.DEFAULT, quotaBytes, true, true),
        () -> new DiskRoom(1L << 40, freeBytes));
  }

  private static String fingerprintOf(EtcdFolder folder) throws IOException {
    folder.clear();
    EtcdLog log = EtcdLog.open(folder.wal(), folder.snap());
    return new Conversion(folder, log, log.end()).run(StoreSizes.STANDARD).getFingerprint();
  }

  private static TakeoverReport reportOf(Takeover member) throws IOException {
    return TakeoverReport.parseFrom(member.answer("", new byte[0]));
  }

  private static void changeDatabase(EtcdFolder folder) throws IOException {
    flip(folder.database(), 1_000);
    Files.setLastModifiedTime(folder.database(), FileTime.fromMillis(1_000));
  }

  private static void flip(Path file, int at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[at] ^= 1;
    Files.write(file, bytes);
  }
}
