package dev.palisade.client.internal.engine;

import com.google.protobuf.CodedOutputStream;
import dev.palisade.proto.kv.CompactedDetail;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.WatchEvent;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.proto.kv.WatchStart;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One watch, from its start to its end, over as many streams as it takes. Its owner gets each
 * revision once, in order. Not thread-safe: everything happens on the engine's thread.
 */
public abstract class WatchCall {
  /**
   * How many bytes of changes may be on their way to the owner; the last revision may exceed this.
   */
  static final long WINDOW_BYTES = 256 << 10;

  /** About the heap for the objects of an event, here and at the owner. */
  private static final int EVENT_BYTES = 600;

  private final WatchStart start;
  final WatchPosition position;

  /** The identity of the cluster that its position belongs to; 0 if it is unknown. */
  private long cluster;

  /** Its id on the current stream; 0 while it is on none. */
  long id;

  /** A node has accepted it before. */
  boolean wasStarted;

  boolean ended;

  /** The node could not take this watch, which asks again later. */
  boolean parked;

  /** Received, but not consumed by the owner. */
  private long heldBytes;

  /** Consumed, but not granted to the node again. */
  private long grantableBytes;

  /** The fragments of the next revision that the current stream has brought. */
  private WatchRevision.@Nullable Builder fragments;

  private long fragmentBytes;

  /**
   * Creates a watch.
   *
   * @param start what it asks for; id and window do not matter
   */
  protected WatchCall(WatchStart start) {
    this.start = start;
    this.cluster = start.getCluster();
    this.position = new WatchPosition(start.getFromRevision());
  }

  /** A node delivers every change from this revision on; again after each move to another node. */
  protected abstract void started(long fromRevision);

  /** All changes of a revision that the watch asks for. */
  protected abstract void received(WatchRevision revision);

  /** Everything up to this revision was received. */
  protected abstract void progressed(long revision);

  /** The watch has ended: a node refused to continue it. */
  protected abstract void refused(Error why);

  /** The watch has ended: the client was closed. */
  protected abstract void closed();

  /** The heap that one revision may take. */
  protected long mostRevisionBytes() {
    return Long.MAX_VALUE;
  }

  /** The identity of the cluster that serves it; 0 if it is unknown. */
  protected final long cluster() {
    return cluster;
  }

  /** A node of this cluster has accepted its position; 0 if the node knows no identity. */
  void servedBy(long identity) {
    if (identity != 0) {
      cluster = identity;
    }
  }

  /** Whether its owner can hold more changes. */
  boolean hasRoom() {
    return heldBytes < WINDOW_BYTES;
  }

  /** Asks for the rest on another stream. */
  WatchStart startAs(long newId) {
    id = newId;
    grantableBytes = 0;
    return start.toBuilder()
        .setWatch(newId)
        .setFromRevision(position.next())
        .setCluster(cluster)
        .setWindowBytes(WINDOW_BYTES - heldBytes)
        .build();
  }

  /**
   * Takes a revision or a fragment of one; the owner gets only whole revisions. Returns why the
   * watch must end, or null.
   */
  @Nullable Error take(WatchRevision arrived) {
    WatchRevision whole = arrived;
    if (fragments != null || arrived.getFragment()) {
      fragmentBytes =
          (fragments == null ? 0 : fragmentBytes)
              + arrived.getSerializedSize()
              + (long) EVENT_BYTES * arrived.getEventsCount();
      fragments =
          fragments == null ? arrived.toBuilder() : fragments.addAllEvents(arrived.getEventsList());
      if (arrived.getFragment()) {
        return fragmentBytes > mostRevisionBytes() ? tooWide(arrived.getRevision()) : null;
      }
      whole = fragments.clearFragment().build();
      fragments = null;
    }
    position.received(whole.getRevision());
    heldBytes += bytesOf(whole);
    received(whole);
    return null;
  }

  /** The owner must do the same as after a compaction. */
  private Error tooWide(long revision) {
    return Error.newBuilder()
        .setCode(ErrorCode.COMPACTED)
        .setMessage(
            String.format(
                Locale.ROOT,
                "the changes of revision %d need more than %,d bytes of this program's heap; read the keys again, or raise -Xmx",
                revision,
                mostRevisionBytes()))
        .setCompacted(CompactedDetail.newBuilder().setCompactedRevision(revision))
        .build();
  }

  /** It is on no stream now. The next one brings an incomplete revision from its start. */
  void leftStream() {
    id = 0;
    fragments = null;
  }

  /** What a revision counts in the window: its size as one message, even beyond 2 GiB. */
  protected static long bytesOf(WatchRevision revision) {
    if (revision.getEventsCount() == 1) {
      return revision.getSerializedSize();
    }
    long bytes = revision.toBuilder().clearEvents().build().getSerializedSize();
    for (WatchEvent event : revision.getEventsList()) {
      bytes += CodedOutputStream.computeMessageSize(WatchRevision.EVENTS_FIELD_NUMBER, event);
    }
    return bytes;
  }

  /** The owner consumed this many bytes. Returns whether the node should know. */
  boolean consumed(long bytes) {
    heldBytes -= bytes;
    grantableBytes += bytes;
    return grantableBytes >= WINDOW_BYTES / 4;
  }

  long takeGrant() {
    long bytes = grantableBytes;
    grantableBytes = 0;
    return bytes;
  }
}
