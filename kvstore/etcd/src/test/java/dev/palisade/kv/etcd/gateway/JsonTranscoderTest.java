package dev.palisade.kv.etcd.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.WatchGrpc;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import java.io.IOException;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The transcoder against protobuf's own printer. */
class JsonTranscoderTest {
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
  private static final String TEXT = "a\"\\\n\0<&='é\u2028😀";

  static Stream<Descriptor> answers() {
    return Stream.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            AuthGrpc.getServiceDescriptor(),
            LockGrpc.getServiceDescriptor(),
            ElectionGrpc.getServiceDescriptor())
        .map(service -> (ProtoServiceDescriptorSupplier) service.getSchemaDescriptor())
        .flatMap(schema -> schema.getServiceDescriptor().getMethods().stream())
        .map(method -> method.getOutputType());
  }

  @ParameterizedTest
  @MethodSource("answers")
  @Tag("long")
  void everyAnswerIsWrittenAsProtobufWritesItWhereverItIsCut(Descriptor type) throws IOException {
    for (int seed = 0; seed < 50; seed++) {
      Random random = new Random(seed);
      Message answer = message(type, random, 0);
      for (int pieceBytes : new int[] {1, 2 + random.nextInt(9), 1 << 20}) {
        assertThat(transcode(type, answer.toByteString(), pieceBytes))
            .as("%s of seed %d, in pieces of %d bytes", type.getName(), seed, pieceBytes)
            .isEqualTo("<" + PRINTER.print(answer) + ">");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "20011200, kvs follows count",
    "0a000a00, header follows header",
    "120500, exceeds it",
    "2080, ends within a field",
    "7801, no field has the tag 120"
  })
  void bytesThatWouldGiveWrongJsonFail(String hex, String why) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> transcode(RangeResponse.getDescriptor(), ByteString.fromHex(hex), 1))
        .withMessageContaining(why);
  }

  private static String transcode(Descriptor type, ByteString bytes, int pieceBytes) {
    JsonTranscoder transcoder = new JsonTranscoder(type, bytes.size(), "<", ">");
    StringBuilder json = new StringBuilder(transcoder.next(ByteString.EMPTY).toString(UTF_8));
    for (int at = 0; at < bytes.size(); at += pieceBytes) {
      json.append(
          transcoder
              .next(bytes.substring(at, Math.min(bytes.size(), at + pieceBytes)))
              .toString(UTF_8));
    }
    assertThat(transcoder.isComplete()).isTrue();
    return json.toString();
  }

  private static Message message(Descriptor type, Random random, int depth) {
    Message.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      int count = depth > 6 ? 0 : random.nextInt(3);
      for (int i = 0; i < count; i++) {
        if (field.isRepeated()) {
          message.addRepeatedField(field, value(field, random, depth));
        } else {
          message.setField(field, value(field, random, depth));
        }
      }
    }
    return message.build();
  }

  private static Object value(FieldDescriptor field, Random random, int depth) {
    return switch (field.getJavaType()) {
      case INT -> random.nextInt() >> random.nextInt(32);
      case LONG -> random.nextLong() >> random.nextInt(64);
      case FLOAT -> random.nextFloat();
      case DOUBLE -> random.nextDouble();
      case BOOLEAN -> random.nextBoolean();
      case STRING -> TEXT.repeat(random.nextInt(3));
      case BYTE_STRING -> {
        byte[] bytes = new byte[random.nextInt(200) == 0 ? 50_000 : random.nextInt(8)];
        random.nextBytes(bytes);
        yield ByteString.copyFrom(bytes);
      }
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(5) - 1);
      case MESSAGE -> message(field.getMessageType(), random, depth + 1);
    };
  }
}
