package dev.palisade.sim.etcd;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.Trace;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The library of one user: it stays with a node until a call fails there, and gives up at a
 * deadline. Not thread-safe.
 */
final class EtcdClient {
  private final Workload workload;
  private final Rng rng;
  private final String user;
  private final boolean needsLeader;
  private SimNode node;

  EtcdClient(Workload workload, String user) {
    this.workload = workload;
    this.user = user;
    rng = workload.rng();
    needsLeader = rng.chance(0.3);
    node = rng.pick(workload.world().nodes());
  }

  String user() {
    return user;
  }

  Workload workload() {
    return workload;
  }

  /** The setting of the node that gets its next call. */
  int maxTxnOps() {
    return node.maxTxnOps();
  }

  /** Sends the next calls to any node. */
  void move() {
    node = rng.pick(workload.world().nodes());
  }

  /** For the header of a call that needs no token: mostly none. */
  List<Guard> anyTokens() {
    return workload.includes("headers") && rng.chance(0.3)
        ? List.of(workload.tokenOf(rng.pick(Workload.FENCES)))
        : List.of();
  }

  /** Makes a call with a random deadline. */
  <Q, R> void call(
      MethodDescriptor<Q, R> method,
      Q request,
      List<Guard> tokens,
      Consumer<R> answered,
      Consumer<Status> failed) {
    long timeoutNanos = Workload.MILLI * rng.pick(List.of(5, 300, 1_000, 1_000, 3_000));
    call(method, request, tokens, timeoutNanos, answered, failed);
  }

  /**
   * Makes a call, and requires that it fails if one of its tokens has ended before.
   *
   * @param tokens for its header
   * @param timeoutNanos 0 for no deadline
   */
  <Q, R> void call(
      MethodDescriptor<Q, R> method,
      Q request,
      List<Guard> tokens,
      long timeoutNanos,
      Consumer<R> answered,
      Consumer<Status> failed) {
    boolean isStale = !tokens.stream().allMatch(workload.history().ownership()::isLive);
    List<R> answers = new ArrayList<>(1);
    Consumer<Status> ended =
        status -> {
          if (!status.isOk()) {
            failed.accept(status);
          } else if (isStale) {
            throw new Violation(
                Oracle.OWNERSHIP,
                "%s of %s succeeds with the stale header %s"
                    .formatted(method.getBareMethodName(), user, tokens));
          } else {
            answered.accept(answers.getFirst());
          }
        };
    workload
        .world()
        .trace()
        .remark(
            () ->
                user
                    + " → "
                    + node.id()
                    + " "
                    + method.getBareMethodName()
                    + " "
                    + show(request)
                    + tokens);
    Rpc<Q, R> call = open(method, tokens, timeoutNanos, answers::add, ended);
    call.send(request);
    call.halfClose();
  }

  /** Opens a stream without a deadline. */
  <Q, R> Rpc<Q, R> stream(MethodDescriptor<Q, R> method, Consumer<R> answered, Runnable ended) {
    return open(method, List.of(), 0, answered, _ -> ended.run());
  }

  private <Q, R> Rpc<Q, R> open(
      MethodDescriptor<Q, R> method,
      List<Guard> tokens,
      long timeoutNanos,
      Consumer<R> answered,
      Consumer<Status> ended) {
    List<String> fences = tokens.stream().map(each -> each.fence() + "=" + each.token()).toList();
    Rpc.Headers headers =
        new Rpc.Headers(new Proof.Certificate(user), needsLeader, fences, timeoutNanos);
    String name = user + " ← " + node.id() + " " + method.getBareMethodName() + " ";
    Trace trace = workload.world().trace();
    return new Rpc<>(
        workload.world(),
        node,
        method,
        headers,
        answer -> {
          trace.note(8, name.hashCode(), () -> name + show(answer));
          workload.count("etcd " + method.getBareMethodName());
          answered.accept(answer);
        },
        status -> {
          if (!status.isOk()) {
            trace.note(
                9,
                status.getCode().value(),
                () -> name + status.getCode() + " " + status.getDescription());
          }
          if (!status.isOk() && !isRefusal(status)) {
            workload.countUnknown();
            move();
          }
          ended.accept(status);
        });
  }

  /** Whether a call that failed like this has certainly changed nothing. */
  static boolean isRefusal(Status status) {
    return switch (status.getCode()) {
      case FAILED_PRECONDITION,
          INVALID_ARGUMENT,
          NOT_FOUND,
          OUT_OF_RANGE,
          PERMISSION_DENIED,
          RESOURCE_EXHAUSTED ->
          true;
      default -> false;
    };
  }

  private static String show(Object message) {
    return message.toString().replaceAll("\\s+", " ");
  }
}
