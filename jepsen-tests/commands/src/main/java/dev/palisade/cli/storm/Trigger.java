package dev.palisade.cli.storm;

/** What disturbs the cluster for some time. The names are those of the command line. */
enum Trigger {
  /** Clients make three times as many calls as the cluster can answer. */
  load,
  /** Streams send Palisade's leader ten times as many puts as it can answer. */
  flood,
  /** The leader is killed, and starts again a second later. */
  leader,
  /** A follower is killed, and starts again at the end. */
  node,
  /** Each sync of the leader takes 100 ms longer. The leader may hand leadership over. */
  disk,
  /** Clients read as many large ranges as they can. */
  ranges,
  /** Clients open as many sessions as they can, and each expires after a second. */
  sessions,
  /** All nodes are killed, and start again at once. */
  restart;

  boolean restartsNodes() {
    return this == leader || this == node || this == restart;
  }
}
