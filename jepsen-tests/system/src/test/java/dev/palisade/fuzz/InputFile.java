package dev.palisade.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A temporary file for decoders that read files. It stays open, which makes it much faster. */
public final class InputFile {
  private final Path path;
  private final FileChannel channel;

  /** Creates an empty one, which is deleted when this process ends. */
  public InputFile() {
    try {
      path = Files.createTempFile("palisade-fuzz", ".input");
      path.toFile().deleteOnExit();
      channel = FileChannel.open(path, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The file, with this content alone. */
  public Path with(byte[] content) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(content);
    while (bytes.hasRemaining()) {
      channel.write(bytes, bytes.position());
    }
    channel.truncate(content.length);
    return path;
  }
}
