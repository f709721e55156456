package dev.palisade.guards.jdbc;

import dev.palisade.client.FenceToken;
import java.sql.SQLException;

/**
 * Another holder with a higher token has already written. Roll the transaction back and stop: the
 * lock belongs to somebody else.
 */
public final class StaleTokenException extends SQLException {
  private static final long serialVersionUID = 1L;

  /** SQLSTATE class 40: the transaction must be rolled back. */
  private static final String SQL_STATE = "40F01";

  private final transient FenceToken presented;
  private final long highestToken;

  StaleTokenException(FenceToken presented, long highestToken, String note) {
    super(
        "token "
            + presented.token()
            + " of fence '"
            + presented.fence()
            + "' is stale: the database has seen token "
            + highestToken
            + note,
        SQL_STATE);
    this.presented = presented;
    this.highestToken = highestToken;
  }

  /** The token that was refused. */
  public FenceToken presented() {
    return presented;
  }

  /** The highest token of this fence that has written to the database. */
  public long highestToken() {
    return highestToken;
  }
}
