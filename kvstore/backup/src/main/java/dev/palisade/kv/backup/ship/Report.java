package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the leader last found. Followers read it instead of listing the archive, and the next leader
 * goes on from it. docs/internals/formats.md describes the bytes.
 *
 * @param writtenMillis by the leader's wall clock
 * @param base that of the newest moment
 * @param logBytes of the pieces that end after the base, up to the newest moment
 * @param spoiled the objects that were damaged when they were read
 */
record Report(
    long writtenMillis,
    Restorable restorable,
    Base base,
    long logBytes,
    Scrub.Progress scrub,
    List<String> spoiled) {
  static final String NAME = "reports/check";
  private static final int NUMBERS = 11;

  /** Null if there is none, or it is damaged. */
  static @Nullable Report read(Archive archive) throws IOException {
    try {
      ByteBuffer in = ByteBuffer.wrap(archive.get(NAME));
      return new Report(
          in.getLong(),
          new Restorable(in.getLong(), in.getLong(), in.getLong()),
          new Base(in.getLong(), in.getLong()),
          in.getLong(),
          new Scrub.Progress(in.getLong(), in.getLong(), in.getLong(), in.getLong()),
          StandardCharsets.UTF_8.decode(in).toString().lines().toList());
    } catch (Archive.DamagedException | BufferUnderflowException e) {
      return null;
    }
  }

  void write(Archive archive) throws IOException {
    byte[] names = String.join("\n", spoiled).getBytes(StandardCharsets.UTF_8);
    ByteBuffer out =
        ByteBuffer.allocate(NUMBERS * Long.BYTES + names.length).putLong(writtenMillis);
    out.putLong(restorable.fromHlc()).putLong(restorable.hlc()).putLong(restorable.index());
    out.putLong(base.index()).putLong(base.hlc()).putLong(logBytes);
    out.putLong(scrub.passedMillis()).putLong(scrub.passedIndex());
    out.putLong(scrub.begunIndex()).putLong(scrub.reachedIndex());
    archive.put(NAME, out.put(names).array());
  }

  /** Whether its newest moment is in this node's log. */
  boolean isOf(OwnLog log) throws IOException {
    return log.hlcAt(restorable.index()).filter(hlc -> hlc == restorable.hlc()).isPresent();
  }
}
