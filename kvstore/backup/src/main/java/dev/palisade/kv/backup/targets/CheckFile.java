package dev.palisade.kv.backup.targets;

import dev.palisade.kv.backup.rollback.ArchiveEnd;
import dev.palisade.kv.backup.rollback.OwnPast;
import dev.palisade.kv.backup.rollback.RollbackCheck;
import dev.palisade.kv.rocks.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The note of a {@link RollbackCheck}, as a line in the data folder; docs/internals/formats.md
 * describes it. A disk that cannot keep it does not stop the node, whose next start checks again.
 *
 * @param archive a word for the cluster and its target; the note of another one does not count
 */
public record CheckFile(Path file, String archive) implements RollbackCheck.Memory {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.backup");
  private static final int MOST_BYTES = 512;
  private static final int NUMBERS = 8;

  @Override
  public Optional<RollbackCheck.Note> load() {
    try (InputStream in = Files.newInputStream(file)) {
      String[] words =
          new String(in.readNBytes(MOST_BYTES), StandardCharsets.UTF_8).strip().split(" ", -1);
      if (words.length != 1 + NUMBERS || !words[0].equals(archive)) {
        return Optional.empty();
      }
      long[] numbers = Arrays.stream(words).skip(1).mapToLong(Long::parseLong).toArray();
      return Optional.of(
          new RollbackCheck.Note(
              new OwnPast.Position(numbers[0], numbers[1], numbers[2]),
              numbers[3] == 0 ? null : new ArchiveEnd(numbers[3], numbers[4], numbers[5]),
              numbers[6] != 0,
              numbers[7] != 0));
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  @Override
  public void save(RollbackCheck.@Nullable Note note) {
    try {
      if (note != null) {
        DurableFiles.replace(file, StandardCharsets.UTF_8.encode(lineOf(note)));
      } else if (Files.deleteIfExists(file)) {
        DurableFiles.sync(Objects.requireNonNull(file.toAbsolutePath().getParent()));
      }
    } catch (IOException e) {
      LOG.info("cannot write {}: {}", file, e.toString());
    }
  }

  private String lineOf(RollbackCheck.Note note) {
    OwnPast.Position since = note.since();
    ArchiveEnd end = Objects.requireNonNullElse(note.missing(), new ArchiveEnd(0, 0, 0));
    return LongStream.of(
            since.index(),
            since.term(),
            since.hlc(),
            end.index(),
            end.hlc(),
            end.chain(),
            note.wasBlind() ? 1 : 0,
            note.isApart() ? 1 : 0)
        .mapToObj(Long::toString)
        .collect(Collectors.joining(" ", archive + " ", "\n"));
  }
}
