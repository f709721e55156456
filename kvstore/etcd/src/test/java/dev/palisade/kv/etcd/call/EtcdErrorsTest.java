package dev.palisade.kv.etcd.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.UnguardedDetail;
import org.junit.jupiter.api.Test;

class EtcdErrorsTest {
  @Test
  void noLeaderIsOnlyForWhatWasNotProposed() {
    assertThat(EtcdErrors.of(WireErrors.noQuorum("", Error.Outcome.REFUSED)))
        .hasMessage("UNAVAILABLE: etcdserver: no leader");
    assertThat(EtcdErrors.of(WireErrors.noQuorum("", Error.Outcome.UNKNOWN)))
        .hasMessage("UNAVAILABLE: etcdserver: request timed out");
  }

  @Test
  void withoutRoomOnlyAReadGetsTheCodeThatClientsRepeat() {
    assertThat(EtcdErrors.ofRead(WireErrors.answersWait())).hasMessageStartingWith("UNAVAILABLE");
    assertThat(EtcdErrors.of(WireErrors.answersWait()))
        .hasMessage("RESOURCE_EXHAUSTED: etcdserver: too many requests");
    assertThat(EtcdErrors.of(WireErrors.diskFull("", 1)))
        .hasMessage("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
  }

  @Test
  void aRefusalBelowALockSaysWhatToCompareEvenForALongKey() {
    UnguardedDetail.Builder detail =
        UnguardedDetail.newBuilder()
            .setKey(ByteString.copyFromUtf8("jobs/" + "k".repeat(4_000)))
            .setPrefix(ByteString.copyFromUtf8("jobs/"))
            .setLockKey(ByteString.copyFromUtf8("locks/jobs"));

    assertThat(
            EtcdErrors.of(
                Error.newBuilder().setCode(ErrorCode.UNGUARDED).setUnguarded(detail).build()))
        .hasMessageStartingWith("FAILED_PRECONDITION: palisade: unguarded: key 'jobs/kkk")
        .hasMessageContaining("does not prove the lock 'locks/jobs'")
        .hasMessageContainingAll("create(\"KEY\") = \"REVISION\"", "your own lock returned")
        .hasMessageEndingWith("or stop this work");
  }
}
