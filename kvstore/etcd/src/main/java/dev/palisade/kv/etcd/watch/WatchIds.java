package dev.palisade.kv.etcd.watch;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one stream, by the ids that their client knows and by those at the edge. As in
 * etcd, the id of a watch that the server has ended stays in use until the client cancels it.
 */
final class WatchIds {
  /** Not every client cancels such a watch, so the oldest ids become free. */
  private static final int MOST_ENDED = 128;

  private final LinkedHashMap<Long, EtcdWatch> byId = new LinkedHashMap<>(2);
  private final LinkedHashMap<Long, EtcdWatch> byIdAtEdge = new LinkedHashMap<>(2);
  private final SequencedSet<Long> ended = new LinkedHashSet<>();

  private long nextId;

  boolean isInUse(long id) {
    return byId.containsKey(id) || ended.contains(id);
  }

  /** The id for a new watch: the one that its client chose, or the next free one from 0 on. */
  long assign(long chosen) {
    if (chosen != 0) {
      return chosen;
    }
    while (isInUse(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  void add(EtcdWatch watch) {
    byId.put(watch.id(), watch);
    byIdAtEdge.put(watch.idAtEdge(), watch);
  }

  @Nullable EtcdWatch atEdge(long idAtEdge) {
    return byIdAtEdge.get(idAtEdge);
  }

  Collection<EtcdWatch> running() {
    return byId.values();
  }

  /** The server has ended this watch. */
  void ended(EtcdWatch watch) {
    free(watch.id());
    ended.add(watch.id());
    if (ended.size() > MOST_ENDED) {
      ended.removeFirst();
    }
  }

  /** Frees an id; returns its watch if that was still running. */
  @Nullable EtcdWatch free(long id) {
    ended.remove(id);
    EtcdWatch watch = byId.remove(id);
    if (watch != null) {
      byIdAtEdge.remove(watch.idAtEdge());
    }
    return watch;
  }
}
