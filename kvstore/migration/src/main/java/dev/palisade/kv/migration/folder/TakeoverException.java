package dev.palisade.kv.migration.folder;

/** A node cannot use a folder with etcd's data; the message says why and what to do. */
public final class TakeoverException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TakeoverException(String message) {
    super(message);
  }
}
