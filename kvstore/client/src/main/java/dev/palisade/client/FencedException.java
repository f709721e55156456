package dev.palisade.client;

/**
 * A fencing token of the write is not live, or another client holds the fence. Stop writing on
 * behalf of this grant. {@link #state} says who holds the fence now.
 */
public sealed class FencedException extends RefusedException permits LockBusyException {
  private static final long serialVersionUID = 1L;

  /** Why a token was refused. */
  public enum Reason {
    /** A higher token was granted, or the mark is higher. */
    STALE,
    /** This token was never granted. */
    NEVER_MINTED,
    /** The grant was released. */
    RELEASED,
    /**
     * Another client holds the fence: {@link Fences#grantIfFree} and {@link Locks#acquire} fail
     * like this.
     */
    HELD,
    /** The fence does not exist. */
    NO_SUCH_FENCE,
    /** The parent token is no longer live; see {@link Fences#grantChild}. */
    PARENT_ENDED,
    /** A reason that this client does not know. */
    OTHER,
    /** Another cluster granted the token, or this one before it was restored. */
    OTHER_CLUSTER
  }

  private final Reason reason;
  private final long presentedToken;
  private final transient FenceState state;

  FencedException(String message, Reason reason, long presentedToken, FenceState state) {
    super(message);
    this.reason = reason;
    this.presentedToken = presentedToken;
    this.state = state;
  }

  public Reason reason() {
    return reason;
  }

  /** The token that the write carried; 0 for {@link Reason#HELD}. */
  public long presentedToken() {
    return presentedToken;
  }

  /**
   * The current state of the fence. For {@link Reason#NO_SUCH_FENCE} and {@link
   * Reason#OTHER_CLUSTER}, only the name is valid.
   */
  public FenceState state() {
    return state;
  }

  /** The latest token. */
  public long currentToken() {
    return state.currentToken();
  }

  /** The holder, as named in the grant. */
  public String holder() {
    return state.holder();
  }

  /** When the current token was granted. */
  public Hlc since() {
    return state.since();
  }
}
