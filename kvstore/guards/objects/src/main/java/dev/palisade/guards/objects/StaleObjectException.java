package dev.palisade.guards.objects;

import dev.palisade.client.FenceToken;
import java.io.IOException;

/**
 * Another holder has replaced or deleted the object. Stop: another client holds the lock. Nothing
 * was written, unless {@link #mayHaveBeenWritten()}.
 */
public final class StaleObjectException extends IOException {
  private static final long serialVersionUID = 1L;

  private final transient FenceToken presented;
  private final long currentToken;
  private final boolean mayHaveBeenWritten;

  StaleObjectException(String key, FenceToken presented, long currentToken) {
    super(
        currentToken == 0
            ? "object '" + key + "' was deleted while " + presented + " was about to replace it"
            : "token "
                + presented.token()
                + " of fence '"
                + presented.fence()
                + "' is stale: object '"
                + key
                + "' was written with token "
                + currentToken);
    this.presented = presented;
    this.currentToken = currentToken;
    this.mayHaveBeenWritten = false;
  }

  /** The same refusal, after an attempt whose outcome is unknown. */
  StaleObjectException(StaleObjectException refusal) {
    super(
        refusal.getMessage()
            + "; an earlier attempt had no certain answer and may have been stored");
    this.presented = refusal.presented;
    this.currentToken = refusal.currentToken;
    this.mayHaveBeenWritten = true;
  }

  /**
   * Whether an attempt had no certain answer. The object may then have had this content, and
   * readers may have seen it, before the other holder replaced or deleted it.
   */
  public boolean mayHaveBeenWritten() {
    return mayHaveBeenWritten;
  }

  /** The token that was refused. */
  public FenceToken presented() {
    return presented;
  }

  /** The token that the object carries now; 0 if it was deleted. */
  public long currentToken() {
    return currentToken;
  }
}
