package dev.palisade.kv.etcd.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.palisade.fuzz.Decoder;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * Reads a line with the name of a method, and then its request in JSON. A refusal is short and
 * blames the request. A request that is accepted is the same after protobuf has printed it.
 */
public final class JsonDecoder implements Decoder {
  @Override
  public boolean accepts(byte[] input) throws IOException {
    String[] lines = new String(input, UTF_8).split("\n", 2);
    Message type = requestOf(lines[0]);
    Message request;
    try {
      request = JsonRequests.parse(lines[lines.length - 1], type);
    } catch (StatusRuntimeException refused) {
      Decoder.check(
          refused.getStatus().getCode() == Status.Code.INVALID_ARGUMENT
              && String.valueOf(refused.getMessage()).length() < 400,
          "a refusal is short, and blames the request: " + refused);
      return false;
    }
    String printed = JsonFormat.printer().preservingProtoFieldNames().print(request);
    Decoder.check(JsonRequests.parse(printed, type).equals(request), "it reads again: " + printed);
    type.getParserForType().parseFrom(request.toByteString());
    return true;
  }

  /** An unknown name stands for the first method. */
  private static Message requestOf(String name) {
    var methods =
        HttpDecoder.SERVICES.stream().flatMap(each -> each.getMethods().stream()).toList();
    var method =
        methods.stream()
            .filter(each -> name.equals(each.getBareMethodName()))
            .findFirst()
            .orElse(methods.getFirst());
    return (Message)
        Objects.requireNonNull(
            ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype());
  }

  @Override
  public List<byte[]> examples() {
    return List.of(
            """
            Txn
            {"compare":[{"key":"YQ==","target":"MOD","modRevision":"0"}],"retry":[null,{}],
             "success":[{"request_txn":{"failure":[{"request_put":{"prev_kv":true}}]}}]}""",
            "Range\n{\"key\":\"YQ\",\"limit\":10.0,\"sort_order\":2,\"keysOnly\":\"true\"}",
            "Watch\n{\"create_request\":{\"key\":\"YQ==\",\"filters\":[\"NOPUT\",1]}}",
            "MemberUpdate\n{\"ID\":18446744073709551615,\"peerURLs\":[\"\\u00e9\"]}",
            "RoleGrantPermission\n{\"name\":\"r\",\"perm\":{\"permType\":\"READWRITE\"}}")
        .stream()
        .map(text -> text.getBytes(UTF_8))
        .toList();
  }
}
