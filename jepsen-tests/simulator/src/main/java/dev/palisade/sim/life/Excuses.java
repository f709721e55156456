package dev.palisade.sim.life;

import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.sim.fault.Fault;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.world.Scheduler;
import java.util.List;
import java.util.TreeMap;

/**
 * The only reasons for which the call of a well-behaved client may fail: an outage, a full disk,
 * and a change of its own rights. Nothing that other clients did is among them. Not thread-safe.
 */
final class Excuses {
  /** After an outage, the nodes elect a leader and clients find it within this time. */
  private static final long RECOVERY_NANOS = 2 * Life.SECOND;

  private final Scheduler scheduler;
  private final List<Fault> faults;

  /** Until when each principal lacked its rights. */
  private final TreeMap<String, Long> barredUntil = new TreeMap<>();

  private long outageUntilNanos = -1;
  private long fullUntilNanos = -1;

  Excuses(Scheduler scheduler, Plan plan) {
    this.scheduler = scheduler;
    faults =
        plan.faults().stream().filter(each -> each.kind() != Fault.Kind.TAKE_SNAPSHOT).toList();
  }

  /** All nodes restart now. */
  void outage() {
    outageUntilNanos = scheduler.nowNanos() + RECOVERY_NANOS;
  }

  /** The disks are nearly full, and the nodes believe that for this long. */
  void diskIsFull(long nanos) {
    fullUntilNanos = scheduler.nowNanos() + nanos;
  }

  /** The operator is about to take the rights of this principal. */
  void bar(String principal) {
    barredUntil.put(principal, Long.MAX_VALUE);
  }

  /** The principal has its rights again. */
  void admit(String principal) {
    barredUntil.put(principal, scheduler.nowNanos());
  }

  /** Whether work that this principal began at that time may end like this. */
  boolean cover(Ending ending, String principal, long sinceNanos) {
    boolean isBarred = barredUntil.getOrDefault(principal, -1L) >= sinceNanos;
    boolean isDisturbed = isBarred || wasOutage(sinceNanos);
    ErrorCode code = ending.error().getCode();
    return switch (code) {
      case INVALID, TOO_LARGE -> false;
      case NOT_ALLOWED, UNKNOWN_CALLER -> isBarred;
      case OVERLOADED -> isDisturbed || (fullUntilNanos >= sinceNanos && !freesRoom(ending));
      // An idle client learns only with its next call that its connection broke long ago.
      default -> isDisturbed || ending.kind() == Ending.Kind.UNKNOWN && wasOutage(0);
    };
  }

  private boolean wasOutage(long sinceNanos) {
    return outageUntilNanos >= sinceNanos
        || faults.stream()
            .anyMatch(
                fault ->
                    fault.atNanos() <= scheduler.nowNanos()
                        && fault.atNanos() + fault.durationNanos() + RECOVERY_NANOS >= sinceNanos);
  }

  private static boolean freesRoom(Ending ending) {
    return switch (ending.request().getRequestCase()) {
      case DELETE, COMPACT, RELEASE, LEAVE, REVOKE_LEASE, FENCED_REVOKE -> true;
      default -> false;
    };
  }
}
