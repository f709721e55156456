package dev.palisade.kv.server.service;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.edge.read.RangeReader.LongRead;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.prefixes.Amount;
import dev.palisade.kv.state.prefixes.Growth;
import dev.palisade.kv.state.prefixes.PrefixTree;
import dev.palisade.kv.state.prefixes.Sizes;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Error.Outcome;
import dev.palisade.proto.kv.GrowingPrefix;
import dev.palisade.proto.kv.PrefixAmount;
import dev.palisade.proto.kv.PrefixRow;
import dev.palisade.proto.kv.PrefixesRequest;
import dev.palisade.proto.kv.PrefixesResponse;
import dev.palisade.raft.replica.Replica;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the tree of prefixes. The applier only opens a view. The thread for inspections reads it,
 * one call at a time. Thread-safe.
 */
public final class PrefixesCall {
  private static final long DEFAULT_WINDOW_SECONDS = 10;
  private static final long MOST_WINDOW_SECONDS = 3_600;

  private final int node;
  private final Replica<?> replica;
  private final Supplier<StateView> views;
  private final ClientLoop clients;
  private final Semaphore places = new Semaphore(PrefixTree.MOST_PREFIXES);
  private final PrefixTree tree =
      new PrefixTree(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
  private final LongReads longReads;

  /**
   * @param views is called by the applying thread
   */
  public PrefixesCall(
      int node,
      Replica<?> replica,
      Supplier<StateView> views,
      LongReads longReads,
      ClientLoop clients) {
    this.longReads = longReads;
    this.node = node;
    this.replica = replica;
    this.views = views;
    this.clients = clients;
  }

  void serve(PrefixesRequest request, StreamObserver<PrefixesResponse> observer) {
    LoopObserver<PrefixesResponse> caller = new LoopObserver<>(observer, clients);
    String problem = problemOf(request);
    if (problem != null) {
      caller.refuse(WireErrors.invalid(problem));
      return;
    }
    if (!places.tryAcquire()) {
      caller.refuse(
          WireErrors.overloaded(
              "%d calls already wait for a count of prefixes; try again"
                  .formatted(PrefixTree.MOST_PREFIXES)));
      return;
    }
    Consumer<Error> refuse =
        why -> {
          places.release();
          caller.refuse(why);
        };
    replica.readForObserver(
        new ObserverRead(
            System.nanoTime() + ObserverRead.PATIENCE_NANOS,
            () -> count(request, caller, refuse),
            () ->
                refuse.accept(
                    WireErrors.deadline("the state was busy for too long", Outcome.REFUSED))));
  }

  private void count(
      PrefixesRequest request, LoopObserver<PrefixesResponse> caller, Consumer<Error> refuse) {
    StateView view = views.get();
    long wallMillis = System.currentTimeMillis();
    Consumer<StateView> count =
        state -> {
          if (!caller.isCancelled()) {
            caller.answer(answer(request, state, wallMillis));
          }
          places.release();
        };
    longReads.inspect(view, LongRead.of(count, why -> refuse.accept(WireErrors.overloaded(why))));
  }

  private static @Nullable String problemOf(PrefixesRequest request) {
    if (request.getPrefix().size() > Limits.KEY_BYTES) {
      return "prefix of %,d bytes exceeds the %,d of a key"
          .formatted(request.getPrefix().size(), Limits.KEY_BYTES);
    }
    long seconds = Integer.toUnsignedLong(request.getWindowSeconds());
    return seconds > MOST_WINDOW_SECONDS
        ? "invalid window of %,d s; expected at most %,d s".formatted(seconds, MOST_WINDOW_SECONDS)
        : null;
  }

  private synchronized PrefixesResponse answer(
      PrefixesRequest request, StateView view, long wallMillis) {
    byte[] prefix = request.getPrefix().toByteArray();
    if (request.getRecount()) {
      tree.expire(prefix);
    }
    long seconds =
        request.getWindowSeconds() == 0 ? DEFAULT_WINDOW_SECONDS : request.getWindowSeconds();
    return wire(
        prefix,
        tree.report(view.prefixes(), prefix, wallMillis, TimeUnit.SECONDS.toMillis(seconds)));
  }

  private PrefixesResponse wire(byte[] prefix, PrefixTree.Report report) {
    Growth growth = report.growth();
    PrefixesResponse.Builder response =
        PrefixesResponse.newBuilder()
            .setNode(node)
            .setCounting(report.isCounting())
            .setCountedKeys(report.countedKeys())
            .setAgeMillis(report.ageMillis())
            .setWindowMillis(growth.millis());
    for (Growth.Growing each : growth.fastest()) {
      response.addGrowing(
          GrowingPrefix.newBuilder()
              .setPrefix(ByteString.copyFrom(each.prefix()))
              .setGrowth(wire(each.amount())));
    }
    Sizes sizes = report.sizes();
    if (sizes == null) {
      return response.build();
    }
    boolean hasHistory = report.hasHistory();
    response.setTotal(wire(prefix, sizes.total(), hasHistory, growth.total()));
    for (int i = 0; i < sizes.children().size(); i++) {
      Sizes.Row child = sizes.children().get(i);
      response.addChildren(
          wire(prefix, child, hasHistory, growth.children().get(i))
              .setSingleKey(!child.name().isPrefix()));
    }
    Sizes.Row rest = sizes.rest();
    if (rest.live().count() > 0 || rest.history().count() > 0 || growth.rest().count() != 0) {
      response.setRest(wire(prefix, rest, hasHistory, growth.rest()));
    }
    return response.build();
  }

  private static PrefixRow.Builder wire(
      byte[] prefix, Sizes.Row row, boolean hasHistory, Amount growth) {
    PrefixRow.Builder wire =
        PrefixRow.newBuilder()
            .setPrefix(ByteString.copyFrom(row.name().after(prefix)))
            .setLive(wire(row.live()))
            .setGrowth(wire(growth));
    return hasHistory ? wire.setHistory(wire(row.history())) : wire;
  }

  private static PrefixAmount wire(Amount amount) {
    return PrefixAmount.newBuilder()
        .setCount(amount.count())
        .setBytes(amount.bytes())
        .setCountEstimated(amount.isCountEstimated())
        .setBytesEstimated(amount.areBytesEstimated())
        .build();
  }
}
