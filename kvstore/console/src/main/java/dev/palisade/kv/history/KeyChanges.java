package dev.palisade.kv.history;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A page of the history of a key. Each change costs one read, however long ago it was and however
 * often the key is written. No value is kept.
 *
 * @param changes the newest first
 * @param nextRevision where the next page begins; 0 if there is none
 * @param compactedRevision the oldest one that can be read, as far as is known; 0 if all can
 * @param end a sentence that says why the history ends here; empty if there is a next page
 */
public record KeyChanges(
    List<Change> changes, long nextRevision, long compactedRevision, String end) {
  /** A page ends early once it has read so many bytes of values. */
  private static final long MOST_READ_BYTES = 8 << 20;

  /** Reads the key with {@code last_change}. */
  public interface Reader {
    /**
     * @param revision 0 for the newest
     * @return empty if that revision is compacted
     */
    Optional<GetResponse> at(long revision);
  }

  /**
   * What one revision did to the key.
   *
   * @param action "created", "changed" or "deleted"
   * @param version 0 for a deletion
   * @param undo the command that undoes this and all later changes; null if none can
   * @param notes sentences on what the difference does not show, and why there is no command
   */
  public record Change(
      String action,
      long revision,
      long hlc,
      long version,
      long lease,
      int valueBytes,
      ValueDiff diff,
      @Nullable String undo,
      List<String> notes) {}

  /**
   * Goes back from change to change.
   *
   * @param first the answer to a read with {@code last_change} at the moment where the page begins
   */
  public static KeyChanges read(GetResponse first, Reader reader, int most, UndoCommand undo) {
    boolean isNewest = first.getRevision() == first.getNewestRevision();
    boolean isLeasedNow = (isNewest ? first : reader.at(0).orElse(first)).getKv().getLease() != 0;
    List<Change> changes = new ArrayList<>();
    long readBytes = 0;
    GetResponse current = first;
    while (current.hasKv()) {
      KeyValue made = current.getKv();
      long revision = made.getModRevision();
      long compacted = current.getCompactedRevision();
      if (changes.size() >= most || readBytes >= MOST_READ_BYTES) {
        return new KeyChanges(changes, Math.max(revision, compacted), compacted, "");
      }
      Optional<GetResponse> before =
          revision > Math.max(compacted, 1) ? reader.at(revision - 1) : Optional.empty();
      changes.add(change(made, before.map(GetResponse::getKv).orElse(null), isLeasedNow, undo));
      if (before.isEmpty()) {
        return compacted(changes, Math.max(compacted, revision));
      }
      readBytes += made.getValue().size();
      current = before.get();
    }
    return current.getCompactedRevision() > 1
        ? compacted(changes, current.getCompactedRevision())
        : new KeyChanges(
            changes,
            0,
            0,
            changes.isEmpty() ? "No earlier revision had it." : "This is its whole history.");
  }

  private static KeyChanges compacted(List<Change> changes, long revision) {
    return new KeyChanges(
        changes,
        0,
        revision,
        "The history before revision %s is compacted. With a continuous backup, 'palisade rewind --archive' reaches further."
            .formatted(revision));
  }

  /**
   * @param before with version 0 if the key did not exist; null if that revision is compacted
   */
  private static Change change(
      KeyValue made, @Nullable KeyValue before, boolean isLeasedNow, UndoCommand undo) {
    String action =
        made.getVersion() == 0
            ? "deleted"
            : made.getCreateRevision() == made.getModRevision() ? "created" : "changed";
    ByteString value = made.getValue();
    ValueDiff diff =
        before == null ? ValueDiff.alone(value) : ValueDiff.between(before.getValue(), value);
    List<String> notes = new ArrayList<>();
    if (diff.isCut()) {
      notes.add("Only a part is shown.");
    }
    if (before != null && action.equals("changed") && before.getValue().equals(value)) {
      notes.add("The value stayed the same.");
    }
    String command = null;
    if (before == null) {
      notes.add("No difference and no undo: the revision before it is compacted.");
    } else if (isLeasedNow || before.getLease() != 0) {
      notes.add("No undo: rewind leaves keys with a lease alone.");
    } else {
      command = undo.backTo(made.getModRevision() - 1);
    }
    return new Change(
        action,
        made.getModRevision(),
        made.getHlc(),
        made.getVersion(),
        made.getLease(),
        value.size(),
        diff,
        command,
        notes);
  }
}
