package dev.palisade.sim.life;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.util.List;
import java.util.function.Consumer;

/**
 * A piece of work of a well-behaved client. It keeps {@link Oracle#ROOM_FOR_ALL}: each call must
 * succeed unless it has one of the {@link Excuses}, and then the job is given up. Not thread-safe.
 */
final class Job {
  private final Life life;
  private final ClientProcess client;
  private final Consumer<Job> ended;
  private final long beganNanos;
  private boolean isOver;
  private boolean hasFailed;

  /**
   * @param ended runs once, when the job is done or given up
   */
  Job(Life life, ClientProcess client, Consumer<Job> ended) {
    this.life = life;
    this.client = client;
    this.ended = ended;
    beganNanos = life.nowNanos();
  }

  /** Makes a call that must succeed. */
  void call(Operation request, Consumer<Result> then) {
    client.call(
        request,
        ending -> {
          if (ending.kind() != Ending.Kind.ANSWERED) {
            failed(ending);
          } else if (!isOver) {
            then.accept(ending.result());
          }
        });
  }

  /** Makes calls at once that must all succeed. */
  void callAll(List<Operation> requests, Runnable then) {
    int[] open = {requests.size()};
    for (Operation request : requests) {
      call(
          request,
          _ -> {
            if (--open[0] == 0) {
              then.run();
            }
          });
    }
  }

  /** Makes calls one after the other that must all succeed. */
  void callEach(List<Operation> requests, Runnable then) {
    if (requests.isEmpty()) {
      then.run();
    } else {
      call(requests.getFirst(), _ -> callEach(requests.subList(1, requests.size()), then));
    }
  }

  /** Makes a call that the store must refuse with this code, and ends the job. */
  void endWithMistake(Operation request, ErrorCode code) {
    client.call(
        request,
        ending -> {
          if (ending.kind() == Ending.Kind.ANSWERED) {
            throw new Violation(
                code == ErrorCode.FENCED ? Oracle.FENCED_WRITES : Oracle.STATE_MODEL,
                "%s: %s, but it must be refused as %s".formatted(client, ending, code));
          }
          if (ending.isRefusedAs(code)) {
            end();
          } else {
            failed(ending);
          }
        });
  }

  /** Renews a lease for as long as the job lasts. */
  void keep(long lease) {
    client.schedule(
        () -> {
          if (!isOver) {
            call(Requests.renew(List.of(lease)), _ -> keep(lease));
          }
        },
        Requests.LEASE_MILLIS * Life.MILLI / 4);
  }

  /** The answer to a call shows that the job has lost what it held; that needs an excuse too. */
  void lost(Operation request, String what) {
    Error error = Error.newBuilder().setCode(ErrorCode.LEASE_ENDED).setMessage(what).build();
    failed(new Ending(request, Ending.Kind.REFUSED, Result.newBuilder().setError(error).build()));
  }

  /** Continues after a pause. */
  void after(long nanos, Runnable then) {
    client.schedule(
        () -> {
          if (!isOver) {
            then.run();
          }
        },
        nanos);
  }

  void end() {
    if (!isOver) {
      isOver = true;
      ended.accept(this);
    }
  }

  /** Whether it was given up. */
  boolean hasFailed() {
    return hasFailed;
  }

  private void failed(Ending ending) {
    if (isOver) {
      return; // Its client may be closed by now.
    }
    if (!life.excuses().cover(ending, client.principal(), beganNanos)) {
      throw new Violation(
          Oracle.ROOM_FOR_ALL,
          "%s, %d ms into its work: %s"
              .formatted(client, (life.nowNanos() - beganNanos) / Life.MILLI, ending));
    }
    hasFailed = true;
    end();
  }
}
