package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.KeyRead;
import java.util.List;
import java.util.Optional;

/** The values that came with a lock, as long as they are certainly new. Safe for many threads. */
final class GrantValues {
  private final List<ByteString> keys;
  private final List<OwnWrites.OfKey> writes;
  private volatile List<KeyRead> reads = List.of();

  /** Create it before the request for the lock is sent. */
  GrantValues(List<ByteString> keys, OwnWrites ownWrites, KeptLease lease) {
    this.keys = keys;
    writes = keys.stream().map(ownWrites::track).toList();
    if (!keys.isEmpty()) {
      lease.whenForgotten(() -> writes.forEach(ownWrites::stop));
    }
  }

  void granted(List<KeyRead> values) {
    reads = values;
  }

  /** The program has the token, so another client may write for it. */
  void drop() {
    reads = List.of();
  }

  /** Empty if the store must be asked. A key with a lease may end without a write. */
  Optional<GetResult> of(Bytes key) {
    int index = keys.indexOf(key.content());
    for (KeyRead read : reads) {
      GetResponse get = read.getGet();
      if (read.getIndex() == index
          && get.getKv().getLease() == 0
          && writes.get(index).areIn(get.getRevision())) {
        return Optional.of(WireResults.get(get));
      }
    }
    return Optional.empty();
  }
}
