package dev.palisade.sim.life;

import dev.palisade.kv.state.command.Usage;
import dev.palisade.sim.oracle.Oracle;
import java.util.List;

/** Keeps {@link Oracle#ROOM_FOR_ALL} for clients that stay open and do nothing. */
public final class IdleAnswers {
  private IdleAnswers() {}

  /** While all clients idle: which limit their answers fill beyond a quarter; empty if none. */
  public static String describe(Life life) {
    Usage usage = life.reference().machine().usage();
    for (Usage.Limit limit : List.of(Usage.Limit.ANSWERS, Usage.Limit.ANSWER_BYTES)) {
      Usage.Used now = usage.of(limit);
      if (now.used() > now.most() / 4) {
        return "idle clients still keep %d of %d %s"
            .formatted(now.used(), now.most(), Tally.words(limit));
      }
    }
    return "";
  }
}
