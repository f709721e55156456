package dev.palisade.harness.internal.palisade;

import dev.palisade.client.Acknowledgement;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.InvalidRequestException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.LeaseLostException;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RefusedException;
import dev.palisade.client.WriteOptions;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.workload.OrdinaryLifeWorkload;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The client of {@link OrdinaryLifeWorkload}. */
final class OrdinaryLifeClient implements Client {
  private static final String PREFIX = "ordinary-life/";
  private static final int LOCKS_AT_ONCE = 25;

  /** A hundred such bursts pass the limit of kept answers. */
  private static final int BURST = 300;

  private static final int ONE_VANISHES_IN = 5;
  private static final long NO_SUCH_LEASE = Long.MAX_VALUE;
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Pattern LACKS_ROOM =
      Pattern.compile("no room|limit of|has its share|fences are held");

  private final Cluster cluster;
  private final Population population;
  private final Consumer<Acknowledgement> told;
  private final PalisadeClient client;

  OrdinaryLifeClient(Cluster cluster, Population population, Consumer<Acknowledgement> told) {
    this.cluster = cluster;
    this.population = population;
    this.told = told;
    client = population.newClient(told);
  }

  @Override
  public Completion invoke(Operation operation) throws Exception {
    long number = operation.value() instanceof Number given ? given.longValue() : 0;
    try {
      return Completion.ok(
          switch (operation.f()) {
            case "lock" -> lock((Long) operation.list().get(0), (Long) operation.list().get(1));
            case "mistake" -> mistake(number);
            case "idle" -> idle(number);
            case "visit" -> visit(number);
            case "census" -> new Census(cluster, client).take();
            case "roles" -> new Chores(cluster, population).changeRoles();
            case "fill" -> new Chores(cluster, population).fillAndEmpty();
            case "restore" ->
                new Chores(cluster, population).restore((PalisadeSystem) cluster.system());
            case "leave" -> leave();
            default -> throw new IllegalArgumentException("unknown operation " + operation.f());
          });
    } catch (RefusedException e) {
      return failure(e);
    } catch (ExecutionException e) {
      return failure(e.getCause() == null ? e : e.getCause());
    }
  }

  /** An operation is several calls, so one that fails may have done a part. */
  private static Completion failure(Throwable cause) {
    String why = String.valueOf(cause.getMessage());
    boolean lacksRoom = cause instanceof InvalidRequestException || LACKS_ROOM.matcher(why).find();
    return Completion.fail(lacksRoom ? OrdinaryLifeWorkload.NO_ROOM : null, why);
  }

  private long lock(long first, long count) throws InterruptedException, ExecutionException {
    for (long from = first; from < first + count; from += LOCKS_AT_ONCE) {
      List<CompletableFuture<Void>> released = new ArrayList<>();
      for (long name = from; name < Math.min(from + LOCKS_AT_ONCE, first + count); name++) {
        released.add(
            client
                .locks()
                .acquireAsync(PREFIX + "lock/" + name, AcquireOptions.standard())
                .thenCompose(LockHandle::closeAsync));
      }
      awaitAll(released);
    }
    return count;
  }

  /** Makes three calls that must be refused; returns what exists although they were. */
  private List<String> mistake(long number) {
    String name = PREFIX + "mistake/" + number;
    FenceToken neverMinted = new FenceToken(PREFIX + "lock/" + number, Long.MAX_VALUE);
    List<String> changed = new ArrayList<>();
    List<Runnable> mistakes =
        List.of(
            () -> client.put(name + "/fenced", "", WriteOptions.fencedBy(neverMinted)),
            () -> client.fences().grantChild(neverMinted, name, "nobody"),
            () ->
                client
                    .txn()
                    .thenPut(name + "/first", "")
                    .thenPut(name + "/second", "", WriteOptions.none().attachedTo(NO_SUCH_LEASE))
                    .commit());
    for (Runnable mistake : mistakes) {
      try {
        mistake.run();
        changed.add("a call that was not refused");
      } catch (FencedException | LeaseLostException _) {
        // As it must be.
      }
    }
    client.put(name, ""); // It would carry along what a refusal has left pending.
    client.delete(name);
    client.range(KeyRange.prefix(name + "/")).kvs().forEach(kv -> changed.add("key " + kv.key()));
    client.fences().state(name).state().ifPresent(_ -> changed.add("fence " + name));
    return changed;
  }

  /** Every other client acknowledges its answers only with its next mutation. */
  private long idle(long number) throws InterruptedException, ExecutionException {
    String key = PREFIX + "idle/" + number;
    if (number % 2 == 0) {
      population.keep(oldClient(key, BURST));
    } else {
      burst(population.newClient(told), key, BURST);
    }
    return number;
  }

  private long visit(long number) throws InterruptedException, ExecutionException {
    String key = PREFIX + "visit/" + number;
    if (number % ONE_VANISHES_IN == 0) {
      oldClient(key, 5).vanish();
      client.delete(key);
      return number;
    }
    PalisadeClient visitor = population.newClient(told);
    try (LockHandle lock = visitor.locks().acquire(key, AcquireOptions.standard())) {
      burst(visitor, key, 5);
      visitor.delete(KeyRange.key(key), WriteOptions.fencedBy(lock));
    } finally {
      population.close(visitor);
    }
    return number;
  }

  /** It has no engine that repeats calls, so it begins again for as long as a call may take. */
  private UnacknowledgedSession oldClient(String key, int puts)
      throws InterruptedException, ExecutionException {
    long deadline = System.nanoTime() + UnacknowledgedSession.TIMEOUT.toNanos();
    while (true) {
      int leader = cluster.leader().orElse(cluster.nodes().getFirst());
      try {
        return UnacknowledgedSession.afterBurst(cluster.clientAddress(leader), key, puts);
      } catch (ExecutionException e) {
        boolean isInvalid = Status.fromThrowable(e).getCode() == Status.Code.INVALID_ARGUMENT;
        if (isInvalid || System.nanoTime() - deadline >= 0) {
          throw e;
        }
        Thread.sleep(PAUSE);
      }
    }
  }

  private static void burst(PalisadeClient of, String key, int puts)
      throws InterruptedException, ExecutionException {
    awaitAll(
        IntStream.range(0, puts).mapToObj(_ -> of.putAsync(Bytes.of(key), Bytes.of(""))).toList());
  }

  private static void awaitAll(List<? extends CompletableFuture<?>> calls)
      throws InterruptedException, ExecutionException {
    CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).get();
  }

  /** The census is taken in any case; the check says what is left. */
  private Object leave() throws IOException, InterruptedException {
    population.leave();
    PalisadeClient observer = population.newClient(_ -> {});
    try {
      Census census = new Census(cluster, observer);
      long deadline = System.nanoTime() + Population.SESSION_TTL.multipliedBy(2).toNanos();
      while (!census.isEmpty() && System.nanoTime() - deadline < 0) {
        Thread.sleep(PAUSE);
      }
      return census.take();
    } finally {
      population.close(observer);
    }
  }

  @Override
  public void close() {
    population.close(client);
  }
}
