package dev.palisade.cli.base;

import dev.palisade.kv.server.config.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads passwords, tokens and backup keys: as {@link SavedText}, with or without line ends. No
 * message shows the content.
 */
public final class SecretFile {
  private static final int MOST_BYTES = 1 << 20;

  private SecretFile() {}

  /** The lines that are not blank, with their spaces: those may belong to a password. */
  public static List<String> lines(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return lines(in, file.toString());
    }
  }

  /**
   * The same from a stream.
   *
   * @param source names the stream in messages
   */
  public static List<String> lines(InputStream in, String source) throws IOException {
    try {
      byte[] bytes = in.readNBytes(MOST_BYTES + 1);
      if (bytes.length > MOST_BYTES) {
        throw new IOException("it is larger than 1 MiB; expected one line with a secret");
      }
      return SavedText.decode(bytes).lines().filter(line -> !line.isBlank()).toList();
    } catch (IOException e) {
      throw Reasons.whileTrying(source, e);
    }
  }
}
