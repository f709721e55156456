package dev.palisade.kv.console;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.palisade.proto.kv.DiagnosticsGrpc;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.PrefixesRequest;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.RangeResponse;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Reads keys for a browser, now or as of a revision or a time. */
final class Queries {
  private static final int MOST_KEYS = 100;
  private static final long ANSWER_MILLIS = 5_000;
  private static final long COUNT_MILLIS = 15_000;

  /** A longer value would cost the node and the browser many times its size. */
  private static final int MOST_VALUE_BYTES = 3 << 19;

  private final Channels channels;

  Queries(Channels channels) {
    this.channels = channels;
  }

  /**
   * Answers a request.
   *
   * @param what the last part of the path
   * @throws IllegalArgumentException if there is no such request, or a parameter is invalid
   * @throws io.grpc.StatusRuntimeException if the leader refuses it
   */
  Message answer(String what, URI address) {
    Map<String, String> given = parameters(address);
    KvGrpc.KvBlockingStub leader =
        KvGrpc.newBlockingStub(channels.toLeader())
            .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
    // What both ends of a range begin with: two long keys would not fit into a request.
    ByteString common = bytes(given, "common");
    return switch (what) {
      case "get" ->
          shown(
              leader.get(
                  GetRequest.newBuilder()
                      .setKey(bytes(given, "key"))
                      .setAtRevision(number(given, "revision"))
                      .setAtHlc(number(given, "millis") << 16)
                      .build()));
      case "range" ->
          shown(
              leader.range(
                  RangeRequest.newBuilder()
                      .setKey(common.concat(bytes(given, "from")))
                      .setRangeEnd(common.concat(bytes(given, "to")))
                      .setDescending(given.containsKey("descending"))
                      .setLimit(MOST_KEYS)
                      .setAtRevision(number(given, "revision"))
                      .setAtHlc(number(given, "millis") << 16)
                      .build()));
      case "prefixes" ->
          DiagnosticsGrpc.newBlockingStub(channels.toLeader())
              .withDeadlineAfter(COUNT_MILLIS, TimeUnit.MILLISECONDS)
              .prefixes(
                  PrefixesRequest.newBuilder()
                      .setPrefix(bytes(given, "prefix"))
                      .setWindowSeconds(Math.clamp(number(given, "seconds"), 0, Integer.MAX_VALUE))
                      .setRecount(given.containsKey("recount"))
                      .build());
      default -> throw new IllegalArgumentException("there is no request '%s'".formatted(what));
    };
  }

  /** A page of the history of a key, as JSON. It fails as {@link #answer} does. */
  String history(URI address) {
    Map<String, String> given = parameters(address);
    GetRequest.Builder first =
        GetRequest.newBuilder()
            .setKey(bytes(given, "key"))
            .setAtRevision(number(given, "revision"))
            .setAtHlc(number(given, "millis") << 16);
    return new HistoryQuery(channels.toLeader(), first).json();
  }

  private static GetResponse shown(GetResponse got) {
    return got.hasKv() ? got.toBuilder().setKv(shown(got.getKv())).build() : got;
  }

  private static RangeResponse shown(RangeResponse page) {
    return page.toBuilder()
        .clearKvs()
        .addAllKvs(page.getKvsList().stream().map(Queries::shown).toList())
        .build();
  }

  private static KeyValue shown(KeyValue pair) {
    int bytes = pair.getValue().size();
    if (bytes <= MOST_VALUE_BYTES) {
      return pair;
    }
    String note = "(%,d bytes, too long to show; use 'palisade get')".formatted(bytes);
    return pair.toBuilder().setValue(ByteString.copyFromUtf8(note)).build();
  }

  static Map<String, String> parameters(URI address) {
    Map<String, String> given = new TreeMap<>();
    if (address.getRawQuery() != null) {
      for (String each : address.getRawQuery().split("&")) {
        int equals = each.indexOf('=');
        if (equals > 0) {
          given.put(
              each.substring(0, equals),
              URLDecoder.decode(each.substring(equals + 1), StandardCharsets.UTF_8));
        }
      }
    }
    return given;
  }

  private static ByteString bytes(Map<String, String> given, String name) {
    return ByteString.copyFrom(Base64.getUrlDecoder().decode(given.getOrDefault(name, "")));
  }

  private static long number(Map<String, String> given, String name) {
    return Long.parseLong(given.getOrDefault(name, "0"));
  }
}
