package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@value #NAME}. If it exists, the state next to it was found to be wrong, and no process
 * opens that state again. It contains the reason, for people. A quarantine moves it away together
 * with the state.
 */
public final class Condemned {
  static final String NAME = "CONDEMNED";

  private Condemned() {}

  /** Condemns the state in this folder; durable when this returns. */
  static void mark(Path folder, String reason) {
    try {
      byte[] text = (reason + "\n").getBytes(StandardCharsets.UTF_8);
      DurableFiles.replace(folder.resolve(NAME), ByteBuffer.wrap(text));
    } catch (IOException e) {
      throw new StoreException(
          "cannot mark the state in " + folder + " as damaged: " + e.getMessage(), e);
    }
  }

  /**
   * Does nothing unless the state in this folder is condemned.
   *
   * @throws StateDamagedException with the reason, if it is
   */
  public static void check(Path folder) throws IOException {
    Path file = folder.resolve(NAME);
    if (Files.exists(file)) {
      String reason = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
      throw new StateDamagedException(
          "the state in " + folder + " was found damaged earlier: " + reason, null);
    }
  }
}
