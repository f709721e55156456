package dev.palisade.kv.rocks;

import dev.palisade.kv.state.StateSummary;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.Membership;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder of complete snapshots. Each has its own folder {@code index-term}, which gets this
 * name once its content is durable, and loses it before anything in it is deleted. Thread-safe;
 * slow work runs outside the lock.
 */
final class SnapshotFolder {
  /** The name of a snapshot that is being created or deleted; removed at the start. */
  static final String DRAFT = ".tmp";

  /** The name of a snapshot with an unreadable manifest, until another one is taken. */
  private static final String UNREADABLE = "unreadable-";

  private static final Logger LOG = LoggerFactory.getLogger("palisade.snapshots");

  /** A node that waits for the parts asks for them repeatedly; they are not read each time. */
  private static final long TRUSTED_NANOS = 60_000_000_000L;

  /** Nobody waits until a larger snapshot is read: it is checked while it is sent. */
  static final long LARGE_BYTES = FileChecks.AGAIN_BYTES;

  /** A complete snapshot, and when its bytes were last checked, if ever. */
  private static final class Kept {
    final SnapshotManifest manifest;
    final Path folder;
    volatile @Nullable Long checkedNanos;
    volatile boolean isDoubtful;

    /** Of a snapshot that was taken here, only the new files were checked. */
    boolean wasFetched;

    final SentParts sent;
    int pins;

    Kept(SnapshotManifest manifest, Path folder) {
      this.manifest = manifest;
      this.folder = folder;
      sent = new SentParts(manifest.parts());
    }

    boolean isLarge() {
      return manifest.totalBytes() > LARGE_BYTES;
    }

    boolean wasJustChecked() {
      Long checked = checkedNanos;
      return checked != null && System.nanoTime() - checked < TRUSTED_NANOS;
    }
  }

  private final Path folder;
  private final TreeMap<Long, Kept> kept = new TreeMap<>();

  /** The live database shares its files, so the next snapshot must check them all. */
  private final AtomicBoolean hasFoundDamage = new AtomicBoolean();

  private SnapshotFolder(Path folder) {
    this.folder = folder;
  }

  /**
   * Reads the existing snapshots. Removes those that were being created or deleted, and sets
   * unreadable ones aside.
   */
  static SnapshotFolder open(Path folder) throws IOException {
    DurableFiles.createFolder(folder);
    SnapshotFolder snapshots = new SnapshotFolder(folder);
    for (String name : DurableFiles.names(folder)) {
      Path path = folder.resolve(name);
      if (name.endsWith(DRAFT)) {
        DurableFiles.delete(path);
      } else if (name.matches("\\d+-\\d+")) {
        snapshots.take(name, path);
      }
    }
    return snapshots;
  }

  private void take(String name, Path path) throws IOException {
    try {
      SnapshotManifest manifest = SnapshotFiles.read(path);
      if (!manifest.snapshot().reference().equals(name)) {
        throw new IOException("its manifest is that of " + manifest.snapshot().reference());
      }
      kept.put(manifest.snapshot().index(), new Kept(manifest, path));
    } catch (IOException e) {
      Path aside = folder.resolve(UNREADABLE + name);
      LOG.warn(
          "cannot use snapshot {}: {}; keeping it as {} until the next snapshot",
          name,
          e.getMessage(),
          aside);
      DurableFiles.delete(aside);
      DurableFiles.rename(path, aside);
    }
  }

  /** Deletes the snapshots that {@link #open} set aside. */
  void deleteUnreadable() throws IOException {
    for (String name : DurableFiles.names(folder)) {
      if (name.startsWith(UNREADABLE)) {
        DurableFiles.delete(folder.resolve(name));
      }
    }
  }

  /** The path of a new folder for a snapshot that is being created. */
  Path draft(String name) throws IOException {
    Path draft = folder.resolve(name + DRAFT);
    DurableFiles.delete(draft);
    return draft;
  }

  synchronized @Nullable Snapshot newest() {
    return kept.isEmpty() ? null : kept.lastEntry().getValue().manifest.snapshot();
  }

