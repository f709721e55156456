package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.wire.WireTxns;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.keys.PairSource;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeRequest.SortOrder;
import dev.palisade.proto.etcd.RangeRequest.SortTarget;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.WholeRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the options of a range ask of the store, and what remains to do with its answer. */
record RangeShape(RangeRequest request) {
  /** The revision of the empty store: no key has it, or a lower one. */
  private static final long BEFORE_ALL_KEYS = 1;

  boolean isOneKey() {
    return request.getRangeEnd().isEmpty();
  }

  boolean isFiltered() {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  /** Exactly the pairs of etcd's answer, from the keys and the moment that the store has named. */
  PairSource selectionOf(PairSource source) {
    RangeQuery.Shape shown = request.getKeysOnly() ? RangeQuery.Shape.KEYS : RangeQuery.Shape.PAIRS;
    RangeQuery query =
        WireTxns.wholeRange(
            source.range().keys(),
            Math.max(0, request.getLimit()),
            isDescending() ? Store.Direction.DESCENDING : Store.Direction.ASCENDING,
            request.getCountOnly() ? RangeQuery.Shape.COUNT : shown,
            whole().toBuilder().setOrder(order()).build());
    return source.selecting(query, sortsFirstKeys() ? limit() : 0);
  }

  private boolean isInKeyOrder() {
    return request.getSortTarget() == SortTarget.KEY;
  }

  boolean isDescending() {
    return request.getSortOrder() == SortOrder.DESCEND;
  }

  Consistency consistency() {
    return request.getSerializable() ? Consistency.STALE : Consistency.LINEARIZABLE;
  }

  /** The revision to read; 0 for the newest. */
  long revision() {
    return Math.max(0, request.getRevision());
  }

  /** How many pairs to read; 0 for all. */
  long limit() {
    return sortsFirstKeys() ? request.getLimit() + 1 : Math.max(0, request.getLimit());
  }

  /** Whether the store may leave the values out. */
  boolean needsNoValues() {
    return request.getKeysOnly()
        && !(sortsFirstKeys() && request.getSortTarget() == SortTarget.VALUE);
  }

  WholeRange whole() {
    return WholeRange.newBuilder()
        .setOrder(sortsFirstKeys() ? WholeRange.Order.KEY : order())
        .setMinModRevision(Math.max(0, request.getMinModRevision()))
        .setMaxModRevision(upperBound(request.getMaxModRevision()))
        .setMinCreateRevision(Math.max(0, request.getMinCreateRevision()))
        .setMaxCreateRevision(upperBound(request.getMaxCreateRevision()))
        .build();
  }

  /** Whether the filters let this pair through. */
  private boolean selects(KeyValue pair) {
    return isWithin(pair.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
        && isWithin(
            pair.getCreateRevision(),
            request.getMinCreateRevision(),
            request.getMaxCreateRevision());
  }

  RangeResponse.Builder answer(GetResponse got) {
    return answer(got.hasKv() ? EtcdPairs.of(got.getKv()) : null);
  }

  /** The answer about one key, which has this version or is absent. */
  RangeResponse.Builder answer(@Nullable KeyValue pair) {
    RangeResponse.Builder answer = RangeResponse.newBuilder().setCount(pair == null ? 0 : 1);
    return pair == null || request.getCountOnly() || !selects(pair)
        ? answer
        : answer.addKvs(shown(pair));
  }

  RangeResponse.Builder answer(dev.palisade.proto.kv.RangeResponse range) {
    RangeResponse.Builder answer = RangeResponse.newBuilder().setCount(range.getCount());
    List<KeyValue> pairs = new ArrayList<>(range.getKvsCount());
    range.getKvsList().forEach(pair -> pairs.add(EtcdPairs.of(pair)));
    if (!sortsFirstKeys()) {
      return answer.addAllKvs(pairs).setMore(range.getMore());
    }
    pairs.stream()
        .sorted(ascending())
        .limit(request.getLimit())
        .forEach(pair -> answer.addKvs(shown(pair)));
    return answer.setMore(pairs.size() > request.getLimit());
  }

  /**
   * With a target but no order, etcd applies the limit first: it takes one more pair than that in
   * the order of keys, and sorts only those.
   */
  private boolean sortsFirstKeys() {
    return request.getSortOrder() == SortOrder.NONE
        && !isInKeyOrder()
        && !isFiltered()
        && request.getLimit() > 0
        && request.getLimit() < Long.MAX_VALUE;
  }

  private WholeRange.Order order() {
    return switch (request.getSortTarget()) {
      case KEY, UNRECOGNIZED -> WholeRange.Order.KEY;
      case VERSION -> WholeRange.Order.VERSION;
      case CREATE -> WholeRange.Order.CREATE_REVISION;
      case MOD -> WholeRange.Order.MOD_REVISION;
      case VALUE -> WholeRange.Order.VALUE;
    };
  }

  private Comparator<KeyValue> ascending() {
    Comparator<ByteString> bytes = ByteString.unsignedLexicographicalComparator();
    return switch (request.getSortTarget()) {
      case KEY, UNRECOGNIZED -> Comparator.comparing(KeyValue::getKey, bytes);
      case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
      case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
      case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
      case VALUE -> Comparator.comparing(KeyValue::getValue, bytes);
    };
  }

  private KeyValue shown(KeyValue pair) {
    return request.getKeysOnly() ? pair.toBuilder().clearValue().build() : pair;
  }

  private static long upperBound(long revision) {
    return revision < 0 ? BEFORE_ALL_KEYS : revision;
  }

  private static boolean isWithin(long revision, long least, long most) {
    return revision >= least && (most == 0 || revision <= most);
  }
}
