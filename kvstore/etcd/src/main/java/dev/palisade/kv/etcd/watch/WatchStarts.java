package dev.palisade.kv.etcd.watch;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchCreateRequest.FilterType;
import dev.palisade.proto.kv.WatchStart;
import org.jspecify.annotations.Nullable;

/** Checks requests for new watches, and translates them for the edge. */
final class WatchStarts {
  /** As a key, the lowest that etcd allows; as the end of a range, the end of all keys. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private WatchStarts() {}

  /** Why a stream with these watches refuses the request; null if the edge decides. */
  static @Nullable String refusalOf(WatchCreateRequest request, WatchIds ids) {
    ByteString end = request.getRangeEnd();
    if (request.getStartRevision() < 0) {
      return "etcdserver: mvcc: required revision has been compacted";
    }
    if (!end.isEmpty()
        && !end.equals(ZERO)
        && ByteString.unsignedLexicographicalComparator().compare(keyOf(request), end) >= 0) {
      return "mvcc: watcher range is empty";
    }
    if (request.getWatchId() != 0 && ids.isInUse(request.getWatchId())) {
      return "mvcc: duplicate watch ID provided on the WatchStream";
    }
    return FenceKeys.isFence(request.getKey()) ? FenceKeys.NO_WATCH : null;
  }

  static WatchStart of(WatchCreateRequest request, long idAtEdge) {
    return WatchStart.newBuilder()
        .setWatch(idAtEdge)
        .setKey(keyOf(request))
        .setRangeEnd(request.getRangeEnd())
        .setFromRevision(request.getStartRevision())
        .setWithoutPuts(request.getFiltersList().contains(FilterType.NOPUT))
        .setWithoutDeletes(request.getFiltersList().contains(FilterType.NODELETE))
        .setPrevious(request.getPrevKv())
        .setEveryPrevious(true)
        .setFragments(request.getFragment())
        .build();
  }

  private static ByteString keyOf(WatchCreateRequest request) {
    return request.getKey().isEmpty() ? ZERO : request.getKey();
  }
}
