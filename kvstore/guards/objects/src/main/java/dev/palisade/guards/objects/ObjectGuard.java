package dev.palisade.guards.objects;

import dev.palisade.client.FenceToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Keeps a holder that lost its lock from replacing objects.
 *
 * <pre>{@code
 * ObjectGuard guard = new ObjectGuard(store);
 * guard.put("reports/today.json", nonce -> json(rows, nonce), lock.token());
 * }</pre>
 *
 * <p>Each object carries the token that wrote it. A write reads the object, is refused if its token
 * is higher, and otherwise replaces exactly the version that it read. So no other write in between
 * goes unnoticed.
 *
 * <p>The store compares versions by their ETags, and most stores derive the ETag from the content
 * alone, as S3 does by default. If the next holder wrote what was there before, the old one's late
 * write would replace it. So the content contains a nonce, a text that differs with each write.
 * Only a store that gives each write a new ETag can take {@linkplain #put(String, byte[],
 * FenceToken) any bytes}.
 *
 * <p>Before its first write, the guard {@linkplain #verifyStore tests the store} with the object
 * {@code .palisade-probe}, so every writer needs the right to read and write that. An object
 * without a token may mean that the store has begun to lose tokens, so the guard tests that again
 * before it replaces one.
 *
 * <p>The guard protects each object separately: until the new holder has written to an object, the
 * old one still can. Never delete a guarded object, since its token would go with it; replace it
 * with a placeholder. Safe for many threads.
 */
public final class ObjectGuard {
  private static final String PROBE = ".palisade-probe";
  private static final byte[] PROBE_CONTENT =
      "conditions are kept".getBytes(StandardCharsets.UTF_8);
  private static final FenceToken PROBE_TOKEN = new FenceToken("probe", 1);
  private static final String NO_VERSION = "\"00000000000000000000000000000000\"";
  private static final int ATTEMPTS = 10;
  private static final long FIRST_PAUSE_MILLIS = 20;

  private final ObjectStore store;

  /** Whether the store has passed its last test. */
  private volatile boolean isVerified;

  /** Whether two writes of the same bytes were seen to have different versions. */
  private volatile boolean isEachVersionNew;

  /** A guard for the objects of this store. */
  public ObjectGuard(ObjectStore store) {
    this.store = store;
  }

  /**
   * Makes sure that the store honours conditional writes and returns an object's token. Some stores
   * accept the headers and ignore them, and the guard would protect nothing. Writes an object named
   * {@code .palisade-probe}. The first put does this by itself; call it to fail earlier, at the
   * start.
   *
   * @throws IllegalStateException if the store ignores a condition or loses the token
   */
  public synchronized void verifyStore() throws IOException {
    isVerified = false;
    writeProbe();
    requireRefused(Optional.empty(), "If-None-Match: *");
    requireRefused(Optional.of(NO_VERSION), "If-Match");
    isVerified = true;
  }

  private void requireVerified() throws IOException {
    if (isVerified) {
      return;
    }
    synchronized (this) {
      if (!isVerified) {
        verifyStore();
      }
    }
  }

  /** Writes the probe with a condition that does not hold. */
  private void requireRefused(Optional<String> expected, String header) throws IOException {
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      switch (store.put(PROBE, PROBE_CONTENT, PROBE_TOKEN.token(), expected)) {
        case LOST -> {
          return;
        }
        case STORED ->
            throw new IllegalStateException(
                "this object store accepts the header '"
                    + header
                    + "' and ignores it, so it cannot keep a stale holder out; use a store with"
                    + " conditional writes");
        case UNKNOWN -> pause(attempt);
      }
    }
    throw new IOException("the object store did not answer a write with '" + header + "'");
  }

  /**
   * Writes an object unless a holder with a higher token has.
   *
   * @param content returns the bytes for a nonce of 36 ASCII characters. They must contain it as it
   *     is, where readers ignore it: in a comment, a field or the metadata of the format
   * @throws IllegalArgumentException if they do not, or the key is invalid; nothing was written
   * @throws IllegalStateException if the store ignores conditions or loses tokens; nothing was
   *     written
   * @throws StaleObjectException if a holder with a higher token has written
   * @throws IOException if the store gave no certain answer; the object may or may not be written
   */
  public void put(String key, Function<String, byte[]> content, FenceToken token)
      throws IOException {
    requireNotProbe(key);
    String nonce = UUID.randomUUID().toString();
    byte[] bytes = content.apply(nonce);
    if (!new String(bytes, StandardCharsets.ISO_8859_1).contains(nonce)) {
      throw new IllegalArgumentException(
          "the content of object '"
              + key
              + "' does not contain its nonce "
              + nonce
              + "; add it as plain text, for example in a comment");
    }
    requireVerified();
    write(key, bytes, token);
  }

  /**
   * Writes an object with exactly these bytes unless a holder with a higher token has. Only for
   * stores that give each write a new ETag, such as S3 Express One Zone, and S3 with encryption by
   * a KMS key. The first call tests this with an object named {@code .palisade-probe}.
   *
   * @throws IllegalStateException if the ETag depends on the content alone, or the store ignores
   *     conditions or loses tokens; nothing was written
   * @throws StaleObjectException if a holder with a higher token has written
   * @throws IOException if the store gave no certain answer; the object may or may not be written
   */
  public void put(String key, byte[] content, FenceToken token) throws IOException {
    requireNotProbe(key);
    requireVerified();
    if (!isEachVersionNew) {
      isEachVersionNew = !writeProbe().equals(writeProbe());
    }
    if (!isEachVersionNew) {
      throw new IllegalStateException(
          "object '"
              + key
              + "' was not written: this store derives the ETag from the content alone, so it cannot"
              + " keep a stale holder out; pass a function that adds a nonce to the content");
    }
    write(key, content, token);
  }

  private static void requireNotProbe(String key) {
    if (key.equals(PROBE)) {
      throw new IllegalArgumentException(
          "invalid object key '"
              + key
              + "': the guard tests the store with it; choose another key");
    }
  }

  /**
   * Writes the probe, reads its token back, and returns its version. Content and token never
   * change, so that guards of all versions can do this at the same time.
   */
  private synchronized String writeProbe() throws IOException {
    try {
      write(PROBE, PROBE_CONTENT, PROBE_TOKEN);
    } catch (ForbiddenException forbidden) {
      throw new IOException(
          ("cannot test the object store (%s); allow this program to read and write '%s', or end"
                  + " the bucket's URL with a folder in which it may write")
              .formatted(forbidden.getMessage(), PROBE),
          forbidden);
    }
    ObjectStore.Stored probe =
        store
            .head(PROBE)
            .orElseThrow(() -> new IOException("object '" + PROBE + "' was deleted during a test"));
    if (probe.token() != PROBE_TOKEN.token()) {
      throw new IllegalStateException(
          ("this object store loses tokens, so it cannot keep a stale holder out: object '%s' was"
                  + " written with token %d and read with %d; make sure that the store, proxies"
                  + " and your adapter keep the metadata %s")
              .formatted(PROBE, PROBE_TOKEN.token(), probe.token(), HttpObjectStore.TOKEN_HEADER));
    }
    return probe.version();
  }

  private void write(String key, byte[] content, FenceToken token) throws IOException {
    Optional<ObjectStore.Stored> seen = look(key, token);
    boolean mayBeWritten = false;
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      if (seen.isPresent() && seen.get().token() <= 0 && !key.equals(PROBE)) {
        writeProbe(); // Either no guard wrote the object, or the store lost its token.
      }
      ObjectStore.Answer answer =
          store.put(key, content, token.token(), seen.map(ObjectStore.Stored::version));
      if (answer == ObjectStore.Answer.STORED) {
        return;
      }
      if (answer == ObjectStore.Answer.UNKNOWN) {
        mayBeWritten = true;
        pause(attempt);
      } else if (key.equals(PROBE)) {
        pause(attempt); // All guards that start at the same time compete for the probe.
      }
      try {
        Optional<ObjectStore.Stored> now = look(key, token);
        if (seen.isPresent() && now.isEmpty()) {
          throw new StaleObjectException(key, token, 0);
        }
        // Written by this holder, by an earlier attempt perhaps, or by one before it.
        seen = now;
      } catch (StaleObjectException refusal) {
        throw mayBeWritten ? new StaleObjectException(refusal) : refusal;
      }
    }
    throw new IOException(
        mayBeWritten
            ? "object '%s' may or may not be written: no certain answer in %d attempts"
                .formatted(key, ATTEMPTS)
            : ("object '%s' was not written: the store refused the condition of %d attempts; either"
                    + " others keep writing it, or the store has a folder of this name")
                .formatted(key, ATTEMPTS));
  }

  private Optional<ObjectStore.Stored> look(String key, FenceToken token) throws IOException {
    Optional<ObjectStore.Stored> stored = store.head(key);
    if (stored.isEmpty()) {
      return stored;
    }
    long current = stored.get().token();
    if (current > token.token()) {
      throw new StaleObjectException(key, token, current);
    }
    return stored;
  }

  private static void pause(int attempt) throws IOException {
    try {
      long millis = FIRST_PAUSE_MILLIS * attempt;
      Thread.sleep(millis + ThreadLocalRandom.current().nextLong(millis));
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted; the object may or may not be written", interrupt);
    }
  }
}
