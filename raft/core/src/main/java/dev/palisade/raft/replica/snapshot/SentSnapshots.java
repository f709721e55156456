package dev.palisade.raft.replica.snapshot;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.SnapshotStore;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * How far other replicas are with the snapshots that they fetch from this one, for observers.
 * Thread-safe.
 */
public final class SentSnapshots {
  private static final int MOST_REPLICAS = 16;

  /** Both are 0 if nothing is known. */
  public record Progress(long sentBytes, long allBytes) {}

  private record Fetch(List<SnapshotStore.Part> parts, String part, long offset) {}

  private final LinkedHashMap<NodeId, Fetch> fetches = new LinkedHashMap<>();

  synchronized void answered(NodeId replica, SnapshotMessage.Answer answer) {
    switch (answer) {
      case SnapshotMessage.Parts listed ->
          fetches.putLast(replica, new Fetch(listed.parts(), "", 0));
      case SnapshotMessage.Bytes sent ->
          fetches.computeIfPresent(
              replica,
              (_, fetch) ->
                  new Fetch(fetch.parts(), sent.part(), sent.offset() + sent.bytes().remaining()));
      case SnapshotMessage.Gone _ -> fetches.remove(replica);
    }
    if (fetches.size() > MOST_REPLICAS) {
      fetches.pollFirstEntry();
    }
  }

  /** Of the last fetch of this replica. It asks for the parts in their order. */
  public synchronized Progress of(NodeId replica) {
    Fetch fetch = fetches.getOrDefault(replica, new Fetch(List.of(), "", 0));
    long sent = 0;
    long all = 0;
    for (SnapshotStore.Part part : fetch.parts()) {
      sent = part.name().equals(fetch.part()) ? all + fetch.offset() : sent;
      all += part.bytes();
    }
    return new Progress(sent, all);
  }
}
