package dev.palisade.kv.server.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.palisade.kv.server.ServerCluster;
import dev.palisade.proto.kv.CheckRequest;
import dev.palisade.proto.kv.DeclareExternalRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.ListFencesRequest;
import dev.palisade.proto.kv.ListFencesResponse;
import dev.palisade.proto.kv.ProtectRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.ReleaseRequest;
import dev.palisade.proto.kv.UnprotectRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls for fences and protected prefixes, on one cluster; each test uses its own fences. */
class FenceCallsTest {
  @TempDir static Path directory;
  private static ServerCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = ServerCluster.ofOne(directory, Map.of());
  }

  @AfterAll
  static void stop() {
    cluster.close();
    assertThat(cluster.halts).isEmpty();
  }

  @Test
  void aReleasedTokenIsDeadAndAHeldFenceIsNotTaken() {
    long token = grant("released", "a", false);
    Error held =
        refusal(
            () ->
                cluster
                    .fences(cluster.leader())
                    .grant(
                        GrantRequest.newBuilder()
                            .setFence("released")
                            .setHolder("b")
                            .setOnlyIfFree(true)
                            .build()));
    assertThat(held.getFenced().getReason()).isEqualTo(FencedDetail.Reason.HELD);
    assertThat(held.getFenced().getState().getHolder()).isEqualTo("a");
    assertThat(isLive("released", token)).isTrue();
    Guard guard = Guard.newBuilder().setFence("released").setToken(token).build();
    ReleaseRequest release = ReleaseRequest.newBuilder().setGuard(guard).build();
    cluster.atLeader(leader -> cluster.fences(leader).release(release));
    assertThat(isLive("released", token)).isFalse();
    assertThat(grant("released", "b", true)).isGreaterThan(token);
  }

  @Test
  void anExternalFenceTakesTheHighestTokenSeenAsItsMark() {
    DeclareExternalRequest declare =
        DeclareExternalRequest.newBuilder().setFence("external").setMark(10).build();
    cluster.atLeader(leader -> cluster.fences(leader).declareExternal(declare));
    guardedPut("external", 12);
    Error error =
        refusal(
            () ->
                cluster
                    .kv(cluster.leader())
                    .put(
                        put("external", "v")
                            .addGuards(Guard.newBuilder().setFence("external").setToken(11))
                            .build()));
    assertThat(error.getFenced().getReason()).isEqualTo(FencedDetail.Reason.STALE);
    assertThat(error.getFenced().getState().getCurrentToken()).isEqualTo(12);
  }

  @Test
  void aProtectionEndsOnlyForAHolder() {
    long token = grant("guarded", "a", false);
    ByteString prefix = copyFromUtf8("guarded/");
    ProtectRequest protect =
        ProtectRequest.newBuilder().setPrefix(prefix).setFence("guarded").build();
    cluster.atLeader(leader -> cluster.fences(leader).protect(protect));
    ListFencesResponse list =
        cluster.atLeader(
            leader -> cluster.fences(leader).list(ListFencesRequest.getDefaultInstance()));
    assertThat(list.getProtectionsList()).anyMatch(each -> each.getPrefix().equals(prefix));
    UnprotectRequest unguarded = UnprotectRequest.newBuilder().setPrefix(prefix).build();
    assertThat(refusal(() -> cluster.fences(cluster.leader()).unprotect(unguarded)).getCode())
        .isEqualTo(ErrorCode.UNGUARDED);
    UnprotectRequest guarded =
        unguarded.toBuilder()
            .addGuards(Guard.newBuilder().setFence("guarded").setToken(token))
            .build();
    cluster.atLeader(leader -> cluster.fences(leader).unprotect(guarded));
    cluster.atLeader(leader -> cluster.kv(leader).put(put("guarded/1", "free").build()));
  }

  @Test
  void fencesAndPrefixesAreListedInPages() {
    for (String name : List.of("paged-1", "paged-2", "paged-3")) {
      grant(name, "a", false);
      cluster.atLeader(
          leader ->
              cluster
                  .fences(leader)
                  .protect(
                      ProtectRequest.newBuilder()
                          .setPrefix(copyFromUtf8(name + "/"))
                          .setFence(name)
                          .build()));
    }
    List<String> seen = new ArrayList<>();
    ListFencesRequest.Builder next =
        ListFencesRequest.newBuilder().setAfterFence("paged-").setLimit(2);
    boolean more = true;
    while (more) {
      ListFencesRequest request = next.build();
      ListFencesResponse page = cluster.atLeader(leader -> cluster.fences(leader).list(request));
      page.getFencesList().forEach(fence -> seen.add(fence.getFence()));
      page.getProtectionsList().forEach(each -> seen.add(each.getPrefix().toStringUtf8()));
      assertThat(page.getFencesCount() + page.getProtectionsCount()).isLessThanOrEqualTo(2);
      page.getFencesList().forEach(fence -> next.setAfterFence(fence.getFence()));
      page.getProtectionsList().forEach(each -> next.setAfterPrefix(each.getPrefix()));
      more = page.getMore();
    }

    assertThat(seen)
        .containsSubsequence("paged-1", "paged-2", "paged-3", "paged-1/", "paged-2/", "paged-3/")
        .doesNotHaveDuplicates();
  }

  private static PutRequest.Builder put(String key, String value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value));
  }

  private static void guardedPut(String fence, long token) {
    PutRequest request =
        put(fence, "v").addGuards(Guard.newBuilder().setFence(fence).setToken(token)).build();
    cluster.atLeader(leader -> cluster.kv(leader).put(request));
  }

  private static long grant(String fence, String holder, boolean onlyIfFree) {
    GrantRequest request =
        GrantRequest.newBuilder()
            .setFence(fence)
            .setHolder(holder)
            .setOnlyIfFree(onlyIfFree)
            .build();
    return cluster.atLeader(leader -> cluster.fences(leader).grant(request)).getToken();
  }

  private static boolean isLive(String fence, long token) {
    CheckRequest request = CheckRequest.newBuilder().setFence(fence).setToken(token).build();
    return cluster.atLeader(leader -> cluster.fences(leader).check(request)).getLive();
  }

  private static Error refusal(ThrowableAssert.ThrowingCallable call) {
    return ServerCluster.errorOf(catchThrowable(call));
  }
}
