import dev.palisade.client.*;
import java.time.Duration;

public class LateWrite {
  public static void main(String[] endpoints) {
    AcquireOptions options = AcquireOptions.ttl(Duration.ofSeconds(5));
    try (PalisadeClient client = PalisadeClient.builder().endpoints(endpoints).build()) {
      LockHandle first = client.locks().acquire("report", options.holder("worker-1"));
      first.letExpire(); // It stops renewing, as a paused process would.

      try (LockHandle second = client.locks().acquire("report", options.holder("worker-2"))) {
        client.put("report/today", "on time", WriteOptions.fencedBy(second));
        client.put("report/today", "late", WriteOptions.fencedBy(first));
      } catch (FencedException late) {
        System.out.println("refused: " + late.holder() + " holds the lock");
      }
      System.out.println(client.get("report/today").text().orElseThrow());
    }
  }
}
