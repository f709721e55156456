package dev.palisade.sim.life;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.engine.ClientEngine;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.client.internal.engine.Timers;
import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.SimStreams;
import dev.palisade.sim.world.SimNode;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A process with the production engine of the client. It closes, or vanishes. Not thread-safe. */
final class ClientProcess implements Timers {
  /** The default of the Java client. */
  private static final long TIMEOUT_NANOS = 10 * Life.SECOND;

  /** A third of the default, so that runs are shorter. */
  private static final long SESSION_MILLIS = 20_000;

  private final Life life;
  private final String name;
  private final String principal;
  private final long clusterId;
  private final SimStreams streams;
  private final ClientEngine engine;
  private boolean isGone;

  ClientProcess(Life life, String principal, Acknowledging habit) {
    this.life = life;
    this.principal = principal;
    name = life.newName(principal + "/");
    clusterId = life.world().clusterId();
    streams =
        new SimStreams(
            life.world(), life.rng(), new OutcomeCounts(), new Proof.Certificate(principal));
    List<String> endpoints = life.world().nodes().stream().map(SimNode::endpoint).toList();
    engine =
        new ClientEngine(
            new EngineSettings(endpoints, 500, 250, SESSION_MILLIS),
            this,
            life.rng()::next,
            new ProcessStreams(streams, habit, () -> isGone));
  }

  String principal() {
    return principal;
  }

  /** Whether it has outlived the cluster in which it started. */
  boolean hasSeenRestore() {
    return clusterId != life.world().clusterId();
  }

  /** Makes a call; unless the process goes first, its end is passed on in an event of its own. */
  void call(Operation request, Consumer<Ending> then) {
    if (!isGone) {
      life.reference().called(request, principal);
      engine.add(new OneCall(request, then));
      schedule(engine::flush, 0);
    }
  }

  /** Closes the client, and with it its session. */
  void close() {
    engine.close(this::vanish);
  }

  /** The process is killed: its connections end, and it says nothing more. */
  void vanish() {
    isGone = true;
    streams.closeAll();
  }

  @Override
  public long nanoTime() {
    return life.nowNanos();
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    life.after(
        delayNanos,
        () -> {
          if (!isGone) {
            task.run();
          }
        });
  }

  @Override
  public String toString() {
    return name;
  }

  private static Call.Kind kindOf(Operation request) {
    return switch (request.getRequestCase()) {
      case RENEW_LEASES, OPEN_SESSION, AWAIT, RANGE, LIST_ACCESS -> Call.Kind.REPEATABLE;
      default -> Call.Kind.MUTATION;
    };
  }

  private final class OneCall extends Call {
    private static final int ENVELOPE_BYTES = 100;

    private final Operation request;
    private final Consumer<Ending> then;

    OneCall(Operation request, Consumer<Ending> then) {
      super(
          kindOf(request),
          life.nowNanos() + TIMEOUT_NANOS,
          request.getSerializedSize() + ENVELOPE_BYTES,
          request.getAwait().getAtMostMillis() * Life.MILLI);
      this.request = request;
      this.then = then;
    }

    @Override
    protected void fill(Operation.Builder operation) {
      operation.mergeFrom(request);
    }

    @Override
    protected void answered(Result result) {
      end(new Ending(request, Ending.Kind.ANSWERED, result));
    }

    @Override
    protected void refused(Error error) {
      fail(Ending.Kind.REFUSED, "", error);
    }

    @Override
    protected void timedOut(String why, @Nullable Error last) {
      fail(Ending.Kind.REFUSED, "timed out: " + why, last);
    }

    @Override
    protected void unknown(String why, @Nullable Error last) {
      fail(Ending.Kind.UNKNOWN, why, last);
    }

    @Override
    protected void closed() {
      fail(Ending.Kind.REFUSED, "the client was closed", null);
    }

    private void fail(Ending.Kind kind, String why, @Nullable Error last) {
      if (kind == Ending.Kind.REFUSED) {
        life.reference().refused(request);
      }
      Error error = last != null ? last : Error.newBuilder().setMessage(why).build();
      end(new Ending(request, kind, Result.newBuilder().setError(error).build()));
    }

    private void end(Ending ending) {
      life.tally().count(ending);
      life.world().trace().note(4, ending.kind().ordinal(), () -> name + ": " + ending);
      schedule(() -> then.accept(ending), 0);
    }
  }
}
