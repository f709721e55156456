package dev.palisade.kv.migration.folder;

import dev.palisade.kv.migration.log.EtcdLog;
import dev.palisade.kv.rocks.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves etcd's files to where no tool takes them for a live store, and blocks their old places. It
 * only renames them, and each step can be repeated after a crash.
 *
 * <pre>
 * outdated-etcd/       snap/ and wal/ as etcd left them
 * member/snap          a link to nowhere, so nobody reads or creates a database
 * member/wal/7f….wal   a note, also in a separate wal-dir; etcd takes it for a log, and fails
 * </pre>
 *
 * <p>With a file in place of the link, release 0.3.0 would see an unreadable database and refuse
 * its node. Without the note, it would start empty after losing its node.
 */
record OutdatedFiles(EtcdFolder folder) {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final String NAME = "outdated-etcd";
  private static final Path NOWHERE = Path.of("taken-over/by-palisade");
  private static final Pattern OF_ETCD =
      Pattern.compile("db|[01]\\.tmp|[0-9a-f-]+\\.(snap|snap\\.db|wal)(\\.broken)?");
  private static final String NOTE =
      """
      Palisade has taken this member over, and moved etcd's files to 'outdated-etcd'. They lack
      all later writes. This file keeps etcd from starting empty. To back up, run
      'etcdctl snapshot save'. To go back to etcd, run 'palisade snapshot to-etcd'.
      """;

  /** Whether anything shows that the files were moved. */
  boolean hasTraces() {
    return Files.exists(folder.data().resolve(NAME))
        || isBlocked(folder.snap())
        || Files.exists(innerWal().resolve(EtcdLog.NOTE))
        || Files.exists(folder.wal().resolve(EtcdLog.NOTE));
  }

  void move() throws IOException {
    folder.requireStopped();
    move(folder.snap());
    move(innerWal());
    blockMember();
    if (Files.isDirectory(folder.wal())) {
      leaveNoteIn(folder.wal());
      moveWithin(folder.wal());
    }
  }

  void blockMember() throws IOException {
    DurableFiles.createFolder(member());
    boolean hasSnap = Files.isDirectory(folder.snap());
    Path link = hasSnap ? folder.database() : folder.snap();
    if (Files.notExists(link, LinkOption.NOFOLLOW_LINKS)) {
      Files.createSymbolicLink(link, NOWHERE);
      DurableFiles.sync(hasSnap ? folder.snap() : member());
    }
    leaveNoteIn(innerWal());
  }

  /** The files stay on their volume, and a mount point or a link stays in its place. */
  private void move(Path part) throws IOException {
    if (!filesIn(part).isEmpty()
        && (Files.isSymbolicLink(part)
            || !(tryRename(part, folder.data()) || tryRename(part, member())))) {
      moveWithin(part);
    }
  }

  /** Only the attempt shows a bind mount. */
  private boolean tryRename(Path part, Path home) throws IOException {
    Path outdated = home.resolve(NAME);
    DurableFiles.createFolder(outdated);
    Path target = unusedName(outdated, part);
    try {
      DurableFiles.rename(part, target);
    } catch (FileSystemException crossesAMount) {
      if (DurableFiles.names(outdated).isEmpty()) {
        Files.delete(outdated);
      }
      return false;
    }
    DurableFiles.sync(member());
    logMove(part, target);
    return true;
  }

  private static void moveWithin(Path part) throws IOException {
    List<Path> files = filesIn(part);
    if (files.isEmpty()) {
      return;
    }
    Path outdated = part.resolve(NAME);
    DurableFiles.createFolder(outdated);
    for (Path file : files) {
      DurableFiles.rename(file, unusedName(outdated, file));
    }
    DurableFiles.sync(part);
    logMove(part, outdated);
  }

  private static List<Path> filesIn(Path part) throws IOException {
    return DurableFiles.names(part).stream()
        .filter(name -> OF_ETCD.matcher(name).matches() && !name.equals(EtcdLog.NOTE))
        .map(part::resolve)
        .filter(file -> !isBlocked(file))
        .toList();
  }

  /** The files of an earlier takeover stay too. */
  private static Path unusedName(Path outdated, Path source) {
    Path target = outdated.resolve(source.getFileName());
    for (int number = 2; Files.exists(target, LinkOption.NOFOLLOW_LINKS); number++) {
      target = outdated.resolve(source.getFileName() + "." + number);
    }
    return target;
  }

  private static void leaveNoteIn(Path wal) throws IOException {
    if (!Files.exists(wal.resolve(EtcdLog.NOTE))) {
      DurableFiles.createFolder(wal);
      DurableFiles.replace(wal.resolve(EtcdLog.NOTE), StandardCharsets.UTF_8.encode(NOTE));
    }
  }

  private static boolean isBlocked(Path place) {
    return Files.isSymbolicLink(place) && Files.notExists(place);
  }

  private static void logMove(Path from, Path to) {
    LOG.info("moved etcd's outdated files from {} to {}; you may delete them there", from, to);
  }

  private Path member() {
    return folder.data().resolve("member");
  }

  private Path innerWal() {
    return member().resolve("wal");
  }
}
