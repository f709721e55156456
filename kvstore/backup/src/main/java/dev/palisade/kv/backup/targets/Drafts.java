package dev.palisade.kv.backup.targets;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the files that puts write before they rename them, and deletes those that a crash left.
 * Thread-safe.
 */
final class Drafts {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.backup");

  /** A folder can hold millions of files, and a put must not wait for its sweep. */
  private static final Job SWEEPS = Job.queue("backup-drafts", 16, REPORT).atStop(Stop.finish(0));

  private static final Pattern NAME = Pattern.compile(".+\\.[0-9a-f-]{36}\\.tmp");

  /** If a wrong clock makes a draft in use look so old, its put fails and is repeated. */
  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

  private final Map<Path, Long> sweptNanos = new HashMap<>();
  private final Worker sweeps;

  Drafts(Jobs jobs) {
    sweeps = jobs.start(SWEEPS);
  }

  static boolean isDraft(String name) {
    return name.endsWith(".tmp") && NAME.matcher(name).matches();
  }

  /** A new draft for this file. At times this sweeps its folder, so only a writer ever deletes. */
  synchronized Path next(Path file) {
    Path folder = Objects.requireNonNull(file.getParent());
    Long last = sweptNanos.get(folder);
    if (last == null || System.nanoTime() - last >= ABANDONED_AFTER.toNanos()) {
      sweptNanos.put(folder, System.nanoTime());
      sweeps.execute(() -> sweep(folder));
    }
    return folder.resolve(file.getFileName() + "." + UUID.randomUUID() + ".tmp");
  }

  private static void sweep(Path folder) {
    try (DirectoryStream<Path> drafts =
        Files.newDirectoryStream(folder, file -> isDraft(file.getFileName().toString()))) {
      for (Path draft : drafts) {
        long writtenMillis = draft.toFile().lastModified(); // 0 if it is gone.
        if (System.currentTimeMillis() - writtenMillis >= ABANDONED_AFTER.toMillis()) {
          Files.deleteIfExists(draft);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.info("could not delete old drafts in {}: {}", folder, e.toString());
    }
  }
}
