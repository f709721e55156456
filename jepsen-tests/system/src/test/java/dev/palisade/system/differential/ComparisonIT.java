package dev.palisade.system.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.WatchResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The comparison finds no difference between two servers of etcd, and finds planted ones. */
@Tag("slow")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf(
    value = "dev.palisade.system.differential.RealEtcd#isInstalled",
    disabledReason = "etcd is not installed")
class ComparisonIT {
  @AutoClose private RealEtcd one;
  @AutoClose private RealEtcd another;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    one = new RealEtcd(folder);
    another = new RealEtcd(folder);
  }

  @Test
  void etcdAgreesWithItselfOverGrpcAndMeetsItsCommonErrors() {
    Differences found =
        compare(new GrpcEndpoint(one.address()), new GrpcEndpoint(another.address()), 1_000);

    assertThat(found.shortest(10)).isEmpty();
    assertThat(found.compared().get("Event")).isGreaterThan(100);
    assertThat(found.compared())
        .containsKeys(
            "CompactionResponse",
            "LeaseKeepAliveResponse",
            "INVALID_ARGUMENT: etcdserver: duplicate key given in txn request",
            "INVALID_ARGUMENT: etcdserver: key is not provided",
            "INVALID_ARGUMENT: etcdserver: key not found",
            "NOT_FOUND: etcdserver: requested lease not found",
            "FAILED_PRECONDITION: etcdserver: lease already exists",
            "OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted",
            "OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");
  }

  @Test
  void etcdAgreesWithItselfOverJson() {
    Differences found =
        compare(new JsonEndpoint(one.address()), new JsonEndpoint(another.address()), 500);

    assertThat(found.shortest(10)).isEmpty();
    assertThat(found.compared().keySet())
        .contains("Event", "TxnResponse")
        .anyMatch(kind -> kind.startsWith("HTTP 404, code 5, error \"etcdserver: "));
  }

  @Test
  void aCountThatStopsAtTheLimitIsFound() {
    assertThat(
            planted(
                answer ->
                    answer instanceof Answer.Response(RangeResponse range) && range.getMore()
                        ? new Answer.Response(
                            range.toBuilder().setCount(range.getKvsCount()).build())
                        : answer))
        .contains("seed 1, request ", "RangeRequest {", "more: true");
  }

  @Test
  void anotherErrorTextIsFound() {
    assertThat(
            planted(
                answer ->
                    answer instanceof Answer.Failure(String text)
                        ? new Answer.Failure(text.replace("requested lease", "lease"))
                        : answer))
        .contains("other: NOT_FOUND: etcdserver: lease not found");
  }

  @Test
  void anEventWithoutItsPreviousValueIsFound() {
    assertThat(
            planted(
                answer -> {
                  if (!(answer instanceof Answer.Response(WatchResponse response))) {
                    return answer;
                  }
                  WatchResponse.Builder changed = response.toBuilder();
                  changed.getEventsBuilderList().forEach(Event.Builder::clearPrevKv);
                  return new Answer.Response(changed.build());
                }))
        .contains("WatchCreateRequest {", "prev_kv {");
  }

  /** The first difference from an etcd whose answers are changed in this way. */
  private String planted(UnaryOperator<Answer> change) {
    Endpoint changed = new Changed(new GrpcEndpoint(another.address()), change);
    List<String> found = compare(new GrpcEndpoint(one.address()), changed, 300).shortest(1);
    assertThat(found).isNotEmpty();
    return found.getFirst();
  }

  private static Differences compare(Endpoint etcd, Endpoint other, int requests) {
    try (etcd;
        other) {
      Comparison comparison = new Comparison(etcd, other);
      comparison.run(1, requests);
      return comparison.differences();
    }
  }

  private record Changed(Endpoint real, UnaryOperator<Answer> change) implements Endpoint {
    @Override
    public Answer call(Message request) {
      return change.apply(real.call(request));
    }

    @Override
    public Sender watch(Consumer<Answer> receiver) {
      return real.watch(answer -> receiver.accept(change.apply(answer)));
    }

    @Override
    public boolean isDuplex() {
      return real.isDuplex();
    }

    @Override
    public void close() {
      real.close();
    }
  }
}
