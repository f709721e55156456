package dev.palisade.client;

import java.util.Optional;

/**
 * The state of a fence. A refusal contains it as evidence.
 *
 * @param currentToken the latest token granted, or the mark of an external fence; 0 before the
 *     first
 * @param holder the holder, as named in the grant; empty for external fences
 * @param since when the current token was granted or the mark was set
 * @param released whether the current grant was released, so that no token is live
 * @param parent the parent token, which the current one cannot outlive; empty for none
 */
public record FenceState(
    String fence,
    Kind kind,
    long currentToken,
    String holder,
    Hlc since,
    boolean released,
    Optional<FenceToken> parent) {

  /** Who issues the tokens. */
  public enum Kind {
    /** The store. */
    MINTED,
    /** Another system; the highest token seen is the mark. */
    EXTERNAL
  }
}
