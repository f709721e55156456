package dev.palisade.kv.rocks;

import dev.palisade.kv.state.Format2State;
import dev.palisade.kv.state.store.StateFormat;
import dev.palisade.kv.state.store.StateFormatException;
import dev.palisade.kv.state.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Finds the format of a state on disk without changing a file. Opening a database for writing would
 * rewrite some, even if the state is then refused.
 */
public final class StoredFormat {
  /**
   * What RocksDB recorded of the options of the program that wrote format 2. {@link RocksOptions}
   * must never have all of them.
   */
  private static final List<String> OPTIONS_OF_FORMAT_2 =
      List.of(
          "write_buffer_size=33554432",
          "max_write_buffer_number=3",
          "level0_file_num_compaction_trigger=4",
          "arena_block_size=1048576",
          "compression=kLZ4Compression");

  private StoredFormat() {}

  /**
   * Checks the folder of a state before anything opens it. A missing or damaged state passes: a
   * node creates or repairs it.
   *
   * @throws StateFormatException if it has another format
   */
  public static void requireCurrent(Path stateFolder) {
    int format = ofState(stateFolder).orElse(StateFormat.NEWEST);
    if (!StateFormat.isReadable(format)) {
      throw new StateFormatException(format);
    }
  }

  /** The format of the live database in the folder of a state; empty if nothing tells it. */
  public static OptionalInt ofState(Path stateFolder) {
    try {
      return ofDatabase(StateInspection.database(stateFolder));
    } catch (IOException pointerIsLost) {
      return ofAnyDatabase(stateFolder);
    }
  }

  private static OptionalInt ofAnyDatabase(Path stateFolder) {
    try {
      return DurableFiles.names(stateFolder).stream()
          .filter(name -> StatePointer.numberOf(name) > 0)
          .flatMapToInt(name -> ofDatabase(stateFolder.resolve(name)).stream())
          .findFirst();
    } catch (IOException unreadable) {
      return OptionalInt.empty(); // Opening it reports why.
    }
  }

  /**
   * The format of a database; empty if nothing tells it. A node that was killed before its first
   * flush has no rows, and all of its data in the log. Then only the options show which program
   * wrote that log, and so by which rules it must be applied.
   */
  static OptionalInt ofDatabase(Path database) {
    OptionalInt stated;
    try (RocksStore view = RocksStore.view(database)) {
      stated = StateFormat.of(view);
    } catch (StoreException unreadable) {
      stated = OptionalInt.empty();
    }
    return stated.isEmpty() && hasOptionsOfFormat2(database)
        ? OptionalInt.of(Format2State.FORMAT)
        : stated;
  }

  private static boolean hasOptionsOfFormat2(Path database) {
    try {
      Optional<String> newest =
          DurableFiles.names(database).stream()
              .filter(name -> name.matches("OPTIONS-\\d+"))
              .max(Comparator.comparingInt(String::length).thenComparing(String::compareTo));
      return newest.isPresent()
          && Files.readAllLines(database.resolve(newest.get()), StandardCharsets.ISO_8859_1)
              .stream()
              .map(String::strip)
              .toList()
              .containsAll(OPTIONS_OF_FORMAT_2);
    } catch (IOException unreadable) {
      return false; // Opening it reports why.
    }
  }
}
