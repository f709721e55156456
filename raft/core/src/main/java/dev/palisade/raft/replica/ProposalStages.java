package dev.palisade.raft.replica;

import dev.palisade.raft.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * When the commands that a leader proposed together reached their stages, in monotonic nanoseconds.
 * All of these commands share one such object, so it costs little to keep it for every call: only
 * the end of a call shows whether it was slow. The replica's turn writes it; any thread may read
 * it.
 */
public final class ProposalStages {
  /** The time of a stage that was not reached. */
  public static final long NEVER = Long.MIN_VALUE;

  private final long firstIndex;
  private final int commands;
  private final long proposedNanos;
  private long sync;
  private long appendedNanos;
  private volatile long durableNanos = NEVER;
  private @Nullable NodeId decidedBy;
  private volatile long committedNanos = NEVER;

  ProposalStages(long firstIndex, int commands, long proposedNanos) {
    this.firstIndex = firstIndex;
    this.commands = commands;
    this.proposedNanos = proposedNanos;
  }

  /** How many commands it has, one entry each. */
  public int commands() {
    return commands;
  }

  /** The commands got their places in the log. */
  public long proposedNanos() {
    return proposedNanos;
  }

  /** They are durable in the leader's own log; {@link #NEVER} if not. */
  public long durableNanos() {
    return durableNanos;
  }

  /**
   * The number of the sync that made them durable; proposals with the same number share one. Valid
   * once {@link #durableNanos} is.
   */
  public long sync() {
    return sync;
  }

  /** When they were written to the log's file, and that sync began; valid like {@link #sync}. */
  public long appendedNanos() {
    return appendedNanos;
  }

  /** They are durable at a majority; {@link #NEVER} if not, or not yet. */
  public long committedNanos() {
    return committedNanos;
  }

  /**
   * The replica whose disk completed that majority; null before. Valid once {@link #committedNanos}
   * is.
   */
  public @Nullable NodeId decidedBy() {
    return decidedBy;
  }

  long lastIndex() {
    return firstIndex + commands - 1;
  }

  void durable(long syncNumber, long beganNanos, long nowNanos) {
    sync = syncNumber;
    appendedNanos = beganNanos;
    durableNanos = nowNanos;
  }

  void committed(NodeId last, long nowNanos) {
    decidedBy = last;
    committedNanos = nowNanos;
  }
}
