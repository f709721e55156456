package dev.palisade.fuzz;

import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Changes inputs as a fuzzer does, but the same way in every run. */
final class Mutations {
  private static final int MOST_BYTES_MOVED = 64;

  /** The numbers at which decoders fail. */
  private static final long[] EDGES = {
    0,
    1,
    2,
    127,
    128,
    255,
    256,
    65_535,
    65_536,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE,
    -1,
    Long.MAX_VALUE,
    Long.MIN_VALUE
  };

  private final List<byte[]> inputs;
  private final Random random;

  /**
   * @param inputs to change, at least one
   */
  Mutations(List<byte[]> inputs, long seed) {
    this.inputs = inputs;
    this.random = new Random(seed);
  }

  /** One of the inputs, with one to four changes. */
  byte[] next() {
    byte[] bytes = any().clone();
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      bytes = changed(bytes);
    }
    return bytes;
  }

  private byte[] any() {
    return inputs.get(random.nextInt(inputs.size()));
  }

  private byte[] changed(byte[] bytes) {
    if (bytes.length == 0) {
      return any().clone();
    }
    int at = random.nextInt(bytes.length);
    int end = at + 1 + random.nextInt(Math.min(bytes.length - at, MOST_BYTES_MOVED));
    switch (random.nextInt(7)) {
      case 0 -> bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      case 1 -> bytes[at] = (byte) random.nextInt();
      case 2 -> putEdge(bytes, at);
      case 3 -> {
        return spliced(bytes, at, end, new byte[0]);
      }
      case 4 -> {
        return spliced(bytes, at, at, Arrays.copyOfRange(bytes, at, end));
      }
      case 5 -> {
        return Arrays.copyOf(bytes, at);
      }
      default -> {
        byte[] other = any();
        int from = other.length == 0 ? 0 : random.nextInt(other.length);
        int to = Math.min(other.length, from + MOST_BYTES_MOVED);
        return spliced(bytes, at, end, Arrays.copyOfRange(other, from, to));
      }
    }
    return bytes;
  }

  /** Overwrites 1, 2, 4 or 8 bytes. */
  private void putEdge(byte[] bytes, int at) {
    long edge = EDGES[random.nextInt(EDGES.length)];
    int width = 1 << random.nextInt(4);
    for (int i = 0; i < width && at + i < bytes.length; i++) {
      bytes[at + i] = (byte) (edge >>> Byte.SIZE * (width - 1 - i));
    }
  }

  /** With {@code inner} instead of the bytes [from, to). */
  private static byte[] spliced(byte[] bytes, int from, int to, byte[] inner) {
    byte[] result = Arrays.copyOf(bytes, bytes.length - (to - from) + inner.length);
    System.arraycopy(inner, 0, result, from, inner.length);
    System.arraycopy(bytes, to, result, from + inner.length, bytes.length - to);
    return result;
  }
}
