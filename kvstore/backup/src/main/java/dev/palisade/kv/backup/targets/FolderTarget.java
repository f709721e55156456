package dev.palisade.kv.backup.targets;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.SystemErrors;
import dev.palisade.raft.jobs.Jobs;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** Objects as files. It never creates its root, which would hide a volume that is not mounted. */
final class FolderTarget implements ArchiveTarget {
  private final Path root;
  private final Drafts drafts;

  FolderTarget(Path root, Jobs jobs) {
    drafts = new Drafts(jobs);
    this.root = root;
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    requireRoot();
    Path file = root.resolve(name);
    try {
      DurableFiles.createFolder(Objects.requireNonNull(file.getParent()));
      DurableFiles.replace(file, drafts.next(file), new ByteArrayInputStream(content)::transferTo);
    } catch (IOException e) {
      throw isFull(e, content.length) ? new Archive.FullException(root + ": " + e.getMessage()) : e;
    }
  }

  /** A network file system may report another error, so the room that is left counts too. */
  boolean isFull(IOException failure, long wantedBytes) {
    File volume = root.toFile();
    return SystemErrors.isNoSpace(failure)
        || (volume.getTotalSpace() > 0 && volume.getUsableSpace() <= wantedBytes);
  }

  @Override
  public byte[] get(String name) throws IOException {
    try (InputStream in = Files.newInputStream(root.resolve(name))) {
      return in.readNBytes(MOST_BYTES);
    } catch (NoSuchFileException e) {
      requireRoot();
      throw new Archive.DamagedException(name, "is missing");
    }
  }

  @Override
  public List<Archive.Item> list(String folder, String after, int most) throws IOException {
    List<Archive.Item> items = new ArrayList<>();
    String from = after;
    while (items.size() < most) {
      int wanted = most - items.size();
      List<String> names = names(folder, from, wanted);
      for (String name : names) {
        try {
          items.add(new Archive.Item(name, Files.size(root.resolve(name))));
        } catch (NoSuchFileException deleted) {
          requireRoot(); // A later file takes its place: a short list would mean the folder's end.
        }
      }
      if (names.size() < wanted) {
        break;
      }
      from = names.getLast();
    }
    return items;
  }

  private List<String> names(String folder, String after, int most) throws IOException {
    TreeSet<String> first = new TreeSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(folder))) {
      for (Path file : files) {
        String name = folder + file.getFileName();
        if (name.compareTo(after) > 0
            && !Drafts.isDraft(name)
            && first.add(name)
            && first.size() > most) {
          first.pollLast();
        }
      }
    } catch (NoSuchFileException e) {
      requireRoot();
    } catch (DirectoryIteratorException e) {
      throw new IOException("cannot list " + root.resolve(folder), e);
    }
    return List.copyOf(first);
  }

  @Override
  public List<String> folders() throws IOException {
    requireRoot();
    return DurableFiles.names(root);
  }

  @Override
  public void delete(String name) throws IOException {
    requireRoot();
    Files.deleteIfExists(root.resolve(name));
  }

  private void requireRoot() throws IOException {
    if (!Files.isDirectory(root)) {
      throw new IOException(root + " is not a folder; create it, or mount its volume");
    }
  }
}
