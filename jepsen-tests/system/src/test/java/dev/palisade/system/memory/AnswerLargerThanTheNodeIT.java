package dev.palisade.system.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.rig.ProcessUse;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.system.ProcessCluster;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.Collections;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A real node of 640 MiB sends answers of 680 MiB and of almost 2 GiB. */
@Tag("slow")
@Timeout(900)
@EnabledOnOs(OS.LINUX)
class AnswerLargerThanTheNodeIT {
  private static final int PAIRS = 1_360;
  private static final int VALUE_BYTES = 512 << 10;
  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("a"))
          .setRangeEnd(ByteString.copyFromUtf8("b"))
          .build();

  @Test
  void everyByteArrivesAndTheNodeStaysWithinItsSize() throws Exception {
    try (ProcessCluster temporary = ProcessCluster.create(1)) {
      LocalCluster cluster = temporary.start().cluster();
      URI node = URI.create("http://" + cluster.file().etcdEndpoints().getFirst());
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(node.getHost(), node.getPort()).usePlaintext().build();
      try {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
        for (int i = 0; i < PAIRS; i++) {
          put(kv, i, value(i));
        }

        readAsJson(node);
        readInATransaction(node, kv);
        readWhileTheLastKeyChanges(node, kv);
      } finally {
        channel.shutdownNow();
      }

      long pid = cluster.file().node(1).process().orElseThrow().pid();
      assertThat(ProcessUse.peakResidentBytes(pid)).isBetween(100L << 20, 640L << 20);
    }
  }

  private static void readWhileTheLastKeyChanges(URI node, KVGrpc.KVBlockingStub kv)
      throws IOException {
    try (StreamedAnswer answer = new StreamedAnswer(node.getPort(), KVGrpc.getRangeMethod(), ALL)) {
      int length = answer.readLength();
      put(kv, PAIRS - 1, ByteString.EMPTY);
      CodedInputStream fields = CodedInputStream.newInstance(answer);
      int pairs = 0;
      for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == RangeResponse.KVS_FIELD_NUMBER) {
          assertThat(KeyValue.parseFrom(fields.readBytes()).getValue()).isEqualTo(value(pairs++));
        } else {
          fields.skipField(tag);
        }
      }
      assertThat(pairs).isEqualTo(PAIRS);
      assertThat(fields.getTotalBytesRead()).isEqualTo(length);
    }
  }

  private static void readInATransaction(URI node, KVGrpc.KVBlockingStub kv) throws IOException {
    try (StreamedAnswer answer =
        new StreamedAnswer(node.getPort(), KVGrpc.getTxnMethod(), reading(3))) {
      int length = answer.readLength();
      assertThat(answer.transferTo(OutputStream.nullOutputStream()))
          .isEqualTo(length)
          .isGreaterThan(3L * PAIRS * VALUE_BYTES);
    }
    assertThatThrownBy(() -> kv.txn(reading(4)))
        .hasMessageContaining("palisade:")
        .hasMessageContaining("2,147,483,");
  }

  private static void readAsJson(URI node) throws IOException, InterruptedException {
    HttpRequest range =
        HttpRequest.newBuilder(node.resolve("/v3/kv/range"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\",\"range_end\":\"Yg==\"}"))
            .build();
    try (HttpClient client = HttpClient.newHttpClient();
        JsonReader json =
            new JsonReader(
                new InputStreamReader(
                    client.send(range, HttpResponse.BodyHandlers.ofInputStream()).body(), UTF_8))) {
      json.beginObject();
      assertThat(json.nextName()).isEqualTo("header");
      json.skipValue();
      assertThat(json.nextName()).isEqualTo("kvs");
      json.beginArray();
      for (int i = 0; i < PAIRS; i++) {
        String value = JsonParser.parseReader(json).getAsJsonObject().get("value").getAsString();
        assertThat(ByteString.copyFrom(Base64.getDecoder().decode(value))).isEqualTo(value(i));
      }
      json.endArray();
      assertThat(json.nextName()).isEqualTo("count");
      assertThat(json.nextInt()).isEqualTo(PAIRS);
      json.endObject();
    }
  }

  private static TxnRequest reading(int times) {
    return TxnRequest.newBuilder()
        .addAllSuccess(
            Collections.nCopies(times, RequestOp.newBuilder().setRequestRange(ALL).build()))
        .build();
  }

  private static void put(KVGrpc.KVBlockingStub kv, int number, ByteString value) {
    var unused =
        kv.put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a%05d".formatted(number)))
                .setValue(value)
                .build());
  }

  private static ByteString value(int number) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(number).nextBytes(value);
    return ByteString.copyFrom(value);
  }
}
