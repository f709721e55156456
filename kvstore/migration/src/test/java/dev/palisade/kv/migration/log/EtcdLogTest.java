package dev.palisade.kv.migration.log;

import static com.google.protobuf.ByteString.EMPTY;
import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.log.LoggedRequest;
import dev.palisade.proto.etcd.log.MemberChange.Kind;
import dev.palisade.proto.etcd.log.V2Request;
import dev.palisade.proto.etcd.takeover.LogEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdLogTest {
  private static final String SECOND_FILE = "0000000000000001-0000000000000004.wal";

  @TempDir private Path folder;
  private final WalBuilder log = new WalBuilder();

  @Test
  void aLaterEntryReplacesAllFromItsIndexOnAlsoInAnEarlierFile() throws IOException {
    byte[] first = log.entry(1, 2, EMPTY).entry(2, 2, EMPTY).entry(3, 2, EMPTY).cut();
    log.entry(4, 2, EMPTY)
        .entry(3, 3, EMPTY)
        .entry(2, 4, EMPTY)
        .entry(3, 4, EMPTY)
        .entry(3, 5, EMPTY);
    Files.write(folder.resolve(SECOND_FILE), log.cut());

    assertThat(entriesOf(open(first))).containsExactly("1@2", "2@4", "3@5");
    assertThatThrownBy(() -> open(Arrays.copyOf(first, first.length - 9)))
        .hasMessageContaining("damaged");
  }

  @Test
  void aLogWhoseFirstFileWasPurgedBeginsAtItsCommittedSnapshot() throws IOException {
    log.entry(1, 2, EMPTY).cut();
    Files.write(
        folder.resolve(SECOND_FILE),
        log.entry(4, 2, EMPTY).entry(5, 2, EMPTY).commit(5).snapshot(4, 2).snapshot(9, 3).cut());
    assertThatThrownBy(() -> EtcdLog.open(folder, folder).end())
        .hasMessageContaining("lacks entry 1");

    snap(4, 2, "{}");
    snap(9, 3, "{}");
    assertThat(entriesOf(EtcdLog.open(folder, folder))).containsExactly("5@2");
  }

  @Test
  void aLeadersSnapshotReplacesEntriesOfEarlierTerms() throws IOException {
    snap(2, 3, "{}");
    log.entry(1, 2, EMPTY).entry(2, 2, EMPTY).entry(3, 2, EMPTY).snapshot(2, 3).commit(2);

    assertThat(open(log.cut()).end())
        .extracting(LogEnd::getIndex, LogEnd::getTerm)
        .containsExactly(2L, 3L);
  }

  @Test
  void aTornLastRecordIsDropped() throws IOException {
    byte[] file = log.entry(1, 2, EMPTY).entry(2, 2, copyFromUtf8("x".repeat(2_000))).cut();

    assertThat(entriesOf(open(Arrays.copyOf(file, 1_024)))).containsExactly("1@2");
    assertThat(entriesOf(open(Arrays.copyOf(Arrays.copyOf(file, 1_024), 8_192))))
        .containsExactly("1@2");
    Arrays.fill(file, 512, 1_024, (byte) 0);
    assertThatThrownBy(() -> open(file)).hasMessageContaining("damaged");
  }

  @Test
  void noFlippedBitLosesAnEntrySilently() throws IOException {
    byte[] file = log.entry(1, 2, EMPTY).commit(1).entry(2, 2, copyFromUtf8("x".repeat(20))).cut();
    for (int bit = 0; bit < 8 * file.length; bit++) {
      byte[] flipped = Arrays.copyOf(file, 8_192);
      flipped[bit / 8] ^= (byte) (1 << (bit % 8));
      try {
        assertThat(entriesOf(open(flipped))).as("bit %d", bit).containsExactly("1@2", "2@2");
      } catch (IOException refused) {
        assertThat(refused).hasMessageContaining("damaged");
      }
    }
  }

  @Test
  void changesOfMembersCountUnlessEtcdRefusedThem() throws IOException {
    LoggedRequest.Builder publication = LoggedRequest.newBuilder();
    publication.getPublicationBuilder().setMember(5).getAttributesBuilder().setName("c");
    log.change(1, Kind.ADD, 1, "{peerURLs:[a],name:a}")
        .change(2, Kind.ADD, 2, "{peerURLs:[a]}")
        .change(3, Kind.ADD_LEARNER, 3, "{peerURLs:[b],isLearner:true}")
        .change(4, Kind.ADD_LEARNER, 4, "{peerURLs:[c],isLearner:true}")
        .entry(5, 2, WalBuilder.v2Put("/0/members/3/attributes", "{name:b}"))
        .change(6, Kind.ADD, 3, "{isPromote:true}")
        .change(7, Kind.ADD_LEARNER, 5, "{peerURLs:[c],isLearner:true}")
        .entry(8, 2, publication.build().toByteString())
        .change(9, Kind.UPDATE, 3, "{peerURLs:[d]}")
        .change(10, Kind.REMOVE, 1, "");

    assertThat(open(log.cut()).end().getMembersList())
        .map(each -> each.getName() + each.getPeerUrlsList() + each.getLearner())
        .containsExactly("b[d]false", "c[c]true");
  }

  @Test
  void membersAscendByUnsignedIdWithoutLearnersThatNeverStarted() throws IOException {
    log.change(1, Kind.ADD, -1, "{peerURLs:[a],name:a}")
        .change(2, Kind.ADD, 2, "{peerURLs:[b]}")
        .change(3, Kind.ADD_LEARNER, 3, "{peerURLs:[c],isLearner:true}");

    assertThat(open(log.cut()).end().getMembersList())
        .map(each -> each.getName() + each.getPeerUrlsList())
        .containsExactly("[b]", "a[a]");
  }

  @Test
  void theSampleIsTheNewestCommittedEntryWithDataAfterTheSnapshot() throws IOException {
    ByteString data = WalBuilder.v2Put("/0/version", "3.5.0");
    log.entry(1, 2, data).entry(2, 2, data).entry(3, 2, EMPTY).entry(4, 2, data);
    byte[] file = log.commit(3).snapshot(2, 2).cut();

    assertThat(open(file).end())
        .extracting(LogEnd::getSampleIndex, LogEnd::getSampleCrc)
        .containsExactly(2L, EtcdLog.crcOf(data));
    snap(2, 2, "{}");
    assertThat(open(file).end().getSampleIndex()).isZero();
  }

  @Test
  void dataOfTheV2ApiIsRefused() throws IOException {
    ByteString nested =
        V2Request.newBuilder().setMethod(WalBuilder.v2Put("/1/key", "")).build().toByteString();
    byte[] file = log.entry(1, 2, nested).commit(1).snapshot(1, 2).cut();
    assertThatThrownBy(() -> open(file).end()).hasMessageContainingAll("v2 API", "entry 1");

    snap(1, 2, "{Root:{Children:{1:{Children:{key:{}}}}}}");
    assertThatThrownBy(() -> open(file).end()).hasMessageContainingAll("v2 API", ".snap");
  }

  private void snap(long index, long term, String json) throws IOException {
    Files.write(
        folder.resolve("%016x-%016x.snap".formatted(term, index)),
        WalBuilder.snapFile(copyFromUtf8(json)));
  }

  private EtcdLog open(byte[] firstFile) throws IOException {
    Files.deleteIfExists(folder.resolve(WalBuilder.FIRST_FILE));
    Files.write(folder.resolve(WalBuilder.FIRST_FILE), firstFile);
    return EtcdLog.open(folder, folder);
  }

  private static List<String> entriesOf(EtcdLog log) throws IOException {
    List<String> entries = new ArrayList<>();
    log.forEachAfter(
        log.snapshot().getIndex(), entry -> entries.add(entry.getIndex() + "@" + entry.getTerm()));
    return entries;
  }
}
