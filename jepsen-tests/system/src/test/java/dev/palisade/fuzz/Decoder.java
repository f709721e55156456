package dev.palisade.fuzz;

import java.io.IOException;
import java.util.List;

/** A decoder, and how to check what it promises. */
public interface Decoder {
  /**
   * Decodes bytes from anywhere. A promise is broken if this throws anything.
   *
   * @return whether the decoder accepted them; false if it refused them in the documented way
   */
  boolean accepts(byte[] input) throws IOException;

  /** Inputs that it accepts. The search starts from them. */
  List<byte[]> examples() throws IOException;

  /** Says which promise is broken, unless it holds. */
  static void check(boolean holds, String promise) {
    if (!holds) {
      throw new AssertionError("broken: " + promise);
    }
  }
}
