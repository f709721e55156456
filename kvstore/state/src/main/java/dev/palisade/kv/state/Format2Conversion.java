package dev.palisade.kv.state;

import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.fence.FenceHistoryRow;
import dev.palisade.kv.state.fence.FenceTable;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.RevisionLog;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.lease.Leases;
import dev.palisade.kv.state.session.AnswersRow;
import dev.palisade.kv.state.session.Sessions;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Writes a state of format 2 into an empty store, in today's format. Every version keeps its
 * revision, its timestamp and its numbers, and every session its answers. The result depends only
 * on the content of the old state, so all replicas of a restored backup get the same hash.
 */
final class Format2Conversion {
  private static final int BATCH_BYTES = 1 << 20;

  // Codes of outcomes in format 2. On disk: never renumber.
  private static final int GRANTED = 5;
  private static final int FENCED = 13;

  private final Format2State old;
  private final AppliedPosition position;
  private final Store store;
  private final StateHash hash = new StateHash(0, 0);
  private final RevisionLog log = new RevisionLog(hash);
  private final Keyspace keyspace;
  private final LeasedKeys noLeases;
  private Batch batch = new Batch();

  Format2Conversion(Format2State old, Store empty) {
    this.old = old;
    position = old.position();
    store = empty;
    keyspace = new Keyspace(store, hash, log);
    noLeases = new LeasedKeys(store, hash, new Leases(hash, 0, new MembershipRow(hash)));
  }

  /**
   * @throws StateDamagedException if the rows of the old state contradict each other
   */
  void run() {
    try (Store.Cursor versions = old.scan(Format2State.REVISIONS)) {
      copyCompacted(versions);
      long first = Math.max(position.compactedRevision, 1) + 1;
      for (long revision = first; revision <= position.revision; revision++) {
        repeat(revision, versions);
        writeOutIfFull();
      }
      if (versions.valid()) {
        throw RowDamage.contradiction("it has versions after revision " + position.revision);
      }
    }
    copyFences();
    copyProtections();
    copySessions();
    byte[] membership = old.store().get(Layout.MEMBERSHIP_KEY);
    if (membership != null) {
      put(Layout.MEMBERSHIP_KEY, membership);
    }
    writeOut();
    Sessions.addRows(store, hash);
    batch.put(Layout.FORMAT_KEY, Layout.formatRow());
    batch.put(Layout.POSITION_KEY, position.row(hash));
    writeOut();
  }

  /**
   * Keeps the last version of each key up to the compacted revision, unless it is a tombstone. The
   * others exist only if the old program stopped within a compaction.
   */
  private void copyCompacted(Store.Cursor versions) {
    for (; isAtOrBefore(versions, position.compactedRevision); versions.next()) {
      Version version = Format2State.versionOf(versions.key(), versions.value());
      byte[] latestKey = Layout.key(Layout.LATEST, version.key());
      byte[] latest = store.get(latestKey);
      if (latest != null) {
        Version before = Version.ofLatestRow(version.key(), latest);
        hash.subtractElement(before.digest().first(), before.digest().second());
        batch.delete(Layout.historyKey(before.key(), before.modRevision(), before.sub()));
        batch.delete(latestKey);
      }
      if (!version.isTombstone()) {
        put(
            Layout.historyKey(version.key(), version.modRevision(), version.sub()),
            version.historyRow(keyspace.valueOf(version), 0));
        Version.Digest digest = new Version.Digest(hash.lastElement1(), hash.lastElement2());
        batch.put(latestKey, version.head(digest).latestRow());
      }
      writeOut(); // The next version looks up this one.
    }
  }

