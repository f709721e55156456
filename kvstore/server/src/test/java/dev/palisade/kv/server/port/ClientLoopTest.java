package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientLoopTest {
  private final List<String> done = new ArrayList<>();
  private final ClientLoop loop =
      new ClientLoop(ImmediateEventExecutor.INSTANCE, broken -> done.add(broken.toString()));

  @Test
  void aTaskEndsBeforeTheNextBegins() {
    loop.run(
        () -> {
          loop.run(() -> done.add("second"));
          done.add("first");
        });

    assertThat(done).containsExactly("first", "second");
  }

  /** Each frame of forwarded calls is such a task. */
  @Test
  void aBacklogOfTasksThatEachRequestATurnFitsTheStack() {
    for (int frame = 0; frame < 40_000; frame++) {
      loop.add(() -> loop.run(() -> done.add("answer")));
    }

    loop.run();

    assertThat(done).hasSize(40_000);
  }
}
