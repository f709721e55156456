package dev.palisade.cli.driver;

/** The operations that a driver can measure. */
public enum Operation {
  /** Writes of existing keys. */
  put,

  /** Reads of single keys. */
  get
}
