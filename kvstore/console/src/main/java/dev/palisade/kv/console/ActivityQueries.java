package dev.palisade.kv.console;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import dev.palisade.kv.activity.ClusterLoad;
import dev.palisade.kv.activity.ClusterLocks;
import dev.palisade.kv.activity.NodeAnswers;
import dev.palisade.proto.kv.ClientsRequest;
import dev.palisade.proto.kv.DiagnosticsGrpc;
import dev.palisade.proto.kv.HoldersRequest;
import dev.palisade.proto.kv.HoldersResponse;
import dev.palisade.proto.kv.LoadRequest;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Asks all members what their clients do. Browsers with the same login take turns. Thread-safe. */
final class ActivityQueries {
  private static final long ANSWER_MILLIS = 4_000;

  private final String self;
  private final Channels channels;

  ActivityQueries(String self, Channels channels) {
    this.self = self;
    this.channels = channels;
  }

  synchronized ClusterLoad load() {
    return ClusterLoad.of(
        NodeAnswers.ask(
            members(), node -> later(at(node).load(LoadRequest.getDefaultInstance())), Wire::why));
  }

  /**
   * @param leases further ones whose clients the page shows, separated by commas
   */
  synchronized ClusterLocks locks(String leases) {
    List<String> members = members();
    HoldersResponse holders =
        NodeAnswers.ofAny(
            members, node -> later(at(node).holders(HoldersRequest.getDefaultInstance())));
    ClientsRequest request =
        ClientsRequest.newBuilder()
            .addAllLeases(ClusterLocks.leasesOf(holders))
            .addAllLeases(
                Stream.of(leases.split(","))
                    .filter(id -> !id.isEmpty())
                    .map(Long::valueOf)
                    .toList())
            .build();
    return ClusterLocks.of(
        holders, NodeAnswers.ask(members, node -> later(at(node).clients(request)), Wire::why));
  }

  /** The leader first, since its state is the newest. */
  private List<String> members() {
    StatusResponse status =
        NodeGrpc.newBlockingStub(channels.to(self))
            .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
            .status(StatusRequest.getDefaultInstance());
    List<String> members = new ArrayList<>(List.of(self));
    for (Member member : status.getMembersList()) {
      if (member.getNode() != status.getNode() && !member.getClientEndpoint().isEmpty()) {
        members.add(
            member.getNode() == status.getLeader() ? 0 : members.size(),
            member.getClientEndpoint());
      }
    }
    return members;
  }

  private DiagnosticsGrpc.DiagnosticsFutureStub at(String endpoint) {
    return DiagnosticsGrpc.newFutureStub(channels.to(endpoint))
        .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static <T> CompletableFuture<T> later(ListenableFuture<T> call) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    call.addListener(
        () -> {
          switch (call.state()) {
            case SUCCESS -> answer.complete(call.resultNow());
            case FAILED -> answer.completeExceptionally(call.exceptionNow());
            case CANCELLED, RUNNING ->
                answer.completeExceptionally(Status.CANCELLED.asRuntimeException());
          }
        },
        MoreExecutors.directExecutor());
    return answer;
  }
}
