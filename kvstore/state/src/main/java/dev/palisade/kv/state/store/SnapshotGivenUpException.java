package dev.palisade.kv.state.store;

/** A snapshot waited for so long that the store no longer keeps its data. Take another one. */
public final class SnapshotGivenUpException extends StoreException {
  private static final long serialVersionUID = 1L;

  public SnapshotGivenUpException(String message) {
    super(message, null);
  }
}
