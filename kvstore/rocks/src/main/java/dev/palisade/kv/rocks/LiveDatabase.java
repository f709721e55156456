package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.StateDamagedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the live database in the folder of a state, even if the pointer to it is damaged. */
final class LiveDatabase {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.state");

  private LiveDatabase() {}

  /**
   * The folder of the live database. If the folder is empty, this creates a pointer to a first
   * database. If the pointer is damaged or missing and there is only one database, this writes the
   * pointer again; a second database exists only while a snapshot is being restored.
   *
   * @throws StateDamagedException if it is unclear which database is the live one, or if it is
   *     missing
   * @throws IOException if the disk fails, or the pointer has another format
   */
  static Path find(Path folder, StatePointer pointer) throws IOException {
    List<String> databases =
        DurableFiles.names(folder).stream()
            .filter(name -> StatePointer.numberOf(name) > 0)
            .toList();
    String named;
    try {
      named = pointer.read();
    } catch (StatePointer.DamagedException e) {
      return repaired(folder, pointer, databases, e);
    }
    if (named != null) {
      if (!databases.contains(named)
          && (StatePointer.numberOf(named) > 1 || !databases.isEmpty())) {
        throw new StateDamagedException(
            "%s names %s, but there is no such folder".formatted(pointer, named), null);
      }
      return folder.resolve(named);
    }
    if (!databases.isEmpty()) {
      return repaired(folder, pointer, databases, null);
    }
    pointer.write(StatePointer.database(1));
    return folder.resolve(StatePointer.database(1));
  }

  private static Path repaired(
      Path folder, StatePointer pointer, List<String> databases, @Nullable IOException damage)
      throws IOException {
    String found = damage == null ? pointer + " is missing" : String.valueOf(damage.getMessage());
    if (databases.size() != 1) {
      throw new StateDamagedException(
          "%s, and there are %s: cannot tell which database is the live one"
              .formatted(found, databases),
          damage);
    }
    LOG.warn("{}; writing it again, since {} is the only database", found, databases.getFirst());
    pointer.write(databases.getFirst());
    return folder.resolve(databases.getFirst());
  }
}
