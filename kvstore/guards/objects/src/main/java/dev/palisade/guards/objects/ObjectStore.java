package dev.palisade.guards.objects;

import java.io.IOException;
import java.util.Optional;

/**
 * The operations that the guard needs of an object store. {@link HttpObjectStore} implements them
 * over HTTP; with a vendor's library they are two short methods.
 */
public interface ObjectStore {
  /**
   * An object as it is now.
   *
   * @param version the ETag, unchanged
   * @param token the fencing token in its metadata; 0 if it has none
   */
  record Stored(String version, long token) {}

  /** How a conditional write ended. */
  enum Answer {
    /** The object was written. */
    STORED,
    /** The condition did not hold: 412, or 404 when a certain version was expected. */
    LOST,
    /** It may or may not be written: 409, 429, 5xx or no answer. */
    UNKNOWN
  }

  /** The object at a key; empty if there is none. */
  Optional<Stored> head(String key) throws IOException;

  /**
   * Writes an object with a token in its metadata, on a condition. Send the request once, with the
   * library's retries off: a repeat of a write that was stored looks like {@link Answer#LOST}.
   *
   * @param expected the version to replace; empty if there must be no such object
   * @throws IOException if the request cannot succeed, for example for lack of permission
   */
  Answer put(String key, byte[] content, long token, Optional<String> expected) throws IOException;
}
