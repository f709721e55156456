import dev.palisade.client.PalisadeClient;
import dev.palisade.recipes.shards.*;
import java.time.Duration;

public class ShardWorker {
  public static void main(String[] args) throws Exception {
    ShardOptions options = ShardOptions.of(16).member(args[1]);
    try (PalisadeClient client = PalisadeClient.builder().endpoints(args[0]).build();
        ShardGroup orders = Shards.join(client, "orders", options, ShardWorker::work)) {
      System.in.read(); // It works until you press Enter.
    }
  }

  static void work(Shard shard) {
    long done = shard.checkpoint().map(Long::parseLong).orElse(0L);
    System.out.println("shard " + shard.id() + " begins at " + done);
    while (!shard.awaitRevoked(Duration.ofSeconds(1))) {
      shard.checkpoint(Long.toString(++done));
    }
  }
}
