package dev.palisade.kv.admin;

import dev.palisade.kv.internals.Internals;
import dev.palisade.kv.rocks.RocksFigures;

/** The metrics of the state: its content, its store, its snapshots, its disk, and memory. */
final class StateMetrics {
  private StateMetrics() {}

  static void add(NodeReadings node, StateReadings state, Exposition into) {
    StateReadings.Counts counts = state.counts();
    if (counts != null) {
      into.gauge("palisade_state_revision", "The newest revision.", counts.revision());
      into.gauge(
          "palisade_state_compacted_revision",
          "The revision below which reads are refused.",
          counts.compactedRevision());
      into.gauge("palisade_sessions", "Open sessions.", counts.sessions());
      into.gauge("palisade_fences", "Fences, held or not.", counts.fences());
      into.gauge("palisade_leases", "Leases that clients hold now.", counts.leases());
      into.gauge(
          "palisade_locks_held",
          "Locks and elections that clients hold now; a shared one counts for each holder.",
          counts.lockHolders());
      into.gauge(
          "palisade_lock_waiters",
          "Clients in the queues of all locks and elections.",
          counts.lockWaiters());
    }
    into.histogram(
        "palisade_snapshot_duration_seconds",
        "How long the node takes to create and check a snapshot.",
        state.snapshots());
    into.gauge(
        "palisade_disk_size_bytes",
        "Size of the file system of the data folder, without its reserved blocks.",
        state.disk().bytes());
    into.gauge(
        "palisade_disk_free_bytes",
        "Space in that file system that the node can still use.",
        state.disk().freeBytes());
    memory("direct", Internals.directBytes(), into);
    memory("operations", node.edge().operationBytes().used(), into);
    memory("answers", node.edge().answerBytes().used(), into);
    RocksFigures rocks = state.rocks();
    if (rocks != null) {
      store(rocks, into);
    }
  }

  private static void store(RocksFigures rocks, Exposition into) {
    memory("memtables", rocks.memoryTableBytes(), into);
    memory("block_cache", rocks.cacheBytes(), into);
    into.gauge("palisade_store_file_bytes", "Size of RocksDB's files.", rocks.fileBytes());
    into.gauge(
        "palisade_store_live_bytes",
        "Estimate of how much of RocksDB's files the newest data takes.",
        rocks.liveBytes());
    into.gauge(
        "palisade_store_compaction_debt_bytes",
        "Bytes that RocksDB still has to merge.",
        rocks.compactionDebtBytes());
    into.gauge("palisade_store_compactions", "Compactions that run now.", rocks.compactions());
    into.gauge(
        "palisade_store_write_stopped",
        "1 while writes wait for compactions, otherwise 0.",
        rocks.isWriteStopped());
  }

  private static void memory(String account, long bytes, Exposition into) {
    into.gauge(
        "palisade_memory_bytes",
        "Memory by account. direct: of the network; block_cache: of RocksDB; memtables: changes"
            + " that are in no file yet; operations and answers: of clients, in flight.",
        bytes,
        "account",
        account);
  }
}
