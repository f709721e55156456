package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.proto.kv.Operation.RequestCase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which requests a job under a lock makes of a real node. */
@Timeout(300)
class LockJobsTest {
  private static final AcquireOptions FOR_LONG = AcquireOptions.ttl(Duration.ofHours(1));

  private final List<RequestCase> calls = new CopyOnWriteArrayList<>();

  @Test
  void onlyTheFirstJobAtAClusterAsksForItsLeaseAlone(@TempDir Path folder) throws IOException {
    ReplaceableNode node = new ReplaceableNode(folder);
    node.replaceBy("first");
    try (PalisadeClient client =
        PalisadeClient.builder()
            .endpoints(node.endpoint)
            .timeout(Duration.ofMinutes(1))
            .onCalls(
                request -> {
                  calls.add(request.getRequestCase());
                  return (_, _) -> {};
                })
            .build()) {
      assertThat(job(client)).contains(RequestCase.GRANT_LEASE);
      assertThat(job(client)).containsExactly(RequestCase.ACQUIRE, RequestCase.PUT);

      node.replaceBy("second");

      assertThat(job(client)).contains(RequestCase.GRANT_LEASE);
      assertThat(job(client)).containsExactly(RequestCase.ACQUIRE, RequestCase.PUT);
    } finally {
      node.stop();
    }
  }

  /** The listener does not see the release. */
  private List<RequestCase> job(PalisadeClient client) {
    calls.clear();
    try (LockHandle held = client.locks().acquire("job", FOR_LONG)) {
      client.put("key", "value", WriteOptions.fencedBy(held));
    }
    List<RequestCase> made = List.copyOf(calls);
    assertThat(client.locks().queue("job").places()).isEmpty();
    return made;
  }
}
