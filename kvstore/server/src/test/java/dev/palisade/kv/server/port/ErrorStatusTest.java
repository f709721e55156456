package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.InvalidReason;
import dev.palisade.proto.kv.UnguardedDetail;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Errors as clients without our library see them. */
class ErrorStatusTest {
  @Test
  void anOverloadedNodeTellsGrpcClientsWhenToTryAgain() {
    StatusRuntimeException refused = ErrorStatus.of(WireErrors.overloaded("too much"));
    assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(Objects.requireNonNull(refused.getTrailers()).get(ErrorStatus.PUSHBACK))
        .isEqualTo("20");
  }

  /** Clients accept 8 KiB of trailers. */
  @Test
  void aLongMessageCostsNoFieldThatProgramsRead() {
    Error.Builder error =
        Error.newBuilder().setMessage("m".repeat(3_000)).setReason(InvalidReason.NO_SUCH_KEY);
    error.getOtherClusterBuilder().setNamed(5);
    error.getUnguardedBuilder().setFence("job");

    Error shortened = ErrorStatus.shortened(error.build());

    assertThat(shortened).isEqualTo(error.setMessage("m".repeat(500) + "…").build());
  }

  @Test
  void eachCodeHasTheStatusThatItsCommentNames() throws IOException {
    String proto = Files.readString(Path.of("../../proto/src/main/proto/palisade/kv/v1/kv.proto"));
    List<MatchResult> codes =
        Pattern.compile("// ([A-Z_]+)\\. .*\\s+(?://.*\\s+)*([A-Z_]+) = ")
            .matcher(proto)
            .results()
            .toList();

    assertThat(codes)
        .as("all but UNSPECIFIED")
        .hasSize(ErrorCode.getDescriptor().getValues().size() - 1);
    for (MatchResult code : codes) {
      Error error = Error.newBuilder().setCode(ErrorCode.valueOf(code.group(2))).build();
      assertThat(ErrorStatus.of(error).getStatus().getCode())
          .as(code.group(2))
          .hasToString(code.group(1));
    }
  }

  @Test
  void anErrorThatQuotesLongKeysStillFitsIntoTheTrailers() {
    Error error =
        Error.newBuilder()
            .setCode(ErrorCode.UNGUARDED)
            .setMessage("key 0x" + "01".repeat(4_096) + " lies below a protected prefix")
            .setUnguarded(UnguardedDetail.newBuilder().setKey(ByteString.copyFrom(new byte[4_096])))
            .build();
    StatusRuntimeException refused = ErrorStatus.of(error);
    assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
    assertThat(refused.getStatus().getDescription()).startsWith("key 0x0101").hasSizeLessThan(600);
    assertThat(Objects.requireNonNull(StatusProto.fromThrowable(refused)).getSerializedSize())
        .isLessThan(2_000);
  }
}
