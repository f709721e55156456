package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.keys.Revision.CarriedToken;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.PieceWriter;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.raft.Invariant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link ChangeRow} and the {@link TokenRow} of the current batch, and passes the
 * revisions on to the watches. Not thread-safe.
 */
public final class RevisionLog {
  private final StateHash hash;
  private final RecentRevisions recent = new RecentRevisions();
  private ChangeRow.@Nullable Writer row;
  private TokenRow.@Nullable Writer tokens;
  private ChangeParts.@Nullable Writer parts;

  /** The tokens of the next revision. */
  private List<CarriedToken> carried = List.of();

  /** Revisions that change no key become elements of this hash. */
  public RevisionLog(StateHash hash) {
    this.hash = hash;
  }

  public RecentRevisions recent() {
    return recent;
  }

  /** The write that begins the next revision carries these tokens. */
  void carries(List<CarriedToken> tokensOfWrite) {
    carried = tokensOfWrite;
  }

  /**
   * Begins the next revision. It directly follows the previous one, unless it is the first of the
   * batch.
   */
  void begin(long revision, long hlc) {
    ChangeRow.Writer gathering = row;
    if (gathering == null) {
      gathering = new ChangeRow.Writer(revision);
      row = gathering;
    }
    Invariant.check(
        gathering.next() == revision,
        "the revisions of a batch follow each other: next is %d, but %d came",
        gathering.next(),
        revision);
    gathering.begin(hlc);
    if (!carried.isEmpty()) {
      tokens = tokens == null ? new TokenRow.Writer(gathering.first()) : tokens;
      tokens.add(revision, carried);
    }
    recent.begin(revision, hlc, carried);
    carried = List.of();
  }

  /**
   * Adds a version of the current revision, and the live one that it supersedes; both with digests.
   *
   * @param value the value, which {@code version} may not contain
   * @param previous the superseded version with its value, if a watch wants it
   */
  void change(
      Version version, byte[] value, @Nullable Version superseded, @Nullable KeyValue previous) {
    ChangeRow.Writer gathering = row;
    if (gathering == null) {
      throw new IllegalStateException("a change before its revision has begun");
    }
    if (parts == null) {
      gathering.change(version, superseded);
    } else {
      parts.change(version, superseded);
    }
    recent.change(version, value, superseded != null, previous);
  }

  /**
   * Runs the work, which adds all changes of the current revision, and keeps them out of the heap.
   */
  void inParts(PieceWriter pieces, Runnable work) {
    ChangeRow.Writer gathering = Objects.requireNonNull(row);
    ChangeParts.Writer writer = new ChangeParts.Writer(pieces, gathering.next() - 1);
    parts = writer;
    work.run();
    gathering.inParts(writer);
    parts = null;
  }

  /** Adds a revision that changes no key. */
  public void mark(long revision, long hlc) {
    begin(revision, hlc);
    hash.add(Layout.TIMELINE, Layout.key(Layout.TIMELINE, revision), ChangeRow.timeline(hlc));
  }

  /** Adds the rows to the batch, and begins new ones. */
  public void write(Batch batch) {
    ChangeRow.Writer gathered = row;
    if (gathered != null) {
      gathered.put(batch);
      row = null;
    }
    TokenRow.Writer carried = tokens;
    if (carried != null) {
      carried.put(batch);
      tokens = null;
    }
  }

  /** Called when the batch is in the store. */
  void written() {
    recent.publish();
  }
}
