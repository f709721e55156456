package dev.palisade.kv.migration.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EtcdPagesTest {
  private final TreeMap<ByteString, ByteString> etcd =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final List<Integer> pageBytes = new ArrayList<>();
  private long counted;

  @Test
  void everyKeyIsReadOnceWhateverItsBytes() {
    Random random = new Random(1);
    byte[] letters = {0, -2, -1};
    while (etcd.size() < 50_000) {
      byte[] key = new byte[1 + random.nextInt(14)];
      for (int i = 0; i < key.length; i++) {
        key[i] = letters[random.nextInt(letters.length)];
      }
      etcd.put(ByteString.copyFrom(key), ByteString.EMPTY);
    }

    assertThat(readAll()).isEqualTo(List.copyOf(etcd.keySet()));
  }

  @Test
  @Tag("long")
  void etcdNeitherCountsAllKeysForEachPageNorBuildsLargeAnswers() {
    fill("/registry/events/", 100_000, 20);
    fill("/registry/secrets/", 600, 500_000);

    assertThat(readAll()).hasSize(etcd.size());
    assertThat(counted).isLessThan(60L * etcd.size());
    assertThat(pageBytes).hasSizeLessThan(2_000).allMatch(bytes -> bytes < 32 << 20);
    assertThat(pageBytes).filteredOn(bytes -> bytes > 4 << 20).hasSizeLessThan(2);
  }

  private void fill(String prefix, int keys, int valueBytes) {
    ByteString value = ByteString.copyFrom(new byte[valueBytes]);
    for (int i = 0; i < keys; i++) {
      etcd.put(ByteString.copyFromUtf8(prefix + i), value);
    }
  }

  private List<ByteString> readAll() {
    List<ByteString> keys = new ArrayList<>();
    EtcdPages pages = new EtcdPages(1);
    RangeResponse page;
    do {
      page = answer(pages.request());
      page.getKvsList().forEach(pair -> keys.add(pair.getKey()));
      pageBytes.add(page.getSerializedSize());
      counted += page.getCount();
    } while (pages.advance(page));
    return keys;
  }

  private RangeResponse answer(RangeRequest request) {
    Map<ByteString, ByteString> range =
        request.getRangeEnd().equals(EtcdPages.ZERO)
            ? etcd.tailMap(request.getKey())
            : etcd.subMap(request.getKey(), request.getRangeEnd());
    RangeResponse.Builder page =
        RangeResponse.newBuilder()
            .setCount(range.size())
            .setMore(range.size() > request.getLimit());
    range.entrySet().stream()
        .limit(request.getLimit())
        .forEach(
            pair ->
                page.addKvs(KeyValue.newBuilder().setKey(pair.getKey()).setValue(pair.getValue())));
    return page.build();
  }
}
