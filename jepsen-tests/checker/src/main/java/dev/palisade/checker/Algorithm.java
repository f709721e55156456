package dev.palisade.checker;

/** The algorithms that decide linearizability; {@code docs/internals/checker.md} explains each. */
public enum Algorithm {
  /** Chooses per partition, depending on what the history allows. */
  AUTO("auto"),
  /** Replays the calls in the order of the revisions in their results. */
  REVISIONS("revisions"),
  /** Gibbons and Korach's zones, for registers whose writes are unique. */
  ZONES("zones"),
  /** Lowe's just-in-time linearization: tracks all possible configurations, event by event. */
  FRONTIER("frontier"),
  /** Wing, Gong and Lowe: depth first, with a cache of failed configurations. */
  WGL("wgl"),
  /** Frontier search that counts crashed calls only where necessary. */
  REFINEMENT("refinement"),
  /** Runs refinement and WGL at the same time; the first to decide wins. */
  COMPETITION("competition"),
  /** Tries every order: the reference for testing the others on small histories. */
  EXHAUSTIVE("exhaustive");

  private final String label;

  Algorithm(String label) {
    this.label = label;
  }

  /** The name on the command line and in output. */
  public String label() {
    return label;
  }
}
