package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Request;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class StateSizeTest {
  /** etcd's element of a page, its key of the revision, and the numbers in its message. */
  private static final int LEAST_OVERHEAD_IN_ETCD = 16 + 17 + 12;

  @TempDir Path folder;

  @ParameterizedTest(name = "keys of {0} and values of {1} random bytes")
  @CsvSource({"8, 1", "200, 0", "20, 100", "20, 900", "80, 1890", "20, 20000"})
  void versionsCountNoMoreThanInEtcd(int keyBytes, int valueBytes) throws IOException {
    int versionBytes = LEAST_OVERHEAD_IN_ETCD + keyBytes + valueBytes;
    int versions = Math.min(2_000, 1_000_000 / versionBytes);
    try (Replica replica = new Replica(folder)) {
      Entries.change(replica.state, Entries.INITIAL.atFeatureLevel(FeatureLevel.BLOB_FILES));
      long empty = replica.kept.size().versionBytes();
      List<Entry> puts = new ArrayList<>();
      Random random = new Random(1);
      for (int index = 2; index < 2 + versions; index++) {
        byte[] key = new byte[keyBytes];
        byte[] value = new byte[valueBytes];
        random.nextBytes(key);
        random.nextBytes(value);
        Request put = new Request(null, new Command.Put(key, value, List.of(), false));
        puts.add(
            new Entry(
                new EntryId(index, 3),
                EntryKind.COMMAND,
                index * 1_000L,
                RequestCodec.encode(put).asReadOnlyBuffer()));
      }
      replica.state.apply(puts);
      replica.kept.reclaimSpace();
      replica.kept.take(Entries.INITIAL, () -> () -> {});

      // etcd fills a page to 90 %, unless a few long values fill it.
      double inEtcd = (double) versions * versionBytes / (valueBytes < 1_000 ? 0.9 : 0.99);
      assertThat((replica.kept.size().versionBytes() - empty) / inEtcd).isBetween(0.5, 1.0);
      assertThat(replica.kept.size().deadBytes()).isZero();
    }
  }
}
