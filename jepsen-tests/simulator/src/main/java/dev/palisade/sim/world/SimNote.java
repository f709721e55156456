package dev.palisade.sim.world;

import dev.palisade.kv.backup.ship.LastSeen;
import java.util.Optional;

/** What a simulated machine remembers of its archive. */
final class SimNote implements LastSeen.Memory {
  private Optional<LastSeen.Note> kept = Optional.empty();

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
