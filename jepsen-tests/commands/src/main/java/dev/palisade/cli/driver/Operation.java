package dev.palisade.cli.driver;

/** The operations that a driver can measure. */
public enum Operation {
  /** Writes of existing keys. */
  put,

  /** Reads of single keys. */
  get,

  /** Writes that compare the key's revision. Each ends when a watch has delivered its event. */
  update,

  /** Reads of the pages of a list of all keys, at one revision. */
  list
}
