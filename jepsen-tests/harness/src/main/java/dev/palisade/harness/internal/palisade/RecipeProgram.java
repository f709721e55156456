package dev.palisade.harness.internal.palisade;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.WriteOptions;
import dev.palisade.harness.cluster.ClientTls;
import dev.palisade.recipes.jobs.JobOptions;
import dev.palisade.recipes.jobs.JobRun;
import dev.palisade.recipes.jobs.Jobs;
import dev.palisade.recipes.shards.Shard;
import dev.palisade.recipes.shards.ShardOptions;
import dev.palisade.recipes.shards.Shards;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * The process of a worker that runs a recipe. It prints {@code ready}, and then one event a line.
 * When its input ends, it closes the recipe and exits.
 */
public final class RecipeProgram {
  static final String NAME = "chaos";
  static final int SHARDS = 8;
  static final String EFFECTS = "jobs/" + NAME + "/effects/";
  static final String READY = "ready";

  private static final Duration TTL = Duration.ofSeconds(2);
  private static final Duration WORK = Duration.ofMillis(400);
  private static final int ONE_FAILURE_IN = 11;

  private RecipeProgram() {}

  /**
   * Arguments: the workload, the worker's number, endpoints separated by commas, the port of its
   * proxy, text that identifies the process in a process list, and with TLS the folder of its
   * certificate.
   */
  public static void main(String[] arguments) throws Exception {
    int worker = Integer.parseInt(arguments[1]);
    ClientTls tls = arguments.length > 5 ? new ClientTls(Path.of(arguments[5])) : ClientTls.NONE;
    try (PalisadeClient client =
            tls.palisade()
                .endpoints(List.of(arguments[2].split(",", -1)))
                .timeout(PalisadeClients.TIMEOUT)
                .httpProxy("127.0.0.1:" + arguments[3])
                .build();
        AutoCloseable _ =
            arguments[0].equals("shards") ? join(client, worker) : schedule(client, worker)) {
      System.out.println(READY);
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static AutoCloseable join(PalisadeClient client, int worker) {
    ShardOptions options =
        ShardOptions.of(SHARDS).member("worker-" + worker).ttl(TTL).grace(TTL.dividedBy(2));
    return Shards.join(client, NAME, options, shard -> count(client, shard));
  }

  private static void count(PalisadeClient client, Shard shard) {
    long count = shard.checkpoint().map(Long::parseLong).orElse(0L);
    print("took", shard, count);
    try {
      do {
        noteIfHeld(shard);
        write(client, shard);
        shard.checkpoint(Long.toString(++count));
        print("saved", shard, count);
      } while (!shard.awaitRevoked(WORK));
    } finally {
      noteIfHeld(shard);
      boolean unused = Thread.interrupted();
      write(client, shard); // As a handler would that has missed its loss.
    }
  }

  private static void noteIfHeld(Shard shard) {
    long now = System.nanoTime();
    if (Holders.isOneClockForAll() && shard.isHeld()) {
      print("held", shard, now);
    }
  }

  private static void write(PalisadeClient client, Shard shard) {
    try {
      WriteOptions fenced = WriteOptions.fencedBy(shard.token());
      print("wrote", shard, client.put(shard.key("written"), "", fenced).revision());
    } catch (PalisadeException notAcknowledged) {
      System.err.println(shard + ": " + notAcknowledged);
    }
  }

  private static void print(String event, Shard shard, long number) {
    System.out.println(event + " " + shard.id() + " " + shard.token().token() + " " + number);
  }

  private static AutoCloseable schedule(PalisadeClient client, int worker) {
    JobOptions options =
        JobOptions.cron("* * * * * *")
            .worker("worker-" + worker)
            .ttl(TTL)
            .catchUp(TTL.multipliedBy(2))
            .keep(Integer.MAX_VALUE)
            .clock(Clock.offset(Clock.systemUTC(), Duration.ofSeconds(10L * (worker + 1))));
    return Jobs.schedule(client, NAME, options, RecipeProgram::work);
  }

  private static void work(JobRun run) throws InterruptedException {
    run.put(EFFECTS + run.due() + "/" + UUID.randomUUID(), "");
    Thread.sleep(WORK);
    if (run.due().getEpochSecond() % ONE_FAILURE_IN == 0) {
      throw new IllegalStateException("this time fails on purpose");
    }
  }
}
