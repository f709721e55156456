package dev.palisade.harness.internal.etcd.grpc;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The reads, writes and watches of one client, as Kubernetes makes them. Not thread-safe. */
final class KeyCalls {
  static final String COMPACTED = "required revision has been compacted";
  private static final String FUTURE = "required revision is a future revision";

  /** Ends a list if a faulty store always has more. */
  private static final int MOST_PAGES = 100;

  private static final int MAX_SHOWN = 10_000;

  private final Nodes nodes;
  private final Keys keys;
  private final CompactionLimit compactionLimit;

  /** The mod revision of each key when this client last saw it; it may be stale. */
  private final Map<String, Long> modRevisions = new HashMap<>();

  /** The newest revisions that headers have shown. Others may lie in a gap. */
  private final TreeSet<Long> shown = new TreeSet<>(List.of(0L));

  private @Nullable ResumingWatch watch;

  KeyCalls(Nodes nodes, Keys keys, CompactionLimit compactionLimit) {
    this.nodes = nodes;
    this.keys = keys;
    this.compactionLimit = compactionLimit;
  }

  boolean put(String key, String data, long lease, Map<String, Object> fields) {
    return putIf(unchanged(key, fields), key, data, lease, fields);
  }

  boolean putIf(
      List<Compare> compares, String key, String data, long lease, Map<String, Object> fields) {
    fields.put("data", data);
    fields.put("lease", lease);
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setKey(keys.onWire(key))
            .setValue(ByteString.copyFromUtf8(data))
            .setLease(lease);
    return writeOrGet(compares, key, RequestOp.newBuilder().setRequestPut(put).build(), fields);
  }

  boolean delete(String key, Map<String, Object> fields) {
    if (modRevisions.getOrDefault(key, 0L) == 0) {
      return false;
    }
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(keys.onWire(key));
    return writeOrGet(
        unchanged(key, fields),
        key,
        RequestOp.newBuilder().setRequestDeleteRange(delete).build(),
        fields);
  }

  private List<Compare> unchanged(String key, Map<String, Object> fields) {
    long expected = modRevisions.getOrDefault(key, 0L);
    fields.put("expected", expected);
    return List.of(
        Compare.newBuilder()
            .setKey(keys.onWire(key))
            .setTarget(Compare.CompareTarget.MOD)
            .setModRevision(expected)
            .build());
  }

  private boolean writeOrGet(
      List<Compare> compares, String key, RequestOp write, Map<String, Object> fields) {
    fields.put("target", key);
    RequestOp.Builder get =
        RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(keys.onWire(key)));
    TxnResponse answer =
        nodes.call(
            KVGrpc.getTxnMethod(),
            TxnRequest.newBuilder()
                .addAllCompare(compares)
                .addSuccess(write)
                .addFailure(get)
                .build());
    long revision = note(answer.getHeader(), fields);
    modRevisions.put(key, answer.getSucceeded() && write.hasRequestPut() ? revision : 0);
    if (!answer.getSucceeded()) {
      note(
          answer.getResponsesList().stream()
              .flatMap(each -> each.getResponseRange().getKvsList().stream())
              .toList(),
          fields);
    }
    return answer.getSucceeded();
  }

  boolean get(String key, Map<String, Object> fields) {
    List<Map<String, Object>> pages = new ArrayList<>();
    fields.put("parts", pages);
    page(RangeRequest.newBuilder().setKey(keys.onWire(key)).setLimit(1).build(), pages);
    return true;
  }

  /** Reads each further page from another node, at the revision of the first. */
  boolean list(
      String prefix, long limit, long age, boolean isSerializable, Map<String, Object> fields) {
    List<Map<String, Object>> pages = new ArrayList<>();
    fields.put("parts", pages);
    RangeRequest.Builder request =
        RangeRequest.newBuilder()
            .setKey(keys.onWire(prefix))
            .setRangeEnd(keys.onWire(Keys.endOf(prefix)))
            .setLimit(limit)
            .setRevision(age == 0 ? 0 : revisionOfAge(age))
            .setSerializable(isSerializable);
    RangeResponse page = page(request.build(), pages);
    if (request.getRevision() == 0) {
      request.setRevision(page.getHeader().getRevision()).setSerializable(false);
    }
    while (page.getMore() && page.getKvsCount() > 0 && pages.size() < MOST_PAGES) {
      nodes.moveOn();
      String last = keys.name(page.getKvsList().getLast().getKey());
      page = page(request.setKey(keys.onWire(last + "\0")).build(), pages);
    }
    return true;
  }

  private RangeResponse page(RangeRequest request, List<Map<String, Object>> pages) {
    Map<String, Object> page = new LinkedHashMap<>();
    String from = keys.name(request.getKey());
    page.put("from", from);
    page.put(
        "to", request.getRangeEnd().isEmpty() ? from + "\0" : keys.name(request.getRangeEnd()));
    page.put("limit", request.getLimit());
    page.put("at", request.getRevision());
    if (request.getSerializable()) {
      page.put("serializable", true);
    }
    try {
      RangeResponse answer = nodes.call(KVGrpc.getRangeMethod(), request);
      note(answer.getHeader(), page);
      note(answer.getKvsList(), page);
      page.put("count", answer.getCount());
      if (answer.getMore()) {
        page.put("more", true);
      }
      pages.add(page);
      return answer;
    } catch (StatusRuntimeException e) {
      if (Nodes.says(e, COMPACTED) || Nodes.says(e, FUTURE)) {
        page.put(Nodes.says(e, COMPACTED) ? "compacted" : "future", true);
        pages.add(page);
      }
      throw e;
    }
  }

  /**
   * Takes what the watch has received; then replaces the watch if it has ended or an age is given.
   */
  boolean watch(String prefix, long age, Map<String, Object> fields) throws InterruptedException {
    boolean hasResponses = watch != null && watch.take(0, fields);
    if (watch == null || watch.isCompacted() || age > 0) {
      if (watch != null) {
        watch.disconnect();
      }
      watch = new ResumingWatch(nodes, keys, prefix, revisionOfAge(age), this::remember);
      watch.connect();
    }
    return hasResponses;
  }

  boolean compact(long age, Map<String, Object> fields) {
    // A young store keeps half of its revisions, so that a short run compacts too.
    long revision = compactionLimit.allow(revisionOfAge(Math.min(age, shown.last() / 2)));
    if (revision == 0) {
      return false;
    }
    fields.put("at", revision);
    nodes.call(
        KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(revision).build());
    return true;
  }

  private long revisionOfAge(long age) {
    return shown.tailSet(shown.last() - age).first();
  }

  private long note(ResponseHeader header, Map<String, Object> fields) {
    fields.put("revision", header.getRevision());
    shown.add(header.getRevision());
    if (shown.size() > MAX_SHOWN) {
      shown.removeFirst();
    }
    return header.getRevision();
  }

  private void note(List<KeyValue> pairs, Map<String, Object> fields) {
    fields.put("pairs", keys.recorded(pairs));
    pairs.forEach(this::remember);
  }

  private void remember(KeyValue pair) {
    modRevisions.put(keys.name(pair.getKey()), pair.getVersion() == 0 ? 0 : pair.getModRevision());
  }
}
