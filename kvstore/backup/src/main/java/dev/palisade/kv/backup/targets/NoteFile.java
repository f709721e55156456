package dev.palisade.kv.backup.targets;

import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.ship.LastSeen;
import dev.palisade.kv.rocks.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node has last seen of its archive, as a line in its data folder. It only serves a warning,
 * so a disk that cannot keep it does not stop the backup.
 *
 * @param archive a word for the cluster and its target; the note of another one does not count
 */
public record NoteFile(Path file, String archive) implements LastSeen.Memory {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.backup");
  private static final int MOST_BYTES = 256;

  @Override
  public Optional<LastSeen.Note> load() {
    try (InputStream in = Files.newInputStream(file)) {
      String[] words =
          new String(in.readNBytes(MOST_BYTES), StandardCharsets.UTF_8).strip().split(" ", -1);
      return words.length == 4 && words[0].equals(archive)
          ? Optional.of(
              new LastSeen.Note(
                  new Base(Long.parseLong(words[1]), Long.parseLong(words[2])),
                  Long.parseLong(words[3])))
          : Optional.empty();
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  @Override
  public void save(LastSeen.Note note) {
    String line =
        archive
            + " "
            + note.base().index()
            + " "
            + note.base().hlc()
            + " "
            + note.missedMillis()
            + "\n";
    try {
      DurableFiles.replace(file, StandardCharsets.UTF_8.encode(line));
    } catch (IOException e) {
      LOG.debug("cannot write {}: {}", file, e.toString());
    }
  }

  @Override
  public String place() {
    return file.toString();
  }
}
