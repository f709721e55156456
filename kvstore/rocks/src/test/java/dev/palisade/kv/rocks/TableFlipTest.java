package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.StateDamagedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One bit of a table of the live database flips: in a block, in its index, in the properties or in
 * the footer. Each is reported as damage of the state, which the node repairs from the others. An
 * error of another kind would be taken for a failing disk, and the node would try again for ever.
 */
@Tag("long")
class TableFlipTest {
  private static final int ROWS = 40;

  @TempDir Path temporary;

  @Test
  void everyFlippedByteOfATableIsDamage() throws Exception {
    Path whole = temporary.resolve("whole");
    try (RocksStore store = new RocksStore(whole)) {
      Batch batch = new Batch();
      for (int i = 0; i < ROWS; i++) {
        batch.put(bytes("key-%03d".formatted(i)), bytes("value " + i));
      }
      store.write(batch);
      store.flush();
    }
    Path table = table(whole);
    byte[] content = Files.readAllBytes(table);
    List<String> wrong = new ArrayList<>();
    try (RocksStore other = new RocksStore(temporary.resolve("other"))) {
      for (int at = 0; at < content.length; at++) {
        byte[] flipped = content.clone();
        flipped[at] ^= (byte) (1 << at % 8);
        Files.write(table, flipped);
        String found = verify(other, whole);
        if (!found.equals("damage")) {
          wrong.add("byte %,d of %,d, bit %d: %s".formatted(at, content.length, at % 8, found));
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static String verify(RocksStore any, Path folder) throws IOException {
    try {
      any.verify(folder, Set.of(), () -> {});
      return "nothing found";
    } catch (StateDamagedException e) {
      return "damage";
    } catch (RuntimeException e) {
      return e.toString();
    }
  }

  private static Path table(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> SstFiles.isTable(file.getFileName().toString()))
          .findFirst()
          .orElseThrow();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
