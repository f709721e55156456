package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.SetQuotaResponse;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A call that may have taken some of its steps is not called refused. */
final class CallsInStepsTest {
  private final FakeStore store = new FakeStore();
  private final FakeNode node = FakeNode.leading(store);
  private final PalisadeClient client =
      PalisadeClient.builder().endpoints(node.endpoint()).timeout(Duration.ofSeconds(30)).build();

  @AfterEach
  void end() {
    client.close();
    node.close();
  }

  @Test
  void aQuotaIsRefusedOnlyBeforeItsFirstStep() {
    denyAfter(
        Operation.RequestCase.SET_QUOTA,
        operation ->
            Result.newBuilder()
                .setId(operation.getId())
                .setSetQuota(SetQuotaResponse.newBuilder().setCounted(false))
                .build());

    assertThatThrownBy(() -> client.quotas().set(Bytes.of("a/"), 1))
        .isInstanceOf(UnknownOutcomeException.class)
        .hasCauseInstanceOf(AccessDeniedException.class);
    assertThatThrownBy(() -> client.quotas().set(Bytes.of("a/"), 1))
        .isInstanceOf(AccessDeniedException.class);
  }

  @Test
  void aCompactionIsRefusedOnlyIfNoAttemptMayHaveTakenAStep() {
    Error.Builder steppedDown =
        Error.newBuilder().setCode(ErrorCode.NO_QUORUM).setOutcome(Error.Outcome.UNKNOWN);
    denyAfter(Operation.RequestCase.COMPACT, operation -> Scripts.error(operation, steppedDown));

    assertThatThrownBy(() -> client.compact(5))
        .isInstanceOf(UnknownOutcomeException.class)
        .hasCauseInstanceOf(AccessDeniedException.class);
    assertThatThrownBy(() -> client.compact(5)).isInstanceOf(AccessDeniedException.class);
  }

  /**
   * The node answers the first operation of this kind as the script says, and denies the others.
   */
  private void denyAfter(Operation.RequestCase kind, FakeNode.Script first) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    Error.Builder denial =
        Error.newBuilder().setCode(ErrorCode.NOT_ALLOWED).setOutcome(Error.Outcome.REFUSED);
    node.follow(
        operation -> {
          if (operation.getRequestCase() != kind) {
            return store.apply(operation);
          }
          return isFirst.getAndSet(false)
              ? first.answer(operation)
              : Scripts.error(operation, denial);
        });
  }
}
