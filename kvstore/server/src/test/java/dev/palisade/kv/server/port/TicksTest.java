package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;

class TicksTest {
  private record Due(long millis, Runnable work) {}

  private final PriorityQueue<Due> due = new PriorityQueue<>(Comparator.comparingLong(Due::millis));
  private final List<Long> ticked = new ArrayList<>();
  private long now;
  private boolean isIdle = true;

  @Test
  void aCallEndsARestAndNoSecondSeriesOfTicksRemains() {
    Ticks ticks =
        new Ticks(
            () -> ticked.add(now),
            () -> isIdle,
            (work, millis) -> due.add(new Due(now + millis, work)));
    ticks.start();
    passTo(125);
    isIdle = false;
    ticks.wake();
    ticks.wake();
    passTo(150);
    ticks.wake();
    isIdle = true;
    passTo(400);
    assertThat(ticked).containsExactly(10L, 110L, 135L, 145L, 155L, 255L, 355L);
  }

  private void passTo(long millis) {
    while (due.element().millis() <= millis) {
      Due next = due.remove();
      now = next.millis();
      next.work().run();
    }
    now = millis;
  }
}