  /** Makes the changes of one revision again, as a command would. */
  private void repeat(long revision, Store.Cursor versions) {
    if (!isAtOrBefore(versions, revision)) {
      byte[] hlc = old.store().get(Layout.key(Layout.TIMELINE, revision));
      if (hlc == null) {
        throw RowDamage.missing("revision " + revision, "the newest is " + position.revision);
      }
      log.mark(revision, BigEndian.getLong(hlc, 0));
      return;
    }
    keyspace.begin(revision, Format2State.versionOf(versions.key(), versions.value()).hlc());
    for (; isAtOrBefore(versions, revision); versions.next()) {
      Version version = Format2State.versionOf(versions.key(), versions.value());
      Version before = keyspace.find(version.key());
      if (version.isTombstone() && before != null) {
        keyspace.delete(before);
      } else if (version.version() == (before == null ? 1 : before.version() + 1)) {
        keyspace.put(version.key(), keyspace.valueOf(version), 0, before);
      } else {
        throw RowDamage.missing(
            "a version of key " + Keys.show(version.key()),
            String.format(Locale.ROOT, "revision %d replaces it", revision));
      }
    }
    keyspace.commit(batch, noLeases);
  }

  private static boolean isAtOrBefore(Store.Cursor versions, long revision) {
    return versions.valid() && BigEndian.getLong(versions.key(), 1) <= revision;
  }

  /** Format 2 has no history of fences; that of a fence begins with its live token. */
  private void copyFences() {
    FenceHistoryRow histories = new FenceHistoryRow();
    try (Store.Cursor rows = old.scan(Layout.FENCES)) {
      for (; rows.valid(); rows.next()) {
        put(rows.key(), rows.value());
        Outcome.FenceState fence = FenceTable.ofRow(rows.key(), rows.value());
        if (fence.kind() == Outcome.FenceKind.MINTED && !fence.released()) {
          FenceHistory.Tenure live =
              new FenceHistory.Tenure(
                  fence.currentToken(), fence.holder(), null, fence.sinceHlc(), 0, 0);
          put(
              Layout.key(Layout.FENCE_HISTORY, Layout.rest(rows.key())),
              histories.rowOf(new FenceHistory(List.of(live), List.of())));
        }
        writeOutIfFull();
      }
    }
  }

  private void copyProtections() {
    try (Store.Cursor rows = old.scan(Layout.PROTECTIONS)) {
      for (; rows.valid(); rows.next()) {
        put(rows.key(), rows.value());
        writeOutIfFull();
      }
    }
  }

  /** The hash counts answers and not their rows, so {@link #run} adds the sessions to it. */
  private void copySessions() {
    try (Store.Cursor rows = old.scan(Layout.SESSIONS)) {
      for (; rows.valid(); rows.next()) {
        boolean isHead = rows.key().length == 1 + Long.BYTES;
        batch.put(rows.key(), isHead ? rows.value() : answers(rows.key(), rows.value()));
        writeOutIfFull();
      }
    }
  }

  private static byte[] answers(byte[] key, byte[] oldRow) {
    PayloadWriter row = new PayloadWriter(oldRow.length);
    for (AnswersRow answers = AnswersRow.of(key, oldRow); answers.next(); ) {
      byte[] outcome = answers.outcome();
      row.varint(answers.sequence());
      // A fence now ends with a flag that says whether it has a parent.
      row.bytes(endsWithFence(outcome) ? Arrays.copyOf(outcome, outcome.length + 1) : outcome);
    }
    return row.toBytes();
  }

  private static boolean endsWithFence(byte[] outcome) {
    PayloadReader reader = new PayloadReader(ByteBuffer.wrap(outcome));
    reader.number8(); // The version.
    int code = reader.number8();
    if (code != GRANTED) {
      return code == FENCED;
    }
    reader.varint(); // The token.
    reader.number64(); // The timestamp.
    return reader.bool();
  }

  /** Adds a row that is an element of the hash. */
  private void put(byte[] key, byte[] row) {
    batch.put(key, row);
    hash.add(key[0], key, row);
  }

  private void writeOutIfFull() {
    if (batch.bytes() >= BATCH_BYTES) {
      writeOut();
    }
  }

  private void writeOut() {
    log.write(batch);
    store.write(batch);
    batch = new Batch();
    keyspace.written();
  }
}
