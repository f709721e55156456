package dev.palisade.raft.replica.bootstrap;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps empty founders from hiding a backup. They found an empty cluster only if its target answers
 * and holds no archive. They restore only the archive that the operator chooses. Each choice names
 * the newest archive, as {@code NEWEST} or {@code OLDER@NEWEST}. The restored cluster begins a
 * newer one, so a choice that stays in the settings decides nothing after the next loss. Not
 * thread-safe.
 */
public final class ArchiveCheck {
  private static final long LOOK_AGAIN_NANOS = 2_000_000_000L;

  /** The target of the continuous backup. */
  @FunctionalInterface
  public interface Target {
    /** Their names, the newest last. */
    List<String> archives() throws IOException;

    default Description describe(String archive) {
      return new Description("of this cluster", true);
    }
  }

  /**
   * What helps the operator to recognize an archive.
   *
   * @param isOffered false unless it is known to come from a cluster with these members
   */
  public record Description(String text, boolean isOffered) {}

  private final Target target;
  private final String chosen;
  private @Nullable Long lookedNanos;
  private @Nullable Decision instead;
  private @Nullable String obstacle;

  /**
   * @param chosen the archive to restore; empty for none
   */
  public ArchiveCheck(Target target, String chosen) {
    this.target = target;
    this.chosen = chosen;
  }

  /** For a cluster without a backup. */
  public static ArchiveCheck none() {
    return new ArchiveCheck(List::of, "");
  }

  /** What founders do instead of founding an empty cluster; null if they may found one. */
  @Nullable Decision instead(long nowNanos) {
    if (lookedNanos == null || nowNanos - lookedNanos >= LOOK_AGAIN_NANOS) {
      lookedNanos = nowNanos;
      obstacle = look();
      instead =
          obstacle != null
              ? new Decision.Wait()
              : chosen.isEmpty() ? null : new Decision.Restore(chosen.split("@", -1)[0]);
    }
    return instead;
  }

  /** Why they had to wait at the last look. */
  @Nullable String obstacle() {
    return obstacle;
  }

  private @Nullable String look() {
    List<String> archives;
    try {
      archives = target.archives();
    } catch (IOException e) {
      return "all founders are empty, and backup-to does not answer: %s. Correct that, or start all nodes without backup-to and restore-from for an empty cluster"
          .formatted(e.getMessage());
    }
    if (archives.isEmpty()) {
      return chosen.isEmpty()
          ? null
          : "restore-from is '%s', but backup-to holds no archive. Correct backup-to, or start all nodes without restore-from for an empty cluster"
              .formatted(chosen);
    }
    if (archives.stream().anyMatch(each -> choiceOf(each, archives).equals(chosen))) {
      return null;
    }
    return "all founders are empty, but backup-to holds %s%s. From the newest on: %s. To restore one, check that its times are those of your cluster, and start all nodes with its setting. For an empty cluster, give them another backup-to, and no restore-from"
        .formatted(
            archives.size() == 1 ? "an archive" : archives.size() + " archives",
            chosen.isEmpty() ? "" : ", and the choice '" + chosen + "' is outdated or unknown",
            archives.reversed().stream()
                .map(each -> offer(each, archives))
                .collect(Collectors.joining("; ")));
  }

  private String offer(String archive, List<String> all) {
    Description description = target.describe(archive);
    return "%s (%s)%s"
        .formatted(
            archive,
            description.text(),
            description.isOffered() ? " with restore-from=" + choiceOf(archive, all) : "");
  }

  private static String choiceOf(String archive, List<String> all) {
    return archive.equals(all.getLast()) ? archive : archive + "@" + all.getLast();
  }
}
