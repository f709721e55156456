package dev.palisade.kv.backup.targets;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.rocks.DurableFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;

/** Objects as files. It never creates its root, which would hide a volume that is not mounted. */
record FolderTarget(Path root) implements ArchiveTarget {
  @Override
  public void put(String name, byte[] content) throws IOException {
    requireRoot();
    Path file = root.resolve(name);
    Path folder = Objects.requireNonNull(file.getParent());
    DurableFiles.createFolder(folder);
    Path draft = folder.resolve(file.getFileName() + "." + UUID.randomUUID() + ".tmp");
    try {
      try (FileOutputStream out = new FileOutputStream(draft.toFile())) {
        out.write(content);
        out.getFD().sync();
      }
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
    DurableFiles.sync(folder);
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
    TreeSet<String> first = new TreeSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(folder))) {
      for (Path file : files) {
        String name = folder + file.getFileName();
        if (name.compareTo(after) > 0 && first.add(name) && first.size() > most) {
          first.pollLast();
        }
      }
    } catch (NoSuchFileException e) {
      requireRoot();
    } catch (DirectoryIteratorException e) {
      throw new IOException("cannot list " + root.resolve(folder), e);
    }
    return first.stream()
        .map(name -> new Archive.Item(name, root.resolve(name).toFile().length()))
        .toList();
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
