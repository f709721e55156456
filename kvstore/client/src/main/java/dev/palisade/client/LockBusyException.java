package dev.palisade.client;

/**
 * Another client has the lock, and the time to wait is over. Nothing is wrong: the caller holds
 * nothing, and may try again. Its reason is {@link Reason#HELD}.
 */
public final class LockBusyException extends FencedException {
  private static final long serialVersionUID = 1L;

  LockBusyException(String lock, FenceState state) {
    super(
        "lock '%s' is held by '%s'; try again later, or wait longer"
            .formatted(lock, state.holder()),
        Reason.HELD,
        0,
        state);
  }
}
