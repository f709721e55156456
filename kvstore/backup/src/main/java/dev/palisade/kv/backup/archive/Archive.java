package dev.palisade.kv.backup.archive;

import java.io.IOException;
import java.util.List;

/**
 * Named objects outside the cluster; a port. A name has parts that slashes separate. A call that
 * fails may still take effect, even much later, and one that succeeds may take effect again.
 */
public interface Archive extends AutoCloseable {
  /** No object is larger. */
  int MOST_BYTES = 16 << 20;

  /** An object, and how many bytes {@link #get} returns for it. */
  record Item(String name, long bytes) {}

  /** An object is missing, or its bytes are not those that were written. */
  final class DamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String name;

    public DamagedException(String name, String what) {
      super(name + " " + what);
      this.name = name;
    }

    /** The name of the object, without the folder of its cluster. */
    public String object() {
      return name.substring(name.lastIndexOf('/', name.lastIndexOf('/') - 1) + 1);
    }
  }

  /** The target has no room for an object. */
  final class FullException extends IOException {
    private static final long serialVersionUID = 1L;

    public FullException(String message) {
      super(message);
    }
  }

  /** Writes a whole object durably, or nothing. */
  void put(String name, byte[] content) throws IOException;

  /**
   * Reads an object.
   *
   * @throws DamagedException if it is missing or damaged
   */
  byte[] get(String name) throws IOException;

  /**
   * The first objects of a folder whose names come after this one, ascending.
   *
   * @param folder ends with a slash
   */
  List<Item> list(String folder, String after, int most) throws IOException;

  /** Deletes an object, if it exists. */
  void delete(String name) throws IOException;

  @Override
  default void close() {}
}
