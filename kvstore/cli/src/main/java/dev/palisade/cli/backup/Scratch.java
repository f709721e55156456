package dev.palisade.cli.backup;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.local.AtExit;
import dev.palisade.kv.rocks.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary folder, which Ctrl-C removes too. */
public final class Scratch implements AutoCloseable {
  private final Path folder;
  private final AtExit atExit;

  /** Creates one in $TMPDIR, or where the system keeps such folders. */
  public Scratch(GlobalOptions options) throws IOException {
    this(
        Path.of(
            options
                .environment()
                .variables()
                .getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir"))));
  }

  public Scratch(Path parent) throws IOException {
    folder = Files.createTempDirectory(parent, "palisade-");
    atExit = new AtExit(this::remove);
  }

  public Path resolve(String name) {
    return folder.resolve(name);
  }

  private void remove() {
    try {
      DurableFiles.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    atExit.close();
    remove();
  }
}
