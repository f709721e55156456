package dev.palisade.sim.world;

import dev.palisade.kv.backup.rollback.RollbackCheck;
import dev.palisade.kv.backup.ship.LastSeen;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a simulated machine remembers of its archive. */
final class SimNote implements LastSeen.Memory {
  private Optional<LastSeen.Note> kept = Optional.empty();

  private Optional<RollbackCheck.Note> checked = Optional.empty();

  SimNote copy() {
    SimNote copy = new SimNote();
    copy.kept = kept;
    copy.checked = checked;
    return copy;
  }

  RollbackCheck.Memory ofCheck() {
    return new RollbackCheck.Memory() {
      @Override
      public Optional<RollbackCheck.Note> load() {
        return checked;
      }

      @Override
      public void save(RollbackCheck.@Nullable Note note) {
        checked = Optional.ofNullable(note);
      }
    };
  }

  @Override
  public Optional<LastSeen.Note> load() {
    return kept;
  }

  @Override
  public void save(LastSeen.Note note) {
    kept = Optional.of(note);
  }

  @Override
  public String place() {
    return "its note";
  }
}
