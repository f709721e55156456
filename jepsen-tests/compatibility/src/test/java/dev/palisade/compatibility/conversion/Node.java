package dev.palisade.compatibility.conversion;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.FencesGrpc;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.ListFencesRequest;
import dev.palisade.proto.kv.ListFencesResponse;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/** A connection to one node, with the calls that mean the same in format 2 and today. */
final class Node implements AutoCloseable {
  private static final ByteString END = ByteString.copyFrom(new byte[1]);
  private static final int SHOWN_KEY_BYTES = 32;

  private final ManagedChannel channel;

  Node(String endpoint) {
    channel =
        Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create())
            .maxInboundMessageSize(16 << 20)
            .build();
  }

  ManagedChannel channel() {
    return channel;
  }

  KvGrpc.KvBlockingStub kv() {
    return KvGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
  }

  FencesGrpc.FencesBlockingStub fences() {
    return FencesGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
  }

  StatusResponse status() {
    return NodeGrpc.newBlockingStub(channel)
        .withDeadlineAfter(1, TimeUnit.MINUTES)
        .withWaitForReady()
        .status(StatusRequest.getDefaultInstance());
  }

  /** All that the node holds, as text: its keys at each revision and time, and its fences. */
  String contents() {
    await("a majority has raised the feature level")
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .untilAsserted(() -> kv().range(everything().setCountOnly(true).build()));
    StatusResponse status = status();
    List<String> lines = new ArrayList<>();
    TreeSet<Long> times = new TreeSet<>();
    lines.add("compacted " + status.getCompactedRevision());
    for (long at = Math.max(1, status.getCompactedRevision());
        at <= status.getRevision() && !isInGap(at);
        at++) {
      List<KeyValue> pairs = pairsAt(at);
      lines.add("revision %d: %d keys, %s".formatted(at, pairs.size(), checksum(pairs)));
      pairs.stream()
          .filter(pair -> pair.getModRevision() > status.getCompactedRevision())
          .forEach(pair -> times.add(pair.getHlc()));
    }
    for (long time : times) {
      RangeRequest.Builder range = everything().setCountOnly(true);
      lines.add(
          "time %d: revision %d, and before it %d"
              .formatted(
                  time,
                  kv().range(range.setAtHlc(time).build()).getRevision(),
                  kv().range(range.setAtHlc(time - 1).build()).getRevision()));
    }
    pairsAt(status.getRevision()).stream()
        .filter(pair -> pair.getKey().size() <= SHOWN_KEY_BYTES)
        .forEach(pair -> lines.add(text(pair)));
    addFences(lines);
    return String.join("\n", lines) + "\n";
  }

  /** The old program's revisions end at the first gap. */
  private boolean isInGap(long revision) {
    try {
      kv().range(everything().setAtRevision(revision).setCountOnly(true).build());
      return false;
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
        throw e;
      }
      return true;
    }
  }

  private void addFences(List<String> lines) {
    ListFencesResponse listed =
        fences().list(ListFencesRequest.newBuilder().setConsistency(Consistency.STALE).build());
    for (var fence : listed.getFencesList()) {
      lines.add(
          "fence %s: %s, token %d of '%s' since %d, released %s"
              .formatted(
                  fence.getFence(),
                  fence.getKind(),
                  fence.getCurrentToken(),
                  fence.getHolder(),
                  fence.getSinceHlc(),
                  fence.getReleased()));
    }
    for (var protection : listed.getProtectionsList()) {
      lines.add(
          "prefix %s: fence %s".formatted(text(protection.getPrefix()), protection.getFence()));
    }
  }

  private static RangeRequest.Builder everything() {
    return RangeRequest.newBuilder().setRangeEnd(END).setConsistency(Consistency.STALE);
  }

  private List<KeyValue> pairsAt(long revision) {
    List<KeyValue> pairs = new ArrayList<>();
    RangeRequest.Builder range = everything().setAtRevision(revision);
    while (true) {
      RangeResponse page = kv().range(range.build());
      pairs.addAll(page.getKvsList());
      if (!page.getMore()) {
        return pairs;
      }
      range.setKey(pairs.getLast().getKey().concat(END));
    }
  }

  private static String checksum(List<KeyValue> pairs) {
    CRC32C crc = new CRC32C();
    pairs.forEach(pair -> crc.update(pair.toByteArray()));
    return "checksum %08x".formatted(crc.getValue());
  }

  private static String text(KeyValue pair) {
    return "key %s = %s: created %d, changed %d, version %d, at %d"
        .formatted(
            text(pair.getKey()),
            pair.getValue().size() > SHOWN_KEY_BYTES
                ? pair.getValue().size() + " bytes"
                : text(pair.getValue()),
            pair.getCreateRevision(),
            pair.getModRevision(),
            pair.getVersion(),
            pair.getHlc());
  }

  private static String text(ByteString bytes) {
    return bytes.toStringUtf8().matches("[ -~]*")
        ? "'" + bytes.toStringUtf8() + "'"
        : "0x" + HexFormat.of().formatHex(bytes.toByteArray());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
