package dev.palisade.kv.server.bootstrap;

/** A node cannot get its ids; the message says why and what to do. */
public final class BootstrapException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public BootstrapException(String message) {
    super(message);
  }
}