  /** The size of the tables and blob files of all snapshots; a file that they share counts once. */
  synchronized long fileBytes() {
    return kept.values().stream()
        .flatMap(each -> each.manifest.parts().stream())
        .filter(part -> FileChecks.neverChanges(part.name()))
        .distinct()
        .mapToLong(Part::bytes)
        .sum();
  }

  synchronized Optional<SnapshotManifest> manifest(String reference) {
    return Optional.ofNullable(find(reference)).map(found -> found.manifest);
  }

  Path folder(SnapshotManifest manifest) {
    return folder.resolve(manifest.snapshot().reference());
  }

  /**
   * The files of a draft that an earlier snapshot has too, by name; none after one was found
   * damaged.
   */
  Map<String, Part> knownIn(Path draft) throws IOException {
    Map<Object, Part> earlier = hasFoundDamage.getAndSet(false) ? Map.of() : knownFiles();
    Map<String, Part> known = new HashMap<>();
    for (String name : DurableFiles.names(draft)) {
      BasicFileAttributes attributes =
          Files.readAttributes(draft.resolve(name), BasicFileAttributes.class);
      Part same = attributes.fileKey() == null ? null : earlier.get(attributes.fileKey());
      if (same != null && same.name().equals(name) && same.bytes() == attributes.size()) {
        known.put(name, same);
      }
    }
    return known;
  }

  /** Creates the manifest for the files in a draft and the state in them. */
  static SnapshotManifest survey(
      Path draft, Map<String, Part> known, Membership initial, Runnable pause) throws IOException {
    List<Part> parts = new ArrayList<>();
    for (String name : DurableFiles.names(draft)) {
      Path file = draft.resolve(name);
      if (known.get(name) instanceof Part same) {
        parts.add(same);
        continue;
      }
      if (!FileChecks.neverChanges(name)) {
        DurableFiles.sync(file); // RocksDB syncs each table before it uses it.
      }
      parts.add(new Part(name, Files.size(file), DurableFiles.crc32c(file, pause)));
    }
    DurableFiles.sync(draft);
    StateSummary summary = SnapshotFiles.summary(draft);
    ByteBuffer payload = summary.membership();
    Membership membership = payload == null ? initial : MembershipCodec.decode(payload);
    Snapshot snapshot =
        new Snapshot(summary.applied(), membership, SnapshotManifest.nameOf(summary.applied()));
    return new SnapshotManifest(snapshot, SnapshotFiles.stateOf(summary), parts);
  }

  /**
   * Adds a draft whose parts are durable to the complete snapshots. If there already is a snapshot
   * of the same entry, this keeps it and deletes the draft.
   */
  Snapshot add(SnapshotManifest manifest, Path draft, boolean wasFetched) throws IOException {
    Path target = folder(manifest);
    Kept same = lookUp(manifest.snapshot().reference());
    if (same != null) {
      DurableFiles.delete(draft);
      return same.manifest.snapshot();
    }
    DurableFiles.delete(target); // This belongs to a snapshot that was unreadable.
    DurableFiles.replace(draft.resolve(SnapshotManifest.NAME), manifest.encode());
    DurableFiles.rename(draft, target);
    Kept added = new Kept(manifest, target);
    added.wasFetched = wasFetched;
    added.checkedNanos =
        System.nanoTime(); // Its new bytes were checked just now, or when they arrived.
    synchronized (this) {
      kept.put(manifest.snapshot().index(), added);
    }
    return manifest.snapshot();
  }

  /**
   * Whether a snapshot exists and may be sent. Reads all of a small one, unless that was done
   * recently.
   */
  boolean isWhole(String reference) throws IOException {
    Kept found = lookUp(reference);
    return (found != null && !found.isDoubtful && (found.isLarge() || found.wasJustChecked()))
        || verifyOrDelete(reference);
  }

  /**
   * Whether a snapshot exists and is intact. Reads all of it, unless it is large and has just
   * arrived.
   */
  boolean mayRestore(String reference) throws IOException {
    Kept found = lookUp(reference);
    return (found != null
            && !found.isDoubtful
            && found.isLarge()
            && found.wasFetched
            && found.wasJustChecked())
        || verifyOrDelete(reference);
  }

  /** Returns false if these bytes show that their part is damaged. */
  boolean maySend(String reference, String part, long offset, ByteBuffer bytes) {
    Kept found = lookUp(reference);
    if (found == null || found.sent.add(part, offset, bytes)) {
      return true;
    }
    doubt(reference);
    return false;
  }

