package dev.palisade.sim.lasting;

import dev.palisade.kv.access.Proof;
import dev.palisade.sim.etcd.Rpc;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Makes calls of etcd's API at nodes that can serve, and repeats those that fail. Not thread-safe.
 */
final class EtcdCalls {
  static final long RETRY_NANOS = 100 * Conditions.MILLI;

  private final World world;
  private final Tenure tenure;
  private final Deadlines deadlines;
  private final Rng rng;
  private final Map<String, Long> served;
  private final TreeMap<Long, Rpc<?, ?>> open = new TreeMap<>();
  private long opened;

  EtcdCalls(World world, Tenure tenure, Deadlines deadlines, Rng rng, Map<String, Long> served) {
    this.world = world;
    this.tenure = tenure;
    this.deadlines = deadlines;
    this.rng = rng;
    this.served = served;
  }

  /**
   * Requires an answer within the bound, which is also the timeout.
   *
   * @param takes gets each failure, and returns true if that is an answer too
   */
  <Q, R> void within(
      Oracle oracle,
      long boundNanos,
      MethodDescriptor<Q, R> method,
      Q request,
      Consumer<R> answered,
      Predicate<Status> takes) {
    Deadlines.Due due =
        deadlines.expect(
            oracle, "call " + (opened + 1) + ", " + method.getBareMethodName(), boundNanos);
    repeat(
        boundNanos,
        method,
        request,
        answer -> {
          due.met();
          answered.accept(answer);
        },
        status -> {
          boolean isAnswer = takes.test(status);
          if (isAnswer) {
            due.met();
          }
          return isAnswer;
        });
  }

  /** The same without a bound, but with a timeout for each attempt. */
  <Q, R> void repeat(
      long timeoutNanos,
      MethodDescriptor<Q, R> method,
      Q request,
      Consumer<R> answered,
      Predicate<Status> takes) {
    List<R> answers = new ArrayList<>(1);
    Rpc<Q, R> call =
        open(
            timeoutNanos,
            method,
            answers::add,
            status -> {
              if (status.isOk()) {
                answered.accept(answers.getFirst());
              } else if (!takes.test(status)) {
                world
                    .scheduler()
                    .after(
                        RETRY_NANOS, () -> repeat(timeoutNanos, method, request, answered, takes));
              }
            });
    call.send(request);
    call.halfClose();
  }

  /** Opens a call; a timeout of 0 means none. */
  <Q, R> Rpc<Q, R> open(
      long timeoutNanos,
      MethodDescriptor<Q, R> method,
      Consumer<R> answered,
      Consumer<Status> ended) {
    long number = ++opened;
    SimNode node = rng.pick(tenure.servers());
    String name = "call " + number + ", " + method.getBareMethodName() + " at " + node.id();
    world.trace().note(name);
    Rpc<Q, R> call =
        new Rpc<>(
            world,
            node,
            method,
            new Rpc.Headers(Proof.NOTHING, rng.chance(0.3), List.of(), timeoutNanos),
            answer -> {
              world.trace().note(8, number, () -> name + ", is answered");
              count("etcd " + method.getBareMethodName());
              answered.accept(answer);
            },
            status -> {
              open.remove(number);
              if (!status.isOk()) {
                failed(name + ", fails: " + status.getCode() + " " + status.getDescription());
              }
              ended.accept(status);
            });
    open.put(number, call);
    return call;
  }

  private void failed(String how) {
    world.trace().remark(() -> how);
    if (tenure.isSettled() && tenure.stillLeads() && how.contains("database space exceeded")) {
      throw new Violation(Oracle.WRITE_FITS, how);
    }
  }

  void count(String kind) {
    served.merge(kind, 1L, Long::sum);
  }

  /** Cancels all calls, because their nodes may not reach the next leader. */
  void reconnect() {
    List.copyOf(open.values()).forEach(call -> call.cancel(Status.CANCELLED));
  }
}
