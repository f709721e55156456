package dev.palisade.cli.rig;

import dev.palisade.cli.bench.BenchKeys;
import dev.palisade.cli.bench.ClosedLoop;
import dev.palisade.cli.bench.Load;
import dev.palisade.cli.bench.LoadResult;
import dev.palisade.cli.load.BenchCommand;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/** A closed loop of puts to uniformly chosen keys. */
public record Puts(int keys, int valueBytes, int inFlight) {
  public static final Puts STANDARD = new Puts(100_000, 128, 256);

  public Puts withKeys(int other) {
    return new Puts(other, valueBytes, inFlight);
  }

  public Puts withValueBytes(int other) {
    return new Puts(keys, other, inFlight);
  }

  public Puts withInFlight(int other) {
    return new Puts(keys, valueBytes, other);
  }

  /** The key and the value of one put. */
  public int userBytes() {
    return BenchKeys.key(0).length + valueBytes;
  }

  /** Starts one of these puts with each call. */
  public IntFunction<CompletionStage<?>> operation(PalisadeClient client) {
    IntFunction<CompletableFuture<?>> put = ofKey(client);
    return _ -> put.apply(ThreadLocalRandom.current().nextInt(keys));
  }

  /** Starts the put of the key with a number. */
  public IntFunction<CompletableFuture<?>> ofKey(PalisadeClient client) {
    BenchKeys content = new BenchKeys(valueBytes, new Random(1));
    return number ->
        client.putAsync(Bytes.wrap(BenchKeys.key(number)), Bytes.wrap(content.value(number)));
  }

  /** Runs the loop for this long. */
  public LoadResult run(PalisadeClient client, long nanos)
      throws InterruptedException, TimeoutException {
    return ClosedLoop.run(
        inFlight, nanos, new Load(operation(client), BenchCommand::reason, Load.Progress.NONE));
  }
}
