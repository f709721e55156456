package dev.palisade.raft.log.format;

/** Bytes that should be records of entries are invalid; the message says which and why. */
public final class BadRecordException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public BadRecordException(String message) {
    super(message);
  }
}
