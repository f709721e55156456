package dev.palisade.kv.state.command;

import java.util.List;

/**
 * How much of each limit of the state is used.
 *
 * @param limits in the order of {@link Limit}
 */
public record Usage(List<Used> limits) {
  /** What can fill. */
  public enum Limit {
    /** Fences that the state machine cannot forget. */
    FENCES,
    PREFIXES,
    PREFIX_BYTES,
    SESSIONS,
    ANSWERS,
    ANSWER_BYTES,
    LEASES,
    PLACE_BYTES,
    ROLES,
    PRINCIPALS,
    ROLE_BYTES,
    QUOTAS
  }

  /** The use of one limit. */
  public record Used(Limit limit, long used, long most) {}

  /** The use of this limit. */
  public Used of(Limit limit) {
    return limits.get(limit.ordinal());
  }
}