  /** Has this snapshot read before it is sent again. */
  void doubt(String reference) {
    Kept found = lookUp(reference);
    if (found != null) {
      found.isDoubtful = true;
      hasFoundDamage.set(true);
    }
  }

  /** Whether a snapshot exists and is intact. Reads all of it, and deletes it if it is damaged. */
  private boolean verifyOrDelete(String reference) throws IOException {
    Kept found = lookUp(reference);
    if (found == null) {
      return false;
    }
    String defect = SnapshotFiles.defect(found.folder, found.manifest.parts());
    if (defect == null) {
      found.checkedNanos = System.nanoTime();
      found.isDoubtful = false;
      return true;
    }
    hasFoundDamage.set(true);
    LOG.error("deleting snapshot {}, which is damaged: {}", reference, defect);
    remove(found);
    return false;
  }

  Optional<List<Part>> parts(String reference) {
    return Optional.ofNullable(lookUp(reference)).map(found -> found.manifest.parts());
  }

  /** The file of a part, to send it; null if there is none. */
  @Nullable Path file(String reference, String part) {
    Kept found = lookUp(reference);
    if (found == null
        || found.manifest.parts().stream().noneMatch(each -> each.name().equals(part))) {
      return null;
    }
    // A node that asks for the parts again received damaged bytes or was interrupted: check them
    // again.
    found.checkedNanos = null;
    return found.folder.resolve(part);
  }

  /** Keeps a snapshot until {@link #unpin}; returns false if it does not exist. */
  synchronized boolean pin(String reference) {
    Kept found = find(reference);
    if (found != null) {
      found.pins++;
    }
    return found != null;
  }

  synchronized void unpin(String reference) {
    Kept found = find(reference);
    if (found != null) {
      found.pins--;
      Invariant.check(
          found.pins >= 0, () -> "snapshot " + reference + " is unpinned once for each pin");
    }
  }

  /** Deletes all snapshots except the newest, pinned ones, and these. */
  void deleteOld(Set<String> lent) throws IOException {
    List<Kept> old;
    synchronized (this) {
      long newest = kept.isEmpty() ? 0 : kept.lastKey();
      old =
          kept.headMap(newest).values().stream()
              .filter(each -> each.pins == 0)
              .filter(each -> !lent.contains(each.manifest.snapshot().reference()))
              .toList();
    }
    for (Kept each : old) {
      remove(each);
    }
  }

  /** Deletes this snapshot if it exists. */
  void drop(String reference) throws IOException {
    Kept found = lookUp(reference);
    if (found != null) {
      remove(found);
    }
  }

  private void remove(Kept old) throws IOException {
    synchronized (this) {
      kept.remove(old.manifest.snapshot().index(), old);
    }
    discard(old.folder);
  }

  private void discard(Path snapshotFolder) throws IOException {
    Path trash = folder.resolve("old-" + snapshotFolder.getFileName() + DRAFT);
    DurableFiles.delete(trash);
    try {
      DurableFiles.rename(snapshotFolder, trash);
    } catch (NoSuchFileException e) {
      return;
    }
    DurableFiles.deleteSlowly(trash);
  }

  /** The parts of all snapshots, by their identity in the file system. */
  private Map<Object, Part> knownFiles() throws IOException {
    List<Kept> all;
    synchronized (this) {
      all = List.copyOf(kept.values());
    }
    Map<Object, Part> known = new HashMap<>();
    for (Kept each : all) {
      for (Part part : each.manifest.parts()) {
        Path file = each.folder.resolve(part.name());
        Object key =
            Files.exists(file)
                ? Files.readAttributes(file, BasicFileAttributes.class).fileKey()
                : null;
        if (key != null && FileChecks.neverChanges(part.name())) {
          known.put(key, part);
        }
      }
    }
    return known;
  }

  private synchronized @Nullable Kept lookUp(String reference) {
    return find(reference);
  }

  private @Nullable Kept find(String reference) {
    return kept.values().stream()
        .filter(each -> each.manifest.snapshot().reference().equals(reference))
        .findFirst()
        .orElse(null);
  }
}
