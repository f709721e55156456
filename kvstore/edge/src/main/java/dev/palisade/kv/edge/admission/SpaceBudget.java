package dev.palisade.kv.edge.admission;

/** Something that new data uses up. */
public sealed interface SpaceBudget permits DiskBudget, StateBudget {
  /** The room of a budget without a limit. A sum of a few does not overflow. */
  long UNLIMITED = Long.MAX_VALUE / 8;

  /** A put begins while this is positive. */
  long roomBytes();

  /** The size of the largest put that fits. */
  long largestPutBytes();

  /** Whether it lacks the room even for locks and leases. */
  boolean isExhausted();

  /** A smaller change of the room is noise. */
  long stepBytes();

  /** How near the end of the room is, for warnings: puts stop near 1. */
  double share();

  /** Whether the room is short, and a shorter history could mend that. */
  boolean needsShorterHistory();

  /** Its figures, for people. */
  String describe();
}
