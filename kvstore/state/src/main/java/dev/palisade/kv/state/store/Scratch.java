package dev.palisade.kv.state.store;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Bytes that a read keeps outside the heap until it closes this. One thread at a time. */
public interface Scratch extends AutoCloseable {
  /**
   * Adds a block that is not empty, and returns its position.
   *
   * @throws ScratchFullException if there is no room for it
   */
  long append(byte[] block);

  /** Reads a part of one block. */
  byte[] read(long position, int bytes);

  @Override
  void close();

  /** For a store that is in the heap itself. */
  static Scratch inHeap() {
    TreeMap<Long, byte[]> blocks = new TreeMap<>();
    return new Scratch() {
      private long end;

      @Override
      public long append(byte[] block) {
        blocks.put(end, block);
        end += block.length;
        return end - block.length;
      }

      @Override
      public byte[] read(long position, int bytes) {
        Map.Entry<Long, byte[]> block = Objects.requireNonNull(blocks.floorEntry(position));
        int from = (int) (position - block.getKey());
        return Arrays.copyOfRange(block.getValue(), from, from + bytes);
      }

      @Override
      public void close() {
        blocks.clear();
      }
    };
  }
}
