package dev.palisade.guards.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.guards.objects.HttpObjectStore;
import dev.palisade.guards.objects.ObjectGuard;
import dev.palisade.guards.objects.StaleObjectException;
import java.io.IOException;
import java.net.URI;

/**
 * Two workers write an object to a bucket, as in S3, and the bucket refuses the one that lost its
 * lock.
 *
 * <p>Arguments: the endpoints of a cluster, and the URL of a bucket, with a slash at its end.
 */
public final class BucketExample {
  private BucketExample() {}

  public static void main(String[] args) throws IOException {
    // If the store wants signed requests, sign them in this function.
    HttpObjectStore bucket =
        new HttpObjectStore(URI.create(args[1]), ofSeconds(10), request -> request);
    ObjectGuard guard = new ObjectGuard(bucket);

    try (PalisadeClient client = PalisadeClient.builder().endpoints(args[0].split(",")).build()) {
      // The first worker gets the lock, and writes.
      AcquireOptions worker1 = AcquireOptions.standard().holder("worker-1");
      LockHandle first = client.locks().acquire("bucket-report", worker1);
      write(guard, first.token(), "from worker-1");

      // It stops, as in a long garbage collection, and its lease ends after ten seconds. This line
      // ends the lease at once, so that you do not have to wait.
      client.leases().revoke(first.lease());

      // The second worker gets the lock, and writes.
      AcquireOptions worker2 = AcquireOptions.standard().holder("worker-2");
      LockHandle second = client.locks().acquire("bucket-report", worker2);
      write(guard, second.token(), "from worker-2");

      // The first one continues, and does not know that it lost the lock.
      try {
        write(guard, first.token(), "late, from worker-1");
      } catch (StaleObjectException refusal) {
        System.out.println("refused: " + refusal.getMessage());
      }
      second.close();
    }
  }

  private static void write(ObjectGuard guard, FenceToken token, String text) throws IOException {
    // The nonce makes this write differ from every other one, whatever the text is.
    guard.put("reports/today.txt", nonce -> (text + "\n# " + nonce).getBytes(UTF_8), token);
    System.out.println("written: " + text);
  }
}
